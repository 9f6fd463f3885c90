package peer

import (
	"context"
	"encoding/binary"
	"errors"
	"hash/crc32"
	"io"
	"math"
	"net"
	"time"

	"github.com/firndb/firn"
)

// The two messages of a call:
//
//	request: version u8 = 1 | kind u8   | time left u32 | length u32 | body | crc u32
//	answer:  version u8 = 1 | status u8 | 0 u32         | length u32 | body | crc u32
//
// Numbers are big-endian. length is the size of the body, at most 1 MiB. The
// CRC is CRC32C of everything before it. The time left is the caller's, in
// milliseconds, or 0 if it has no limit. status is 0 for success. 1 means that
// the body is an error (callerror.go).
const (
	callHeaderBytes = 1 + 1 + 4 + 4
	bodyBytesMax    = 1 << 20

	statusDone  = 0
	statusError = 1
)

func callFrame(tag byte, timeLeft uint32, body []byte) []byte {
	b := make([]byte, 0, callHeaderBytes+len(body)+crcBytes)
	return endCall(append(beginCall(b, tag, timeLeft), body...))
}

// beginCall appends a header to an empty buffer. The body and endCall follow.
func beginCall(b []byte, tag byte, timeLeft uint32) []byte {
	b = binary.BigEndian.AppendUint32(append(b, version, tag), timeLeft)
	return append(b, 0, 0, 0, 0)
}

func endCall(b []byte) []byte {
	binary.BigEndian.PutUint32(b[6:], uint32(len(b)-callHeaderBytes))
	return binary.BigEndian.AppendUint32(b, crc32.Checksum(b, castagnoli))
}

// readCall reads one of the two messages. It calls begun after the first byte.
func readCall(r io.Reader, bytesMax uint32, begun func()) (tag byte, timeLeft uint32, body []byte, err error) {
	var header [callHeaderBytes]byte
	if _, err := io.ReadFull(r, header[:1]); err != nil {
		return 0, 0, nil, err
	}
	begun()
	if _, err := io.ReadFull(r, header[1:]); err != nil {
		return 0, 0, nil, errors.Join(io.ErrUnexpectedEOF, err)
	}
	if header[0] != version {
		return 0, 0, nil, firn.Errorf(firn.ErrUnsupported, "a call of version %d; known is %d", header[0], version)
	}
	length := binary.BigEndian.Uint32(header[6:])
	if length > bytesMax {
		return 0, 0, nil, firn.Errorf(firn.ErrTooLarge, "a call with %d bytes; the limit is %d", length, bytesMax)
	}
	rest, err := readGrowing(r, int(length)+crcBytes)
	if err != nil {
		return 0, 0, nil, errors.Join(io.ErrUnexpectedEOF, err)
	}
	body = rest[:length:length]
	crc := crc32.Update(crc32.Checksum(header[:], castagnoli), castagnoli, body)
	if crc != binary.BigEndian.Uint32(rest[length:]) {
		return 0, 0, nil, firn.Errorf(firn.ErrInvalid, "a call's checksum does not fit its bytes")
	}
	return header[1], binary.BigEndian.Uint32(header[2:]), body, nil
}

// readGrowing reads n bytes. Beyond the size of a call, it allocates at most four
// times what has arrived.
func readGrowing(r io.Reader, n int) ([]byte, error) {
	var b []byte
	for len(b) < n {
		grown := make([]byte, min(n, max(bodyBytesMax+crcBytes, 4*len(b))))
		if _, err := io.ReadFull(r, grown[copy(grown, b):]); err != nil {
			return nil, err
		}
		b = grown
	}
	return b, nil
}

// idleMax is how long an accepted connection may be idle between calls. The
// dialling side closes its idle connections earlier, so that it rarely uses a
// closed one.
const (
	idleMax     = 60 * time.Second
	idlePoolMax = 30 * time.Second
	idlePerAddr = 16
)

// answer answers the calls on a connection, one after the other.
func (p *Port) answer(conn net.Conn, h hello) {
	isIdentified := p.isOurs(h.identity)
	for {
		_ = conn.SetReadDeadline(time.Now().Add(idleMax))
		request := &watchedReader{Reader: conn, progress: func() { _ = conn.SetReadDeadline(time.Now().Add(p.opts.StallMax)) }}
		kind, timeLeft, body, err := readCall(request, bodyBytesMax, request.progress)
		var bad *firn.Error
		if err != nil && !errors.As(err, &bad) {
			return // closed or stalled: nobody can receive an answer
		}
		var reply []byte
		if bad == nil {
			reply, err = p.handle(h.from, kind, timeLeft, body)
		}
		status := byte(statusDone)
		if err == nil && len(reply) > bodyBytesMax {
			err = firn.Errorf(firn.ErrTooLarge, "the response is %d bytes; the limit is %d", len(reply), bodyBytesMax)
		}
		if err != nil {
			status, reply = statusError, appendError(nil, err)
		}
		_, err = writeSteadily(conn, callFrame(status, 0, reply), p.opts.StallMax)
		if err != nil || bad != nil {
			return // after a bad request, the start of the next one is unknown
		}
		if !isIdentified {
			return // the next handshake may show another cluster
		}
	}
}

func (p *Port) handle(from string, kind byte, timeLeft uint32, body []byte) ([]byte, error) {
	p.mu.Lock()
	h := p.handlers[kind]
	p.mu.Unlock()
	if h == nil {
		return nil, firn.Errorf(firn.ErrUnsupported, "node %s does not support calls of kind %d; it is starting, or runs an older release", p.opts.Node, kind)
	}
	ctx := p.ctx
	if timeLeft > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, time.Duration(timeLeft)*time.Millisecond)
		defer cancel()
	}
	return h(ctx, from, body)
}

// Call sends a call to the node at an address and waits for the answer, until
// ctx ends. to is the node's id, or "" for any node at the address. Errors are
// the context's error or a *firn.Error: the handler's error,
// [firn.ErrUnavailable] if the call was not sent, [firn.ErrUnknown] if the
// answer was lost, or a [RefusedError] for a refused handshake.
func (p *Port) Call(ctx context.Context, to, addr string, kind uint8, body []byte) ([]byte, error) {
	return p.call(ctx, to, addr, kind, body, func() {})
}

// Fetch is like Call, for large answers. It needs no deadline: it gives up when less
// than 64 KiB have arrived within Options.StallMax.
func (p *Port) Fetch(ctx context.Context, to, addr string, kind uint8, body []byte) ([]byte, error) {
	watched, cancel := context.WithCancel(ctx)
	defer cancel()
	stall := time.AfterFunc(p.opts.StallMax, cancel)
	defer stall.Stop()
	answer, err := p.call(watched, to, addr, kind, body, func() { stall.Reset(p.opts.StallMax) })
	if err != nil && watched.Err() != nil && ctx.Err() == nil {
		err = firn.Errorf(firn.ErrUnknown, "the response from node %s at %s stalled: less than %d KiB within %v", orAny(to), addr, stallBytes>>10, p.opts.StallMax)
	}
	return answer, err
}

func (p *Port) call(ctx context.Context, to, addr string, kind uint8, body []byte, progress func()) ([]byte, error) {
	if len(body) > bodyBytesMax {
		return nil, firn.Errorf(firn.ErrTooLarge, "a call with %d bytes; the limit is %d", len(body), bodyBytesMax)
	}
	for {
		conn, pooled, err := p.connection(ctx, to, addr)
		if err != nil {
			return nil, contextOr(ctx, err)
		}
		status, answer, begun, err := p.exchange(ctx, conn, kind, body, progress)
		switch {
		case err == nil && status == statusDone:
			return answer, nil
		case err == nil:
			return nil, contextOr(ctx, parseError(answer))
		}
		if pooled && !begun && ctx.Err() == nil {
			continue // the other side had closed it
		}
		return nil, contextOr(ctx, firn.Errorf(firn.ErrUnknown, "the response from node %s at %s was lost: %v", orAny(to), addr, err))
	}
}

// contextOr returns the context's error if the context has ended, otherwise
// err.
func contextOr(ctx context.Context, err error) error {
	if ctx.Err() != nil {
		return ctx.Err()
	}
	return err
}

// exchange sends a call and reads its answer. begun reports that a part of the
// answer has arrived.
func (p *Port) exchange(ctx context.Context, conn *idleConn, kind uint8, body []byte, progress func()) (status byte, answer []byte, begun bool, err error) {
	_ = conn.SetDeadline(time.Time{})
	stop := context.AfterFunc(ctx, func() { _ = conn.SetDeadline(time.Unix(1, 0)) })
	ended := context.AfterFunc(p.ctx, func() { _ = conn.Close() })
	_, err = conn.Write(callFrame(kind, timeLeft(ctx), body))
	if err == nil {
		status, _, answer, err = readCall(&watchedReader{Reader: conn, progress: progress}, bodyBytesMax, func() { begun = true })
	}
	if reusable := stop() && ended() && err == nil && conn.isIdentified; reusable {
		p.pool(conn)
	} else {
		_ = conn.Close()
	}
	return status, answer, begun, err
}

func timeLeft(ctx context.Context) uint32 {
	deadline, ok := ctx.Deadline()
	if !ok {
		return 0
	}
	left := time.Until(deadline).Milliseconds()
	return uint32(min(max(left, 1), math.MaxUint32))
}
