package server

import (
	"fmt"
	"sync/atomic"
	"time"

	"github.com/firndb/firn/engine"
)

// scrubRecord is the newest record of a replica's scrubs, even if it could not be saved.
type scrubRecord struct {
	newest atomic.Pointer[engine.ScrubRecord]
}

func (s *scrubRecord) get() engine.ScrubRecord { return *s.newest.Load() }

// scrubber has another owner in a copy of the directory, whose disk nobody has checked.
func (n *Node) scrubber(r *replica) engine.Scrubber {
	return engine.NewScrubber(r.engine, n.config.ID+" "+n.dir.copiedAt.UTC().Format(time.RFC3339Nano))
}

// loadScrubs reads the record of a replica whose engine is open. Without one, a scrub is due.
func (n *Node) loadScrubs(r *replica) {
	record, ok := n.scrubber(r).Load()
	if !ok {
		record.Since = time.Now().UTC()
	}
	if known, _ := n.dir.knownDamage(); known != "" { // resumeRepair reports the error
		// The operator may have repaired it, which only a new scrub can show.
		record = engine.ScrubRecord{Since: record.Since, Completed: record.Completed}
	}
	r.scrubs.newest.Store(&record)
	if !ok && n.config.Scrub.Rate > 0 {
		// Otherwise each restart would reset the age. A new store's record is valid only until the
		// store gets its identity, so its age may count from the second start.
		n.saveScrubs(r, record)
	}
}

// saveScrubs does not fail, because a node with a full disk must still be scrubbed.
func (n *Node) saveScrubs(r *replica, record engine.ScrubRecord) {
	r.scrubs.newest.Store(&record)
	if err := n.scrubber(r).Save(record); err != nil && !r.reopening.Load() {
		n.log.Warn("the position of the scrub could not be saved; a restart repeats some of its work", "error", err)
	}
}

// scrubAge returns the time since the last complete scrub or, before the first one, for how long
// the store has waited for it. It returns nil if the node does not scrub.
func (n *Node) scrubAge(r *replica) *time.Duration {
	if n.config.Scrub.Rate == 0 {
		return nil
	}
	return new(max(0, time.Since(waitsSince(r.scrubs.get()))))
}

// waitsSince returns since when a store has waited for a complete scrub.
func waitsSince(record engine.ScrubRecord) time.Time {
	if record.Completed.IsZero() {
		return record.Since
	}
	return record.Completed
}

// scrubWarnings has the threshold of FirnScrubOld in deploy/alerts.yaml.
func (n *Node) scrubWarnings(r *replica) []string {
	age := n.scrubAge(r)
	if age == nil || *age <= 2*max(n.config.Scrub.every(), scrubEvery) {
		return nil
	}
	return []string{fmt.Sprintf("no scrub has completed for %d days; see firn status --tasks, or raise the rate with --scrub", *age/(24*time.Hour))}
}
