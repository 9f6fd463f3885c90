package tcp

import (
	"github.com/firndb/firn"
	"github.com/firndb/firn/server/wire"
)

// sql answers SQL: with SQLRows frames if the answer is long, then SQLAnswer.
func (j job) sql(m *wire.SQL) (wire.Message, error) {
	result, err := j.conn.server.backend.SQL(j.call.ctx, m.Query)
	if err != nil {
		return nil, err
	}
	return j.sendRows(result)
}

// watchSQL answers WatchSQL, until the client cancels or the node stops.
func (j job) watchSQL(m *wire.WatchSQL) (wire.Message, error) {
	j.call.grant(m.Credit)
	if err := j.call.wait(j.conn.server.stopping); err != nil {
		return nil, err
	}
	for result, err := range j.conn.server.backend.WatchSQL(j.call.ctx, m.Query) {
		if err != nil {
			return nil, err
		}
		last, err := j.sendRows(result)
		if err != nil {
			return nil, err
		}
		if err := j.spend(wire.FrameOf(j.header.Call, last)); err != nil {
			return nil, err
		}
		// The wait comes before the next answer is computed, so a slow client gets the newest.
		if err := j.call.wait(j.conn.server.stopping); err != nil {
			return nil, err
		}
	}
	return nil, firn.Errorf(firn.ErrUnavailable, "the node has stopped watching the query")
}

// sendRows sends the rows of a long answer, and returns the frame that completes it. It does not
// wait for credit: a client could then keep answers in the node's memory without being seen to
// stall.
func (j job) sendRows(result firn.SQLResult) (wire.Message, error) {
	s, limits := j.conn.server, &j.conn.limits
	if err := s.awaitOutgoing(j.call.ctx); err != nil {
		return nil, err
	}
	total := 0
	for _, row := range result.Rows {
		total += wire.SQLRowBytes(row)
	}
	s.sending.used.Add(int64(total))
	defer s.sending.give(total)

	rows := result.Rows
	result.Rows = nil
	last := &wire.SQLAnswer{Result: result}
	frameMax := int(limits.FrameBytes) - itemAround
	room := min(batchBytes, frameMax)
	head := len(last.AppendBody(nil))
	if head > frameMax {
		return nil, firn.Errorf(firn.ErrTooLarge, "the names of the columns take a frame of %d bytes; this connection allows %d", head, limits.FrameBytes)
	}
	if head+total <= room {
		last.Result.Rows = rows
		return last, nil
	}
	for len(rows) > 0 {
		n, bytes := 1, wire.SQLRowBytes(rows[0])
		if bytes > frameMax {
			return nil, firn.Errorf(firn.ErrTooLarge, "a row takes a frame of %d bytes; this connection allows %d; select less of it", bytes, limits.FrameBytes)
		}
		for ; n < len(rows); n++ {
			if bytes += wire.SQLRowBytes(rows[n]); bytes > room {
				break
			}
		}
		if err := j.spend(wire.FrameOf(j.header.Call, &wire.SQLRows{Rows: rows[:n]})); err != nil {
			return nil, err
		}
		rows = rows[n:]
	}
	return last, nil
}
