package tcp

import (
	"iter"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/server/wire"
)

const (
	batchBytes = 256 << 10 // size of an Events frame; a larger event gets its own frame
	batchRoom  = 320 << 10 // memory for one batch, so that its last event needs no reallocation
	batchesMax = 32        // per connection: batches that are being filled or wait to be queued
)

// beginBatch waits for credit, then for a free slot among the connection's
// batches. So a call that may not send, or that waits for others, uses no
// memory for events.
func (j job) beginBatch() error {
	if err := j.call.wait(j.conn.server.stopping); err != nil {
		return err
	}
	return j.takeBatch()
}

// takeBatch waits for a slot and its memory.
func (j job) takeBatch() error {
	select {
	case j.conn.batches <- struct{}{}:
	case <-j.call.ctx.Done():
		return j.call.ctx.Err()
	}
	if err := j.conn.server.awaitOutgoing(j.call.ctx); err != nil {
		<-j.conn.batches
		return err
	}
	j.conn.server.sending.used.Add(batchRoom)
	return nil
}

// giveBatch frees the slot of a batch.
func (j job) giveBatch() {
	j.conn.server.sending.give(batchRoom)
	<-j.conn.batches
}

// endBatch sends the frame, subtracts it from the credit and frees the slot.
func (j job) endBatch(frame *wire.Buffer) error {
	err := j.spend(frame)
	j.giveBatch()
	return err
}

// batches puts the events that answer a call into frames. A frame that has been
// started has a slot among the connection's batches.
type batches struct {
	job   job
	frame *wire.Buffer // nil: no frame has been started
	w     wire.EventsWriter

	faults     []wire.ShownFault // for the events in the frame
	renamed    []wire.Renamed    // likewise
	faultBytes int               // of both
}

// add adds an event. If the frame has no room for it, the frame is sent first.
// many says that more events are expected.
func (b *batches) add(stored *record.Stored, many bool) error {
	const around = 64 // bytes for the frame and for one item
	frameMax := int(b.job.conn.limits.FrameBytes)
	size := len(stored.Bytes) + len(stored.Stream) + around
	if b.frame != nil && max(b.w.Bytes()+size, b.faultBytes+faultMax) > min(batchBytes, frameMax) {
		if err := b.flush(); err != nil {
			return err
		}
	}
	if size > frameMax {
		return firn.Errorf(firn.ErrTooLarge, "the event at position %d (stream %.64q) needs a frame of %d bytes; this connection's limit is %d", stored.Position, stored.Stream, size, frameMax)
	}
	if b.frame == nil {
		if err := b.job.beginBatch(); err != nil {
			return err
		}
		room := batchRoom
		if !many {
			room = size
		}
		b.frame = wire.NewBuffer(room)
		b.w = wire.BeginEvents(b.frame.B, b.job.header.Call)
	}
	b.w.Add(stored.Stream, stored.Bytes)
	if stored.Fault != nil {
		b.fault(stored)
	}
	if stored.StoredType != "" || len(stored.TypesBetween) > 0 {
		b.renamed = append(b.renamed, wire.Renamed{Position: stored.Position, StoredType: stored.StoredType, TypesBetween: stored.TypesBetween})
		b.faultBytes += 32 + namesBytes(stored.StoredType, stored.TypesBetween)
	}
	return nil
}

// namesBytes returns at least how many bytes an event's former names take.
func namesBytes(stored string, between []string) int {
	const around = 5 // bytes for the length of each
	n := around + len(stored)
	for _, typ := range between {
		n += around + len(typ)
	}
	return n
}

// faultMax is about how many bytes one fault takes in its frame.
const faultMax = 512

// fault records why an event could not be upcast.
func (b *batches) fault(stored *record.Stored) {
	why := stored.Fault.Message
	if len(why) > faultMax-32 {
		why = strings.ToValidUTF8(why[:faultMax-35], "") + "…"
	}
	b.faults = append(b.faults, wire.ShownFault{Position: stored.Position, Kind: stored.Fault.Kind, Message: why})
	b.faultBytes += 32 + len(why)
}

// bytes returns the size of the current frame.
func (b *batches) bytes() int {
	if b.frame == nil {
		return 0
	}
	return b.w.Bytes()
}

// flush sends the current frame, if there is one.
func (b *batches) flush() error {
	full, err := b.take()
	if full == nil {
		return err
	}
	return b.job.endBatch(full)
}

// finish leaves the current frame and its slot to [job.end], which sends it in one write with
// the frame that ends the call.
func (b *batches) finish() (err error) {
	b.job.call.lastBatch, err = b.take()
	return err
}

// take completes the current frame and returns it, after it has sent the faults of its events.
// It returns nil if there is no frame, and with an error.
func (b *batches) take() (*wire.Buffer, error) {
	if b.frame == nil {
		return nil, nil
	}
	b.w.End()
	b.frame.B = b.w.Buf
	full := b.frame
	b.frame = nil
	if len(b.faults)+len(b.renamed) > 0 {
		before := b.job.frame(&wire.Faults{Faults: b.faults, Renamed: b.renamed})
		b.faults, b.renamed, b.faultBytes = b.faults[:0], b.renamed[:0], 0
		err := b.job.spend(before)
		if err == nil {
			err = b.job.call.wait(b.job.conn.server.stopping)
		}
		if err != nil {
			b.job.giveBatch()
			return nil, err
		}
	}
	return full, nil
}

// drop must be called at the end: it sends the current frame if that is still
// possible, and frees its slot.
func (b *batches) drop() { b.flush() }

// readEvents answers Read: with Events frames as far as the credit allows, then
// End.
func (j job) readEvents(m *wire.Read) (wire.Message, error) {
	if err := m.Query.Check(); err != nil {
		return nil, err
	}
	j.call.grant(m.Credit)
	records := j.conn.server.backend.Records(j.call.ctx, m.Query)
	if m.Query.Mark != nil {
		records = j.markFirst(m.Query.Mark, records)
	}
	return j.send(records)
}

// send answers with events, then End.
func (j job) send(records iter.Seq2[record.Stored, error]) (wire.Message, error) {
	out := &batches{job: j}
	defer out.drop()
	for stored, err := range records {
		if err != nil {
			// The client still gets what was read before the error.
			if flushErr := out.flush(); flushErr != nil {
				return nil, flushErr
			}
			return nil, err
		}
		if err := out.add(&stored, true); err != nil {
			return nil, err
		}
	}
	if err := out.finish(); err != nil {
		return nil, err
	}
	return &wire.Plain{Is: wire.KindEnd}, nil
}
