package continuous

import (
	"bytes"
	"context"
	"errors"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/record"
)

// A history in the bucket is this cluster's if all of this is true:
//
//   - Each claim there is in the cluster's record. A copy of a disk lacks the claims made since.
//   - The backup ends within the term of the newest of these claims. A copy that was made during
//     that term has a shorter one, because starting it begins the next.
//   - The newest objects end with events that the store has, to the microsecond. A store keeps the
//     time of every position, also after a scavenge.
//   - The newest entry equals that of the Raft log, if the log still has it.
//
// A bucket from before cluster version 5 has no claims, and is judged by the last two.

// tail is the end of a history's backups.
type tail struct {
	log   []logObject // the newest ones
	bases []Base
}

const tailObjectsMax = 1024

// readTail lists the log from an index on; from an earlier one if there is nothing.
func (s *Store) readTail(ctx context.Context, from uint64) (t tail, err error) {
	if t.bases, err = s.Bases(ctx); err != nil {
		return t, err
	}
	starts := []uint64{0, max(from, 1) - 1}
	for _, b := range t.bases {
		if from == 0 || b.Index < from {
			starts = append(starts, b.Index)
		}
	}
	slices.Sort(starts)
	for _, start := range slices.Backward(slices.Compact(starts)) {
		for o, err := range s.logAfter(ctx, start) {
			if err != nil {
				return t, err
			}
			t.log = append(t.log[max(0, len(t.log)+1-tailObjectsMax):], o)
		}
		if len(t.log) > 0 {
			break
		}
	}
	return t, nil
}

// end returns the index after which the log continues; 0 if there is no backup.
func (t *tail) end() uint64 {
	if n := len(t.log); n > 0 {
		return t.log[n-1].last
	}
	if n := len(t.bases); n > 0 {
		return t.bases[n-1].Index
	}
	return 0
}

// lastUploaded returns the last index that a leader has uploaded.
func (t *tail) lastUploaded() (last uint64) {
	for _, o := range t.log {
		last = max(last, o.last)
	}
	for _, b := range t.bases {
		if !b.Single {
			last = max(last, b.Index)
		}
	}
	return last
}

// position returns the last position that the log is known to have.
func (t *tail) position() (last firn.Position) {
	for _, o := range t.log {
		last = max(last, o.position)
	}
	return last
}

// prover compares a history's backups with this node's store. What it is asked about must have been
// listed before a ReadIndex, because a later leader may have uploaded it.
type prover struct {
	*env
	store *Store // is not fenced

	compared string // the last object whose newest entry was equal
	corrupt  error  // why an object of the log could not be compared
}

// ownsTail reports whether the backups are proved to be this cluster's. w was listed after t.
func (p *prover) ownsTail(ctx context.Context, t *tail, w writers, r *bucketRecord) (bool, error) {
	isProved := t.end() == 0
	for _, c := range slices.Backward(r.Claims) {
		if !w.has(claimMarker, c.ID) {
			continue
		}
		if c.End > 0 && t.lastUploaded() > c.End {
			return false, nil
		}
		isProved = true
		break
	}
	for i := range t.log {
		if own, err := p.matchesName(&t.log[i]); !own {
			return false, err
		}
		isProved = isProved || t.log[i].marked
	}
	for _, b := range slices.Backward(t.bases) {
		own, err := p.matchesBase(ctx, b)
		if isFault(err) {
			continue
		}
		if !own {
			return false, err
		}
		isProved = true
		break
	}
	if !isProved || len(t.log) == 0 {
		return isProved, nil
	}
	differs, err := p.differsFromRaftLog(ctx, &t.log[len(t.log)-1])
	return !differs && err == nil, err
}

// hasPassed reports whether the store has applied an index, and has the event that was the last there.
func (p *prover) hasPassed(index uint64, last Point) (bool, error) {
	now := p.Engine.Mark()
	if index > now.Index || last.Position > now.Position {
		return false, nil
	}
	if last.Position == 0 || last.Time.IsZero() {
		return true, nil
	}
	own, err := p.Engine.TimeAt(last.Position)
	return err == nil && own.Equal(last.Time), err
}

func (p *prover) matchesName(o *logObject) (bool, error) {
	return p.hasPassed(o.last, Point{o.position, record.Time(o.micros)})
}

func (p *prover) matchesBase(ctx context.Context, b Base) (bool, error) {
	if b.Index > p.Engine.Mark().Index {
		return false, nil
	}
	last, err := p.store.pointOf(ctx, b)
	if err != nil {
		return false, err
	}
	return p.hasPassed(b.Index, last)
}

// differsFromRaftLog can only refute: false also means that there was nothing to compare.
func (p *prover) differsFromRaftLog(ctx context.Context, o *logObject) (bool, error) {
	if o.name() == p.compared || o.frozen {
		return false, nil
	}
	own, _, err := p.replica.Command(o.last)
	if errors.Is(err, firn.ErrNotFound) {
		return false, nil
	} else if err != nil {
		return false, err
	}
	entries, _, err := p.store.getLog(ctx, o)
	if isFault(err) {
		p.corrupt = err
		return false, nil
	} else if err != nil {
		return false, err
	}
	if theirs := entries[len(entries)-1]; theirs.Term != own.Term || !bytes.Equal(theirs.Data, own.Data) {
		return true, nil
	}
	p.compared = o.name()
	return false, nil
}
