package erasure

import (
	"context"
	"crypto/rand"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
)

// Purged is what a cluster's nodes have answered when they were asked to clean their files.
type Purged struct {
	Nodes          []string // that have confirmed
	Bucket         string   // its URL
	BackupsUntil   time.Time
	OtherHistories []firn.ID
}

// Cluster asks all nodes to clean their files of what was erased before a position. first says that
// none has confirmed this purge yet, so backups are to be looked at.
type Cluster func(ctx context.Context, purge firn.Position, first bool) (Purged, error)

// Work is what the leader has left to do.
type Work struct {
	Unfinished  bool      // an erasure is under way
	Unpurged    time.Time // when the oldest erasure was finished that no purge covers; zero: there is none
	Unconfirmed []string  // members that have not confirmed the last purge
}

// Work returns what is left to do.
func (l *Ledger) Work(ctx context.Context, members []string) (w Work, err error) {
	err = l.look(ctx, func() {
		w.Unfinished, w.Unpurged = len(l.open) > 0, l.unpurged
		if l.purge > 0 {
			w.Unconfirmed = l.unconfirmed(members, l.purge)
		}
	})
	return w, err
}

func (l *Ledger) unconfirmed(nodes []string, purge firn.Position) []string {
	return slices.DeleteFunc(slices.Clone(nodes), func(id string) bool { return l.firstConfirmation(id, purge).Purge > 0 })
}

// BeginPurge records that files are to be cleaned of all finished erasures, unless that is recorded.
func (x *Eraser) BeginPurge(ctx context.Context) error {
	return x.inTurn(ctx, func(s *steps) error {
		if w, err := x.Work(ctx, nil); err != nil || w.Unpurged.IsZero() {
			return err
		}
		var item command.Erase
		if _, err := rand.Read(item.Salt[:]); err != nil {
			return err
		}
		return s.take(ctx, typePurging, new(step), &item)
	})
}

// Confirm has the members make the last purge, unless all have, and records those that confirm it.
// Erasures continue meanwhile.
func (x *Eraser) Confirm(ctx context.Context, members []string, ask Cluster) error {
	select {
	case x.purging <- struct{}{}:
		defer func() { <-x.purging }()
	case <-ctx.Done():
		return ctx.Err()
	}
	var data step
	var before confirmation
	var waiting []string
	err := x.look(ctx, func() {
		data.Purge, before, waiting = x.purge, x.firstConfirmation("", x.purge), x.unconfirmed(members, x.purge)
	})
	if err != nil || data.Purge == 0 || len(waiting) == 0 {
		return err
	}
	purged, err := ask(ctx, data.Purge, before.Purge == 0)
	data.Nodes = slices.DeleteFunc(waiting, func(id string) bool { return !slices.Contains(purged.Nodes, id) })
	if err != nil || len(data.Nodes) == 0 {
		return err
	}
	data.Bucket, data.BackupsUntil, data.OtherHistories = purged.Bucket, purged.BackupsUntil, purged.OtherHistories
	return x.inTurn(ctx, func(s *steps) error {
		// RecordPurged may have come first.
		err := x.look(ctx, func() { data.Nodes = x.unconfirmed(data.Nodes, data.Purge) })
		if err != nil || len(data.Nodes) == 0 {
			return err
		}
		return s.take(ctx, typePurged, &data, new(command.Erase))
	})
}

// LastPurge returns the position at which the last purge has begun, or 0.
func (l *Ledger) LastPurge(ctx context.Context) (purge firn.Position, err error) {
	err = l.look(ctx, func() { purge = l.purge })
	return purge, err
}

// RecordPurged records the answers of nodes that the caller has asked to make a purge. It records
// nothing that is known, and nothing once a later purge has begun.
func (x *Eraser) RecordPurged(ctx context.Context, purge firn.Position, p Purged, backupsDropped bool) error {
	return x.inTurn(ctx, func(s *steps) error {
		data := step{Purge: purge, Bucket: p.Bucket, BackupsUntil: p.BackupsUntil, OtherHistories: p.OtherHistories, BackupsDropped: backupsDropped}
		var isLast bool
		err := x.look(ctx, func() { isLast, data.Nodes = purge > 0 && purge == x.purge, x.unconfirmed(p.Nodes, purge) })
		if hasNews := len(data.Nodes) > 0 || backupsDropped; err != nil || !isLast || !hasNews {
			return err
		}
		return s.take(ctx, typePurged, &data, new(command.Erase))
	})
}

// Revoke is called before a node gets a copy of the sender's files. It takes back what the node has
// confirmed and the sender has not, so the node is asked to clean its files again.
func (x *Eraser) Revoke(ctx context.Context, node, sender string) error {
	data := step{Nodes: []string{node}}
	needed := func() (needed bool, err error) {
		err = x.look(ctx, func() {
			if own := x.confirmed[sender]; len(own) > 0 {
				data.Purge = own[len(own)-1].Purge
			}
			// An earlier leader's record of a confirmation may not be applied yet. So the first
			// time it does not matter whether the ledger has one.
			needed = data.Purge < x.purge && (!x.revoked[node] || x.firstConfirmation(node, data.Purge+1).Purge > 0)
		})
		return needed, err
	}
	if ok, err := needed(); !ok { // without waiting for an erasure that is under way
		return err
	}
	return x.inTurn(ctx, func(s *steps) error {
		if ok, err := needed(); !ok {
			return err
		}
		return s.take(ctx, typeUnpurged, &data, new(command.Erase))
	})
}
