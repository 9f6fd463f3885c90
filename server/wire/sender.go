package wire

import (
	"context"
	"io"
	"math"
	"net"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/firndb/firn/internal/socket"
)

// Sender writes frames to a connection for many goroutines. Frames that arrive
// during a write are joined into the next one. An idle Sender uses no goroutine
// and no buffer. Long answers are written in parts, so that other frames can
// overtake them: a client that reads everything does not delay others that
// append over the same connection.
type Sender struct {
	w      io.Writer
	direct *socket.Writer // to the same connection; guarded by mu

	total   *atomic.Int64 // bytes held by this and other Senders
	held    atomic.Int64  // bytes of the frames that are queued or being written
	full    atomic.Bool   // Send would wait for space in the queue
	writing atomic.Int64  // when the running write started, in Unix nanoseconds; 0: none is running

	mu      sync.Mutex
	prompt  lane          // written first, completely
	long    lane          // frames of long answers
	busy    bool          // a goroutine will write what is queued
	drained chan struct{} // made by a goroutine that waits; closed when frames leave the queue or it is empty
	err     error
}

// lane is a queue of frames.
type lane struct {
	frames []*Buffer
	bytes  int
}

const (
	queuedMax   = 1 << 20   // Send waits while more bytes are queued in a lane
	gatherBytes = 16 << 10  // smaller frames are copied together
	atOnceBytes = 64 << 10  // Release writes at most so much, because it holds the lock
	longBytes   = 256 << 10 // about how much of long answers is written at once
)

func (l *lane) full() bool { return l.bytes > queuedMax }

// lane returns the queue for a frame. The caller holds mu.
func (s *Sender) lane(frame *Buffer) *lane {
	if frame.Long {
		return &s.long
	}
	return &s.prompt
}

// NewSender returns a Sender for w. After a failed write the next Send returns
// the error. To end a write that hangs, close w.
func NewSender(w io.Writer) *Sender { return NewCountingSender(w, new(atomic.Int64)) }

// NewCountingSender is like NewSender, but also adds the number of bytes that
// the Sender holds to total, which several Senders can share.
func NewCountingSender(w io.Writer, total *atomic.Int64) *Sender {
	return &Sender{w: w, direct: socket.NewWriter(w), total: total}
}

// Send queues a complete frame, which then belongs to the Sender. It waits
// while too much is queued. An error other than that of ctx means that the
// connection is lost. Without an error, the frame may still be lost with the
// connection.
func (s *Sender) Send(ctx context.Context, frame *Buffer) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	for s.lane(frame).full() && s.err == nil {
		if err := s.wait(ctx); err != nil {
			frame.Free()
			return err
		}
	}
	return s.enqueue(frame)
}

// SendNow is like Send, for a frame that no other is about to follow. If the
// connection takes it without waiting, the caller writes it, and no thread is woken.
func (s *Sender) SendNow(ctx context.Context, frame *Buffer) error {
	if !s.Claim() {
		return s.Send(ctx, frame)
	}
	defer s.Release()
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.enqueue(frame)
}

// Offer is like Send, but never waits. If it returns false, the frame was not
// queued and still belongs to the caller.
func (s *Sender) Offer(frame *Buffer) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.lane(frame).full() && s.err == nil {
		return false
	}
	_ = s.enqueue(frame) // an error means that the connection is lost
	return true
}

// enqueue queues a frame. The caller holds mu.
func (s *Sender) enqueue(frame *Buffer) error {
	if s.err != nil {
		frame.Free()
		return s.err
	}
	s.hold(len(frame.B))
	s.lane(frame).add(frame)
	s.full.Store(s.prompt.full() || s.long.full())
	if !s.busy {
		s.busy = true
		go s.flush()
	}
	return nil
}

func (l *lane) add(frame *Buffer) {
	l.bytes += len(frame.B)
	if last := len(l.frames) - 1; last >= 0 && len(frame.B) < gatherBytes && len(l.frames[last].B)+len(frame.B) <= cap(l.frames[last].B) {
		l.frames[last].B = append(l.frames[last].B, frame.B...)
		frame.Free()
	} else if last >= 0 && len(frame.B) < gatherBytes {
		joined := NewBuffer(largeBytes)
		joined.B = append(joined.B, frame.B...)
		l.frames = append(l.frames, joined)
		frame.Free()
	} else {
		l.frames = append(l.frames, frame)
	}
}

// next removes the first frames from the lane, until they have this many bytes
// or none is left, and appends them to taken.
func (l *lane) next(taken []*Buffer, bytes int) []*Buffer {
	n := 0
	for ; n < len(l.frames) && bytes > 0; n++ {
		bytes -= len(l.frames[n].B)
		l.bytes -= len(l.frames[n].B)
	}
	taken = append(taken, l.frames[:n]...)
	l.frames = slices.Delete(l.frames, 0, n)
	return taken
}

// Claim holds back the frames that are queued from now on, so that one write sends
// them. If it returns true, the caller must call WriteClaimed or Release, and must not
// wait for anything before. Otherwise another goroutine is going to write them.
func (s *Sender) Claim() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	idle := !s.busy
	s.busy = true
	return idle
}

// Release is like WriteClaimed, but never waits. It writes what the connection takes at
// once, and leaves the rest to another goroutine. Over TLS that is everything.
func (s *Sender) Release() {
	s.mu.Lock()
	defer s.mu.Unlock()
	l := &s.prompt
	if l.bytes == 0 {
		l = &s.long
	}
	if len(l.frames) == 1 && l.bytes <= atOnceBytes && s.err == nil {
		frame := l.frames[0]
		n := s.direct.TryWrite(frame.B)
		s.hold(-n)
		if l.bytes -= n; l.bytes > 0 {
			frame.B = frame.B[:copy(frame.B, frame.B[n:])]
			s.prompt, *l = *l, s.prompt // nothing may overtake the rest of a frame
		} else {
			l.frames = slices.Delete(l.frames, 0, 1)
			frame.Free()
		}
	}
	if s.prompt.bytes+s.long.bytes > 0 {
		go s.WriteClaimed()
		return
	}
	s.busy = false
	s.wakeWaiting()
}

// wakeWaiting wakes the goroutines in wait. The caller holds mu.
func (s *Sender) wakeWaiting() {
	if s.drained != nil {
		close(s.drained)
		s.drained = nil
	}
}

// flush first lets goroutines that are about to send do so. Frames come in bursts,
// and they are cheap only if one write sends many.
func (s *Sender) flush() {
	runtime.Gosched()
	s.WriteClaimed()
}

// WriteClaimed writes until the queue is empty, however long that takes.
func (s *Sender) WriteClaimed() {
	var taken []*Buffer
	for {
		s.mu.Lock()
		s.wakeWaiting()
		before := s.prompt.bytes + s.long.bytes
		if before == 0 || s.err != nil {
			s.hold(-before)
			s.busy, s.prompt, s.long = false, lane{}, lane{}
			s.full.Store(false)
			s.mu.Unlock()
			return
		}
		taken = s.long.next(s.prompt.next(taken[:0], math.MaxInt), longBytes)
		bytes := before - s.prompt.bytes - s.long.bytes
		s.full.Store(s.long.full())
		s.mu.Unlock()
		s.writing.Store(time.Now().UnixNano())
		err := s.write(taken)
		s.writing.Store(0)
		s.hold(-bytes)
		for i, b := range taken {
			b.Free()
			taken[i] = nil
		}
		if err != nil {
			s.Fail(err)
		}
		if s.held.Load() > 0 {
			runtime.Gosched() // as in flush
		}
	}
}

func (s *Sender) write(frames []*Buffer) error {
	if len(frames) == 1 {
		_, err := s.w.Write(frames[0].B)
		return err
	}
	all := make(net.Buffers, len(frames))
	for i, b := range frames {
		all[i] = b.B
	}
	_, err := all.WriteTo(s.w)
	return err
}

// Fail makes every later Send return err, and wakes the goroutines that wait.
func (s *Sender) Fail(err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.err == nil {
		s.err = err
	}
	s.wakeWaiting()
}

// Flush waits until everything that was sent has been written.
func (s *Sender) Flush(ctx context.Context) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	for s.busy && s.err == nil {
		if err := s.wait(ctx); err != nil {
			return err
		}
	}
	return s.err
}

// wait unlocks mu until frames leave the queue or it is empty.
func (s *Sender) wait(ctx context.Context) error {
	if s.drained == nil {
		s.drained = make(chan struct{})
	}
	drained := s.drained
	s.mu.Unlock()
	defer s.mu.Lock()
	select {
	case <-drained:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// Room waits until Send would not wait. Its errors are those of Send.
func (s *Sender) Room(ctx context.Context) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	for s.Full() && s.err == nil {
		if err := s.wait(ctx); err != nil {
			return err
		}
	}
	return s.err
}

// Full reports whether Send would wait.
func (s *Sender) Full() bool { return s.full.Load() }

// Held returns the bytes of the frames that are queued or being written.
func (s *Sender) Held() int64 { return s.held.Load() }

func (s *Sender) hold(bytes int) {
	s.held.Add(int64(bytes))
	s.total.Add(int64(bytes))
}

// Stuck returns how long the running write has taken so far.
func (s *Sender) Stuck(now time.Time) time.Duration {
	if began := s.writing.Load(); began != 0 {
		return now.Sub(time.Unix(0, began))
	}
	return 0
}
