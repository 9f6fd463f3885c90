package deploy

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"
	"runtime"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/deploy/dependents"
	"github.com/firndb/firn/internal/deploy/dryrun"
)

// Options say how effects are computed.
type Options struct {
	Sample    bool // read only some events of a large category
	Examples  int  // the most for one finding; with none, no finding has a stored value
	NodesDown []string
	Workers   int  // 0: enough for all cores
	OneNode   bool // see [dryrun.Options]

	ClockAhead time.Duration // what a test clock has skipped

	// Excerpt says that the files are only some of those that the store is deployed from.
	Excerpt bool

	// Working is [dryrun.Change.Working].
	Working func(subject string) (progress func(done, total uint64))

	// Check is [dryrun.Change.Check]. Notes then show stored values, even without examples.
	Check bool

	Failures, Upcasts int // the most that the report of a check lists; see [dryrun.Change]
}

// readersPerCore keeps the cores busy while reads of single streams are on their way.
const readersPerCore = 4

// failuresCompared is how many failures after an erasure are told apart from those that were there before.
const failuresCompared = 1000

// Trial is the store before some definitions change.
type Trial struct {
	state   *state
	parsers Parsers
}

// NewTrial reads the definitions that are in force.
func NewTrial(ctx context.Context, store Store, parsers Parsers) (Trial, error) {
	s, err := readState(ctx, store, Kind.isDefinition)
	return Trial{s, parsers}, err
}

// Effects returns what new texts do to the answers that the store gave. It may have them already.
func (t Trial) Effects(ctx context.Context, store Store, next []firn.Definition, o Options) (*dryrun.Effects, error) {
	change := t.change(store, next, &o)
	effects, err := dryrun.Compare(ctx, store, change, t.options(&o))
	for i := 0; err == nil && i < len(effects.Schemas); i++ {
		err = addRefusedSchedules(ctx, store, effects, &effects.Schemas[i], &o)
	}
	if err != nil {
		return effects, err
	}
	return effects, t.addRollbacks(ctx, store, effects, change, &o)
}

func (t Trial) change(store Store, next []firn.Definition, o *Options) *dryrun.Change {
	return &dryrun.Change{
		InForce: t.state.definitions(Kind.isDefinition), Next: next, Succession: t.state.succession,
		All: !o.Sample, Check: o.Check, Upcasts: o.Upcasts, Needed: neededSnapshots(store), Load: store.Load, Working: o.Working,
	}
}

func (t Trial) options(o *Options) dryrun.Options {
	return dryrun.Options{
		Now: time.Now().Add(o.ClockAhead), Head: t.state.head, OneNode: o.OneNode, Workers: cmp.Or(o.Workers, readersPerCore*runtime.GOMAXPROCS(0)),
		Failures: cmp.Or(o.Failures, failuresCompared), Samples: o.Examples, NoValues: o.Examples == 0 && !o.Check, MayRead: t.state.mayRead, ParseView: t.parsers.View,
	}
}

func neededSnapshots(store Store) func(context.Context) iter.Seq2[firn.Snapshot, error] {
	return func(ctx context.Context) iter.Seq2[firn.Snapshot, error] {
		return func(yield func(firn.Snapshot, error) bool) {
			if RequireSomeRead(ctx, store, "") != nil {
				return // the findings say so
			}
			for s, err := range store.Snapshots(ctx, "") {
				if (s.Needed || err != nil) && !yield(firn.Snapshot{Stream: s.Stream, Fold: s.Fold, Version: s.Version}, err) {
					return
				}
			}
		}
	}
}

func addRefusedSchedules(ctx context.Context, store Store, effects *dryrun.Effects, schema *dryrun.Schema, o *Options) error {
	f := dryrun.Finding{Kind: dryrun.Schedules, Subject: "schema " + schema.Name}
	refused, err := dependents.Refused(ctx, store, schema, !o.Sample)
	switch {
	case errors.Is(err, firn.ErrForbidden):
		f.Kind, f.Harmful, f.Text = dryrun.Unchecked, true, "pending schedules may fail, and this user may not see them"
	case err != nil:
		return err
	case refused.Count+refused.Unchecked == 0:
		return nil
	default:
		f.Harmful, f.Failed, f.Sampled, f.Examples = refused.Count > 0, refused.Count, refused.Unchecked > 0, refused.Keys[:min(len(refused.Keys), o.Examples)]
		f.Text = fmt.Sprintf("it would refuse %s when due", dryrun.Count(f.Failed, "pending schedule"))
	}
	effects.Findings, effects.Sampled = append(effects.Findings, f), effects.Sampled || f.Sampled
	return nil
}
