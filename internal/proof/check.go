package proof

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/scratch"
)

// CheckOptions are the options of [Directory.Check].
type CheckOptions struct {
	Since []KeptCheckpoint // the tree must begin with each

	// Only the positions from First on are compared, and with a Last only those up to it.
	First, Last firn.Position

	Now func() time.Time // the auditor's clock: no event may be destroyed before it expires by that

	SealProgress, Progress func(done, total uint64) // in positions; may be nil
}

// KeptCheckpoint is a checkpoint or an inclusion proof that was kept outside the directory.
type KeptCheckpoint struct {
	File string
	Text []byte
}

// Check seals, if it can, and compares the store with the tree. It then calls report for each finding:
// first the explained ones and then those that fail, each by position. If report fails, the summary is
// still complete. Any other error means that there is no result.
func (d Directory) Check(ctx context.Context, db firn.Store, o CheckOptions, report func(*Finding) error) (Summary, error) {
	c := &checker{source: source{db}, options: o, wasRead: map[string]bool{}, summary: Summary{Counts: map[Verdict]uint64{}}}
	defer c.scratch.Clear()
	if err := c.verifyKept(d); err != nil {
		return Summary{}, err
	}
	if err := c.sealFirst(ctx, d); err != nil {
		return Summary{}, err
	}
	var err error
	if c.reader, err = d.openReader(); err != nil {
		return Summary{}, err
	}
	defer c.reader.Close()
	if err := c.run(ctx); err != nil {
		return Summary{}, err
	}
	return c.summary, c.scratch.Each([]byte{findingsTable}, []byte{findingsTable}, func(_, value []byte) (bool, error) {
		var f Finding
		if err := json.Unmarshal(value, &f); err != nil {
			return false, err
		}
		return true, report(&f)
	})
}

// The tables of a check's temporary map.
const (
	observationsTable = 'o' // by stream, revision, kind and position
	recordsTable      = 'r' // by stream and position
	expectedTable     = 'x' // sealed records outside the compared positions that the store has not shown yet
	erasuresTable     = 'e' // by id
	findingsTable     = 'f' // by failure and position
)

// checker is one check. It works in two passes, because a record comes after the events that it explains.
// The first compares the store with the entries, and notes what differs (check_compare.go). The second goes
// through those notes by stream (check_explain.go). What grows with the store is in a temporary map.
type checker struct {
	source
	fingerprinter
	*reader
	options CheckOptions

	head        firn.Position   // the store is compared as of this
	keptThrough firn.Position   // the last position of the newest kept checkpoint
	wasRead     map[string]bool // see readEarlier
	scratch     scratch.Map
	records     recordBook

	observed        streamFilter // the streams with observations
	hasErasure      bool         // one is to be listed
	unseenPositions uint64       // in the whole tree
	findings        uint64       // so far
	summary         Summary
}

// verifyKept comes before the seal, so that a tree that was replaced gets no further signature.
func (c *checker) verifyKept(d Directory) error {
	if len(c.options.Since) == 0 {
		return nil
	}
	r, err := d.openReader()
	if err != nil {
		return err
	}
	defer r.Close()
	for _, kept := range c.options.Since {
		earlier, err := parseCheckpoint(checkpointIn(kept.Text), r.key)
		if err != nil {
			return fmt.Errorf("%s: %w", kept.File, err)
		}
		if ok, err := r.tree.extends(earlier.Tree); err != nil {
			return err
		} else if !ok {
			return firn.Errorf(firn.ErrDamaged, "the %d entries in %s do not begin with the %d of %s: the directory was sealed again, or is an older copy", r.tree.size, d.Path, earlier.Tree.N, kept.File)
		}
		through, err := r.tree.through(earlier.Tree.N)
		if err != nil {
			return err
		}
		c.keptThrough = max(c.keptThrough, through)
	}
	return nil
}

// sealFirst returns no error if only sealing is impossible: another command has the lock, the
// directory cannot be written, or the store does not continue it.
func (c *checker) sealFirst(ctx context.Context, d Directory) error {
	w, err := d.openWriter()
	if err != nil {
		c.summary.NotSealed = err
		if errors.Is(err, firn.ErrDamaged) {
			return err
		}
		return nil
	}
	defer w.Close()
	_, err = w.seal(ctx, c.source, SealOptions{Progress: c.options.SealProgress})
	if errors.Is(err, firn.ErrOtherHistory) {
		c.summary.NotSealed, err = err, nil
	}
	return err
}

func (c *checker) run(ctx context.Context) error {
	head, history, err := c.resolve(ctx, firn.EndPoint())
	if err != nil {
		return err
	}
	c.head, c.records.scratch = head, &c.scratch
	c.summary.Checkpoint, c.summary.Unsealed = c.checkpoint, uint64(max(head, c.through)-c.through)
	c.summary.First, c.summary.Last = max(c.options.First, 1), c.through
	if c.options.Last > 0 {
		c.summary.Last = min(c.options.Last, c.through)
	}
	if c.summary.First > c.summary.Last && (head > 0 || c.through > 0) {
		none := firn.Errorf(firn.ErrNotFound, "nothing was checked: no position from %d on is sealed in %s, which ends at position %d", c.summary.First, c.tree.dir.Path, c.through)
		return errors.Join(none, c.summary.NotSealed)
	}
	if err := c.compare(ctx); err != nil {
		return err
	}
	if err := c.explain(ctx); err != nil {
		return err
	}
	return c.requireHistory(ctx, history)
}

// add keeps a finding for the report.
func (c *checker) add(f *Finding) error {
	key := []byte{findingsTable, 0}
	if f.Verdict.Fails() {
		key[1] = 1
	}
	at := f.Record
	if at == 0 {
		at = f.FirstPosition
	}
	c.findings++
	c.summary.Explained = c.summary.Explained || !f.Verdict.Fails() && f.Verdict != Note
	key = binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(key, uint64(at)), c.findings)
	return setJSON(&c.scratch, key, f)
}
