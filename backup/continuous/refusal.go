package continuous

import (
	"slices"
	"sync/atomic"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
)

// A cluster refuses changes only on evidence that they would be lost to its users, and each refusal
// ends with one command:
//
//	another cluster has claimed its bucket          firn bucket claim     replacement.go
//	it was founded beside its predecessor's bucket  firn bucket confirm   founding.go
//	it has backups, and no node has a bucket        firn bucket confirm
//
// The evidence is in the replicated record, so neither a restart nor an unreachable bucket ends a
// refusal. An unreachable bucket is no evidence, and never begins one.

// Gate decides whether a leader accepts changes.
type Gate struct {
	Engine  *engine.Engine
	Backer  *Backer         // nil: this node has no bucket
	Members func() []Member // see [Replica.Members]

	record atomic.Pointer[bucketRecord] // as last read, because every append asks
}

// Check returns an ErrUnavailable if the cluster refuses changes. Everybody may see it.
func (g *Gate) Check() error {
	r := g.currentRecord()
	replaced := r.Replaced
	if g.Backer != nil {
		replaced = g.Backer.knownReplacement(r)
	}
	switch {
	case replaced.ends(r):
		return replaced.refusal(r.History)
	case !r.FoundedBeside.IsZero():
		return firn.Errorf(firn.ErrUnavailable, "this cluster refuses changes, because it was founded on empty directories, and its bucket has turned out to have the backups of cluster %v. "+
			"Stop it, and mount the right volumes or use firn restore. If it is meant to be a new cluster, run firn bucket confirm", r.FoundedBeside)
	case g.Backer == nil && r.Settings.URL != "" && len(r.Claims) > 0 && !slices.ContainsFunc(g.Members(), mayHaveBucket):
		return firn.Errorf(firn.ErrUnavailable, "this cluster refuses changes, because it has a continuous backup, and no node has --bucket. "+
			"Restart the nodes with it. To continue without backups, run firn bucket confirm")
	}
	return nil
}

func mayHaveBucket(m Member) bool { return !m.Up || m.Report != nil }

func (g *Gate) currentRecord() *bucketRecord {
	if r := g.record.Load(); r != nil && r.index == g.Engine.BucketRecord().Index {
		return r
	}
	r, _ := readRecord(g.Engine) // its error is among the warnings about settings
	g.record.Store(&r)
	return &r
}
