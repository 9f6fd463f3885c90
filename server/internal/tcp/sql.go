package tcp

import (
	"io"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/wire"
)

// valueBytes is about what a value of a row takes in memory, beside what it takes in a frame.
const valueBytes = 32

// sql answers SQL: with SQLRows frames if the answer is long, then SQLAnswer. It does not wait for
// credit: a client could then keep answers in the node's memory without being seen to stall.
func (j job) sql(m *wire.SQL) (wire.Message, error) {
	s := j.conn.server
	if err := s.awaitOutgoing(j.call.ctx); err != nil {
		return nil, err
	}
	result, err := s.backend.SQL(j.call.ctx, m.Query)
	if err != nil {
		return nil, err
	}
	held := rowsBytes(result.Rows) + len(result.Rows)*len(result.Columns)*valueBytes
	if held > promptBytes && s.sending.over() { // answers that waited here would have no bound
		return nil, firn.Errorf(firn.ErrBusy, "this node is at its limit of %d bytes of results waiting for clients; retry shortly, or use a lower LIMIT", s.sending.max)
	}
	s.sending.used.Add(int64(held))
	defer s.sending.give(held)
	return j.sqlFrames().split(&result, func(rows *wire.SQLRows) error { return j.spend(j.frame(rows)) })
}

// watchSQL answers WatchSQL, until the client cancels or the node stops.
func (j job) watchSQL(m *wire.WatchSQL) (wire.Message, error) {
	j.call.grant(m.Credit)
	if err := j.call.wait(j.conn.server.stopping); err != nil {
		return nil, err
	}
	for answer, err := range j.conn.server.backend.WatchSQL(j.call.ctx, m.Query, j.sqlFrames()) {
		if err != nil {
			return nil, err
		}
		if answer == nil { // each frame of an answer renews the client's deadline
			if err := j.spend(j.frame(&wire.SQLRows{})); err != nil {
				return nil, err
			}
			continue
		}
		if err := j.relayFrames(answer); err != nil {
			return nil, err
		}
		// The wait comes before the next answer is requested, so a slow client gets the newest.
		if err := j.call.wait(j.conn.server.stopping); err != nil {
			return nil, err
		}
	}
	return nil, firn.Errorf(firn.ErrUnavailable, "the node has stopped watching the query")
}

// relayFrames sends what [sqlFrames.Encode] has written, as frames of this call.
func (j job) relayFrames(frames io.Reader) error {
	var header [wire.HeaderBytes]byte
	for {
		if _, err := io.ReadFull(frames, header[:]); err == io.EOF {
			return nil
		} else if err != nil {
			return err
		}
		h, err := wire.ParseHeader(header[:])
		if err != nil {
			return err
		}
		if err := j.relayFrame(h, frames); err != nil {
			return err
		}
	}
}

func (j job) relayFrame(h wire.Header, body io.Reader) error {
	if err := j.takeBatch(); err != nil {
		return err
	}
	defer j.giveBatch()
	size := wire.HeaderBytes + h.BodyBytes
	beyondBatch := max(0, size-batchBytes) // of one large row
	j.conn.server.sending.used.Add(int64(beyondBatch))
	defer j.conn.server.sending.give(beyondBatch)
	frame := wire.NewBuffer(size)
	frame.B = wire.BeginFrame(frame.B, h.Kind, j.header.Call)[:size]
	if _, err := io.ReadFull(body, frame.B[wire.HeaderBytes:]); err != nil {
		frame.Free()
		return err
	}
	wire.EndFrame(frame.B, 0)
	return j.spend(frame)
}

// sqlFrames divides answers into frames of a connection's size and version.
type sqlFrames struct {
	frameBytes int
	version    wire.Version
}

func (j job) sqlFrames() sqlFrames { return sqlFrames{int(j.conn.limits.FrameBytes), j.conn.version} }

// Encode returns the frames of an answer, without the number of a call.
func (f sqlFrames) Encode(result *firn.SQLResult) (frames []byte, _ error) {
	last, err := f.split(result, func(rows *wire.SQLRows) error {
		frames = f.version.AppendFrame(frames, 0, rows)
		return nil
	})
	if err != nil {
		return nil, err
	}
	return f.version.AppendFrame(frames, 0, last), nil
}

// split passes on the rows of a long answer, and returns the message that completes it.
func (f sqlFrames) split(result *firn.SQLResult, send func(*wire.SQLRows) error) (wire.Message, error) {
	rows, last := result.Rows, &wire.SQLAnswer{Result: *result}
	last.Result.Rows = nil
	frameMax := f.frameBytes - itemAround
	room := min(batchBytes, frameMax)
	withoutRows := f.version.FrameOf(0, last)
	head := len(withoutRows.B) - wire.HeaderBytes
	withoutRows.Free()
	if head > frameMax {
		return nil, firn.Errorf(firn.ErrTooLarge, "the column names need a frame of %d bytes; this connection's limit is %d", head, f.frameBytes)
	}
	if head+rowsBytes(rows) <= room {
		last.Result.Rows = rows
		return last, nil
	}
	for len(rows) > 0 {
		n, bytes := 1, wire.SQLRowBytes(rows[0])
		if bytes > frameMax {
			return nil, firn.Errorf(firn.ErrTooLarge, "a row needs a frame of %d bytes, but this connection's limit is %d; select fewer or smaller columns", bytes, f.frameBytes)
		}
		for ; n < len(rows); n++ {
			if bytes += wire.SQLRowBytes(rows[n]); bytes > room {
				break
			}
		}
		if err := send(&wire.SQLRows{Rows: rows[:n]}); err != nil {
			return nil, err
		}
		rows = rows[n:]
	}
	return last, nil
}

func rowsBytes(rows [][]any) (total int) {
	for _, row := range rows {
		total += wire.SQLRowBytes(row)
	}
	return total
}
