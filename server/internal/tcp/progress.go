package tcp

import (
	"time"

	"github.com/firndb/firn/server/wire"
)

// progressEvery is the interval between two reports on a long call.
const progressEvery = 100 * time.Millisecond

func (j job) verify(*wire.Plain) (wire.Message, error) {
	report, err := j.conn.server.backend.Verify(j.call.ctx, j.progress())
	return &report, err
}

func (j job) verifyArchive(*wire.Plain) (wire.Message, error) {
	report, err := j.conn.server.backend.VerifyArchive(j.call.ctx, j.progress())
	return &report, err
}

// progress returns a function that reports the progress of a call to the
// client, a few times per second.
func (j job) progress() func(done, total uint64) {
	var reported time.Time
	return func(done, total uint64) {
		if now := time.Now(); now.Sub(reported) >= progressEvery {
			reported = now
			_ = j.put(j.frame(&wire.Progress{Done: done, Total: total})) // a lost connection ends the call
		}
	}
}

func (j job) scavenge(m *wire.Scavenge) (wire.Message, error) {
	done, err := j.conn.server.backend.Scavenge(j.call.ctx, m.ID, m.Dry, j.progress())
	return &done, err
}

func (j job) purge(m *wire.Purge) (wire.Message, error) {
	done, err := j.conn.server.backend.Purge(j.call.ctx, m.ID, m.DropBackups, j.progress())
	return &done, err
}

func (j job) decideBucket(m *wire.BucketDecision) (wire.Message, error) {
	effects, err := j.conn.server.backend.DecideBucket(j.call.ctx, m, j.progress())
	return &effects, err
}
