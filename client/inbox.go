package client

import (
	"context"
	"sync"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/wire"
)

// inbox holds the frames of a call that is answered by several frames. The
// credit that the client grants limits its size.
type inbox struct {
	window int       // read-only
	answer wire.Kind // ends the call; read-only
	leader bool      // only the leader can answer; read-only

	mu       sync.Mutex
	frames   []frame
	bytes    int
	err      error     // ends the call, after the frames
	over     bool      // whether ended is closed
	deadline time.Time // set while a caller waits; zero: none does
	signal   chan struct{}

	ended chan struct{} // closed when no further frame comes
}

type frame struct {
	kind    wire.Kind
	body    []byte
	arrived time.Time // only of Deliveries
}

func newInbox(window int, answer wire.Kind) *inbox {
	return &inbox{window: window, answer: answer, signal: make(chan struct{}, 1), ended: make(chan struct{})}
}

func (b *inbox) receive(k wire.Kind, body []byte) (last bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	switch k {
	case wire.KindError:
		m := new(wire.Error)
		if b.err = wire.ParseInto(m, body); b.err == nil {
			b.err = m.Err
		}
		last = true
	case wire.KindEnd, b.answer:
		last = true
		fallthrough
	default:
		f := frame{kind: k, body: body}
		if k == wire.KindDeliveries {
			f.arrived = time.Now()
		}
		b.frames = append(b.frames, f)
		b.bytes += wire.HeaderBytes + len(body)
		// The node may exceed its credit by one frame.
		if before := b.bytes - wire.HeaderBytes - len(body); !last && before > b.window {
			b.err = firn.Errorf(firn.ErrInternal, "the node sent %d bytes, which exceeds the flow control window of %d", before, b.window)
			last = true
		}
	}
	if last {
		b.end()
	}
	b.wake()
	return last
}

func (b *inbox) end() {
	if !b.over {
		b.over = true
		close(b.ended)
	}
}

// rest removes and returns all frames.
func (b *inbox) rest() []frame {
	b.mu.Lock()
	defer b.mu.Unlock()
	frames := b.frames
	b.frames, b.bytes = nil, 0
	return frames
}

// isOver reports whether no further frame will come.
func (b *inbox) isOver() bool {
	select {
	case <-b.ended:
		return true
	default:
		return false
	}
}

func (b *inbox) lost(err error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.err == nil {
		b.err = err
	}
	b.end()
	b.wake()
}

func (b *inbox) wake() {
	select {
	case b.signal <- struct{}{}:
	default:
	}
}

func (b *inbox) overdue(now time.Time) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return !b.deadline.IsZero() && now.After(b.deadline)
}

func (b *inbox) leaders() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.leader && !b.deadline.IsZero()
}

// next returns the next frame. It waits for it until the deadline.
func (b *inbox) next(ctx context.Context, deadline time.Time) (frame, error) {
	for {
		b.mu.Lock()
		if len(b.frames) > 0 {
			f := b.frames[0]
			b.frames[0] = frame{}
			b.frames = b.frames[1:]
			b.bytes -= wire.HeaderBytes + len(f.body)
			b.deadline = time.Time{}
			b.mu.Unlock()
			return f, nil
		}
		err := b.err
		b.deadline = deadline
		b.mu.Unlock()
		if err != nil {
			return frame{}, err
		}
		select {
		case <-b.signal:
		case <-ctx.Done():
			return frame{}, ctx.Err()
		}
	}
}

// flow is a running call that is answered by several frames.
type flow struct {
	conn *conn
	id   uint64
	in   *inbox
	owed int // bytes taken from the inbox for which no new credit was granted yet
	room int // how many bytes the node may send ahead; grows up to the connection's reach

	// The first frame of a subscription earns credit only when the caller asks for a second one.
	starting bool
}

// nearBytes is how many bytes a node may send ahead of a consumer if it answers
// within two milliseconds. The answers to all other calls on the connection
// wait until these bytes are sent, so there should be no more than keep the
// consumer busy. A node that answers more slowly gets farBytes for each second
// of delay.
const (
	nearBytes = 512 << 10
	farBytes  = 256 << 20
)

// subscribedBytes is how many bytes a node may send ahead of a subscription
// that has not taken anything yet. Many subscribers want few events, and each
// byte that is sent ahead costs the node. It is about one page of an interleaved layer.
const subscribedBytes = 32 << 10

// credit returns the credit that the first message of a call grants.
func (o *Options) credit(k wire.Kind) uint64 {
	if k == wire.KindSubscribe {
		return uint64(min(o.WindowBytes, subscribedBytes))
	}
	return uint64(min(o.WindowBytes, nearBytes))
}

// window returns how many bytes of a call may wait in its inbox.
func (o *Options) window(k wire.Kind) int {
	if k == wire.KindSQL || k == wire.KindWatchSQL {
		// An answer is sent whole, and its frames can be longer than its JSON.
		return o.WindowBytes + 8*firn.SQLAnswerBytesMax
	}
	return o.WindowBytes
}

// reach returns how many bytes a node may send ahead, given how long it takes
// to answer.
func (o *Options) reach(answer time.Duration) int {
	far := min(answer.Seconds()*farBytes, float64(o.WindowBytes))
	return min(o.WindowBytes, max(nearBytes, int(far)))
}

// begin starts a call whose message grants the credit for its kind.
func (t *tries) begin(ctx context.Context, k wire.Kind, body []byte) (*flow, error) {
	r := &request{kind: k}
	if err := t.client.o.permit(r); err != nil {
		return nil, err
	}
	conn, err := t.connect(ctx)
	if err != nil {
		return nil, err
	}
	if err := t.checkConflict(); err != nil && r.acts() {
		return nil, err
	}
	if err := t.checkVersion(ctx, r); err != nil {
		return nil, err
	}
	if err := conn.checkRequest(k, body); err != nil {
		return nil, err
	}
	f := &flow{conn: conn, in: newInbox(t.client.o.window(k), k.Operation().Answer), room: int(t.client.o.credit(k))}
	f.starting = k == wire.KindSubscribe
	switch k { // not the calls that wait for future events
	case wire.KindRead, wire.KindStreams, wire.KindLoad, wire.KindSQL:
		f.in.leader = !t.local && !t.spread && t.pinned == ""
	}
	if f.id, err = conn.start(f.in); err != nil {
		return nil, err
	}
	if err := conn.send(ctx, k, f.id, body); err != nil {
		conn.forget(f.id)
		return nil, err
	}
	return f, nil
}

// next returns the next frame.
func (f *flow) next(ctx context.Context, deadline time.Time) (frame, error) {
	f.grant()
	got, err := f.in.next(ctx, deadline)
	if err != nil || got.kind == wire.KindEnd {
		return got, err
	}
	f.owed += wire.HeaderBytes + len(got.body)
	if !f.starting {
		f.grant()
	}
	f.starting = false
	return got, nil
}

// grant grants new credit for the frames that were taken, and raises the total until it has
// reached the connection's reach.
func (f *flow) grant() {
	if f.owed >= f.room/4 {
		more := min(f.room, f.conn.reach-f.room)
		f.conn.notify(f.id, &wire.Credit{Bytes: uint64(f.owed + more)})
		f.owed, f.room = 0, f.room+more
	}
}

// end cancels the call, unless it has ended.
func (f *flow) end() { f.conn.abandon(f.id) }
