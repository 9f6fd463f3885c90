package backup

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
)

// Copies of a disk share their cluster id and their history. So a backup is proved to be an earlier
// state of the same cluster as a newer one only if all of this is true:
//
//   - Its log ends no later. If it ends at the same index, the hash chains are equal.
//   - The newer one has its last event, to the microsecond. A store keeps the time of every position,
//     also after a scavenge or an erasure.
//   - No directory was copied since that event. What is older belongs to the original too.
//   - It is not also an earlier state of a backup that fails this proof. Either may be the copy.
//
// The proof reads only the backups, so it needs no permission and no particular node.

// Unproved is a backup that [Taking.Keep] neither counts nor removes.
type Unproved struct{ Name, Reason string }

// lineage divides the other backups of one backup's history.
type lineage struct {
	ancestors []string // the oldest first
	unproved  []Unproved
}

func newLineage(ctx context.Context, s Storage, newest *Manifest, list []Listed) (*lineage, error) {
	l, p := &lineage{}, &prover{storage: s, newest: newest}
	defer p.close()
	var fork *Manifest // the newest backup that fails the proof
	for _, b := range list {
		isOfOtherHistory := b.Err == nil && b.History != newest.History
		if b.Name == newest.Name || isOfOtherHistory {
			continue
		}
		doubt, err := p.doubt(ctx, &b)
		switch {
		case isIncomparable(err):
			l.unproved = append(l.unproved, Unproved{b.Name, fmt.Sprintf("it cannot be compared: %v", err)})
		case err != nil:
			return nil, err
		case doubt != "":
			l.unproved = append(l.unproved, Unproved{b.Name, doubt})
			if b.Err == nil {
				fork = &b.Manifest
			}
		case b.Index == newest.Index && b.Taken.After(newest.Taken): // or two runs at once could remove each other's
		default:
			l.ancestors = append(l.ancestors, b.Name)
		}
	}
	if fork == nil {
		return l, nil
	}
	return l, l.spareAncestorsOf(ctx, s, fork, list)
}

// spareAncestorsOf protects the original's backups from a clone that does not know that it is one.
func (l *lineage) spareAncestorsOf(ctx context.Context, s Storage, fork *Manifest, list []Listed) error {
	p := &prover{storage: s, newest: fork}
	defer p.close()
	for _, b := range list {
		at := slices.Index(l.ancestors, b.Name)
		if at < 0 || !b.Taken.Before(fork.Taken) {
			continue
		}
		doubt, err := p.doubt(ctx, &b)
		if err != nil && !isIncomparable(err) {
			return err
		}
		if doubt == "" {
			l.ancestors = slices.Delete(l.ancestors, at, at+1)
			l.unproved = append(l.unproved, Unproved{b.Name, fmt.Sprintf("the cluster of the backup %s may need it too; it is rotated once that one is removed", fork.Name)})
		}
	}
	return nil
}

func isIncomparable(err error) bool {
	return errors.Is(err, firn.ErrDamaged) || errors.Is(err, firn.ErrUnsupported)
}

// prover compares backups with the newest one, whose store it opens when it first needs it.
type prover struct {
	storage Storage
	newest  *Manifest
	fs      *storeFS
	store   *engine.Engine
}

// doubt returns why a backup may not be an earlier state of the same cluster; "" if it is one.
func (p *prover) doubt(ctx context.Context, b *Listed) (_ string, err error) {
	m := p.newest
	switch {
	case b.Err != nil:
		return fmt.Sprintf("no file is deleted while its manifest cannot be read (%v)", b.Err), nil
	case b.Position > m.Position:
		return fmt.Sprintf("it has events up to position %d, and this node only up to %d", b.Position, m.Position), nil
	case b.Index > m.Index, b.Term > m.Term, b.Index == m.Index && b.Chain != m.Chain:
		return fmt.Sprintf("it ends with a log entry (index %d, term %d) that this node does not have", b.Index, b.Term), nil
	}
	last := b.Time
	if b.Position > 0 && last.IsZero() { // early releases left it out in buckets
		if last, err = checkStore(ctx, p.storage, &b.Manifest); err != nil {
			return "", err
		}
	}
	own, err := p.timeAt(ctx, b.Position)
	if err != nil {
		return "", err
	}
	if !own.Equal(last) {
		return fmt.Sprintf("its event at position %d differs from this cluster's", b.Position), nil
	}
	switch {
	case m.CopiedAt.Equal(b.CopiedAt), last.After(later(m.CopiedAt, b.CopiedAt)):
		return "", nil
	case m.CopiedAt.After(b.CopiedAt):
		return fmt.Sprintf("node %s has run on a copied data directory since %s, and the original may need it", m.Node, m.CopiedAt.UTC().Format(time.RFC3339)), nil
	}
	return fmt.Sprintf("it came from a copy of the data directory of node %s", b.Node), nil
}

func (p *prover) timeAt(ctx context.Context, position firn.Position) (at time.Time, err error) {
	const cacheBytes = 16 << 20
	if position == 0 {
		return at, nil
	}
	if position == p.newest.Position && !p.newest.Time.IsZero() {
		return p.newest.Time, nil
	}
	if p.store == nil {
		memory := vfs.NewMem()
		if p.fs, err = newStoreFS(ctx, p.storage, p.newest, memory, engine.DataDir(memory, storeDir)); err != nil {
			return at, err
		}
		p.store, err = engine.Open(storeDir, engine.Options{FS: p.fs, ReadOnly: true, CacheBytes: cacheBytes, Logger: slog.New(slog.DiscardHandler)})
	}
	if err == nil {
		at, err = p.store.TimeAt(position)
	}
	if _, readErr := p.fs.result(); readErr != nil { // Pebble would take an unreachable bucket for corruption
		return at, readErr
	}
	return at, err
}

func (p *prover) close() {
	if p.store != nil {
		_ = p.store.Close() // nothing was written
	}
}
