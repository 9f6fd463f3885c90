package tcp

import (
	"context"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/wire"
)

// handler answers a request. It returns the frame that ends the call, or an error to end it with.
type handler func(job, wire.Message) (wire.Message, error)

// handle parses the request and runs its handler.
func (j job) handle() (wire.Message, error) {
	request, err := wire.Parse(j.header.Kind, j.body.B)
	if err != nil {
		return nil, err
	}
	handle := handlers[j.header.Kind]
	// A change is not cut off, because errStopping says that nothing was done.
	if op := j.header.Kind.Operation(); op.Lasts && !op.Changes {
		ended := j.untilStopping()
		last, err := handle(j, request)
		return last, ended(err)
	}
	return handle(j, request)
}

// ctx returns the context for the backend. If the call ignores Cancel, it is the connection's.
func (j job) ctx() context.Context {
	if j.call == nil {
		return j.conn.ctx
	}
	return j.call.ctx
}

// single returns the handler of a call that is answered by one frame.
func single[M wire.Message](answer func(context.Context, Backend, M) (wire.Message, error)) handler {
	return func(j job, request wire.Message) (wire.Message, error) {
		return answer(j.ctx(), j.conn.server.backend, request.(M))
	}
}

// listed returns the handler of a call that is answered by a list.
func listed[M wire.Message, T any](find func(context.Context, Backend, M) list[T]) handler {
	return func(j job, request wire.Message) (wire.Message, error) {
		return find(j.ctx(), j.conn.server.backend, request.(M)).answer(j)
	}
}

// byHand returns the handler of a call that needs its connection, for example to send frames
// before the last one.
func byHand[M wire.Message](answer func(job, M) (wire.Message, error)) handler {
	return func(j job, request wire.Message) (wire.Message, error) {
		return answer(j, request.(M))
	}
}

// fitting makes a handler fail if the state in its answer exceeds the connection's frame size.
func fitting(handle handler) handler {
	return func(j job, request wire.Message) (wire.Message, error) {
		m, err := handle(j, request)
		if err != nil {
			return nil, err
		}
		frame := j.frame(m)
		defer frame.Free()
		if n := len(frame.B); uint64(n) > j.conn.limits.FrameBytes {
			return nil, firn.Errorf(firn.ErrTooLarge, "the response needs a frame of %d bytes, but this connection's limit is %d; request a part of the state, or a shorter range", n, j.conn.limits.FrameBytes)
		}
		return m, nil
	}
}
