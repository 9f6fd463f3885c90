package tcp

import (
	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/server/wire"
)

// append passes an append to the backend and does not wait. The goroutine that
// gets the result queues the answer.
func (j job) append() {
	began := j.conn.server.observed()
	var m wire.Append
	err := wire.ParseInto(&m, j.body.B)
	if err == nil {
		err = checkAppend(m.Writes, &j.conn.limits)
	}
	if err != nil {
		j.end(nil, err, began)
		return
	}
	j.conn.server.backend.AppendThen(j.ctx(), wire.CommandWrites(m.Writes), func(done firn.Appended, err error) {
		if err != nil {
			j.end(nil, err, began)
			return
		}
		j.end(appended(&done), nil, began)
	})
}

func (j job) appendAt(m *wire.AppendAt) (wire.Message, error) {
	if err := checkAppend(m.Writes, &j.conn.limits); err != nil {
		return nil, err
	}
	done, err := j.conn.server.backend.AppendAt(j.ctx(), m.Time, wire.CommandWrites(m.Writes))
	if err != nil {
		return nil, err
	}
	return appended(&done), nil
}

func (j job) appendHistory(m *wire.AppendHistory) (wire.Message, error) {
	if err := checkAppend(m.Writes, &j.conn.limits); err != nil {
		return nil, err
	}
	done, err := j.conn.server.backend.AppendHistory(j.ctx(), m.Times, wire.CommandWrites(m.Writes))
	if err != nil {
		return nil, err
	}
	return appended(&done), nil
}

func appended(done *firn.Appended) *wire.Appended {
	answer := &wire.Appended{Position: done.Position, Time: done.Time, Repeated: done.Repeated, Hidden: done.Hidden, Schedules: done.Schedules}
	answer.Writes = make([]wire.WrittenAt, len(done.Writes))
	for i := range done.Writes {
		w := &done.Writes[i]
		answer.Writes[i] = wire.WrittenAt{
			FirstRevision: w.FirstRevision, LastRevision: w.LastRevision,
			FirstPosition: w.FirstPosition, LastPosition: w.LastPosition,
		}
	}
	return answer
}

// checkAppend checks an append against the connection's limits. The backend
// makes all other checks.
func checkAppend(writes []wire.Write, limits *wire.Limits) error {
	var events, bytes uint64
	for w := range wire.AllWrites(writes) {
		if uint64(len(w.Stream)) > limits.NameBytes {
			return firn.Errorf(firn.ErrInvalid, "the stream's name has %d bytes (%.32q…); at most %d are allowed", len(w.Stream), w.Stream, limits.NameBytes)
		}
		events += uint64(len(w.Records))
		for _, r := range w.Records {
			bytes += uint64(len(r))
			// The record must only be parsed if the limit is lower than that of the
			// format.
			if uint64(len(r)) > limits.EventBytes && limits.EventBytes < firn.EventBytesMax {
				if err := checkEvent(r, limits.EventBytes); err != nil {
					return err
				}
			}
		}
	}
	if events > limits.AppendEvents {
		return firn.Errorf(firn.ErrTooLarge, "an append of %d events; at most %d are allowed", events, limits.AppendEvents)
	}
	if bytes > limits.AppendBytes {
		return firn.Errorf(firn.ErrTooLarge, "an append of %d bytes; at most %d are allowed", bytes, limits.AppendBytes)
	}
	return nil
}

func checkEvent(r []byte, bytesMax uint64) error {
	d, err := record.ParseDraft(r)
	if err != nil {
		return err
	}
	if n := uint64(len(d.Data) + len(d.Metadata)); n > bytesMax {
		return firn.Errorf(firn.ErrTooLarge, "an event of type %.64q has %d bytes of data and metadata; this node allows at most %d", d.Type, n, bytesMax)
	}
	return nil
}
