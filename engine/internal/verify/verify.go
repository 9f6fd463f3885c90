package verify

import (
	"bytes"
	"context"
	"errors"
	"fmt"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/archive"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/engine/internal/tagindex"
)

// Report is the result of Verify.
type Report struct {
	Events, Streams, Layers uint64 // numbers of those that were checked, including system streams and the open layer
	Index, Chain            uint64 // the last applied entry, and the hash chain after it
	Faults                  []Fault
	More                    bool // Verify stopped after faultsMax faults; there may be more
}

// Fault is a violated invariant.
type Fault struct {
	Invariant int           // number in the documentation of package engine
	Key       []byte        // the key with the fault
	Stream    string        // "" if the fault does not concern a single stream
	Position  firn.Position // 0 if the fault does not concern a single position
	Text      string        // what was found, and what was expected
}

func (f Fault) String() string {
	s := fmt.Sprintf("invariant %d: %s (key %q", f.Invariant, f.Text, f.Key)
	if f.Stream != "" {
		s += fmt.Sprintf(", stream %q", f.Stream)
	}
	if f.Position > 0 {
		s += fmt.Sprintf(", position %d", f.Position)
	}
	return s + ")"
}

// faultsMax is the maximum number of faults in a report.
const faultsMax = 100

// Add adds a fault, and sets More if the report is full.
func (r *Report) Add(f Fault) {
	r.Faults = append(r.Faults, f)
	r.More = len(r.Faults) >= faultsMax
}

// verifier checks the invariants of one state of the store.
type verifier struct {
	interrupted func(context.Context) error
	db          pebbledb.Reader
	store       *archive.Store // db, for the readers of outlines
	dropped     uint32         // the number of oldest layers that have only an outline
	crashed     bool           // events after the head are not a fault
	state       *lookup.State  // built from the snapshot, not from the engine's memory
	within      *keys.Layer    // the layer whose records are being read; nil: none
	report      Report
	counted     keys.Totals // what was found, for comparison with m|applied
	resized     uint64      // the value of m|resized
	tagIndex    *tagindex.Checker
	lastTime    int64
	progress    func(done, total uint64)
	stated      [][]byte // the l values, for comparison with their layers

	course      Course
	stopped     func() error // once it returns an error, reads may fail although the store is intact
	step        string
	skip        uint64 // the items of the step that an earlier check has done
	skippedSome bool   // so sums over the whole store cannot be compared
}

var errEnoughFaults = errors.New("enough faults")

// Store checks the invariants of a snapshot of a store. It stops when interrupted
// returns an error. progress may be nil. crashed says that the store may be as a crash has
// left it, with events after the head.
func Store(ctx context.Context, db pebbledb.Reader, crashed bool, interrupted func(context.Context) error, progress func(done, total uint64)) (Report, error) {
	v := &verifier{interrupted: interrupted, db: db, crashed: crashed, progress: progress}
	return v.run(ctx)
}

func (v *verifier) run(ctx context.Context) (Report, error) {
	v.stopped = ctx.Err
	err := v.meta()
	if err == nil {
		err = v.runSteps(ctx)
	}
	if err == nil {
		err = v.totals()
	}
	if errors.Is(err, errEnoughFaults) {
		err = nil
	}
	return v.report, err
}

// fault adds a violated invariant to the report.
func (v *verifier) fault(invariant int, key []byte, stream string, p firn.Position, text string, args ...any) error {
	if err := v.stopped(); err != nil {
		return err
	}
	if v.report.Add(Fault{invariant, bytes.Clone(key), stream, p, fmt.Sprintf(text, args...)}); v.report.More {
		return errEnoughFaults
	}
	return nil
}

// reportProgress reports the number of events read. It also does so if the number has not
// changed, to show that the work continues.
func (v *verifier) reportProgress() {
	if v.progress != nil {
		v.progress(v.report.Events, uint64(v.state.Progress.Head))
	}
}

// each calls visit with every key and value of a range.
func (v *verifier) each(ctx context.Context, lower, upper []byte, visit func(key, value []byte) error) error {
	it, err := v.db.NewIter(&pebbledb.IterOptions{LowerBound: lower, UpperBound: upper})
	if err != nil {
		return v.unreadable(lower, err)
	}
	defer it.Close()
	n, last := 0, bytes.Clone(lower) // the last key that could be read
	for it.First(); it.Valid(); it.Next() {
		if n++; n%16 == 0 {
			if err := v.interrupted(ctx); err != nil {
				return err
			}
			v.reportProgress()
		}
		value, err := it.ValueAndErr()
		if err != nil {
			return v.unreadable(last, err)
		}
		last = append(last[:0], it.Key()...)
		if err := visit(it.Key(), value); err != nil {
			return err
		}
	}
	if err := it.Error(); err != nil {
		return v.unreadable(last, err)
	}
	return nil
}

// unreadable reports blocks that Pebble itself finds damaged, and returns other
// errors. last is the last key that could be read.
func (v *verifier) unreadable(last []byte, err error) error {
	if !pebbledb.IsCorruption(err) {
		return err
	}
	text, stream, first := "Pebble cannot read its files: "+pebbledb.DamageDetails(err), "", firn.Position(0)
	if s := v.within; s != nil {
		first = s.First
		text += fmt.Sprintf("; it concerns layer %d, positions %d to %d", s.Number, s.First, s.Last)
		if _, name, revision, ok := keys.ParseEventKey(last); ok {
			stream = string(name)
			text += fmt.Sprintf(", after %s@%d", name, revision)
		}
	}
	return v.fault(10, last, stream, first, "%s", text)
}
