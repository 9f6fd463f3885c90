package aggregate

import "github.com/firndb/firn"

// Options configure a [Repository]. Zero means the default.
type Options struct {
	Tries         int // how often to decide if others append in between; default 8
	SnapshotEvery int // events after the newest snapshot before another is saved; default 100, negative: no snapshots

	// Idempotent recognises a command by its id alone: if its events are in the stream,
	// Decide returns the first result, whatever the decision would say today. That result
	// has no Schedules. It costs a look-up for each command, and drafts must have no ids
	// of their own.
	Idempotent bool

	// OnSnapshot is called after each attempt to save a snapshot, with its result.
	OnSnapshot func(stream string, revision firn.Revision, err error)
}

const (
	triesDefault = 8
	everyDefault = 100
)

// Repository loads and saves the aggregates of one type. It is safe for
// concurrent use.
type Repository[S any] struct {
	store     firn.Store
	snapshots firn.Snapshots // nil: do not use snapshots
	kind      Type[S]
	options   Options
	input     input
	conflicts firn.Match // nil: every event conflicts
}

// New returns a repository for a type. It panics if the type is invalid,
// because that is a mistake in the program.
func New[S any](store firn.Store, kind Type[S], o Options) *Repository[S] {
	if err := kind.check(); err != nil {
		panic("aggregate: " + err.Error())
	}
	if o.Tries <= 0 {
		o.Tries = triesDefault
	}
	if o.SnapshotEvery == 0 {
		o.SnapshotEvery = everyDefault
	}
	r := &Repository[S]{store: store, kind: kind, options: o}
	if snapshots, ok := store.(firn.Snapshots); ok && kind.Version != "" && o.SnapshotEvery > 0 {
		r.snapshots = snapshots
	}
	return r
}

// WithInput returns the repository for deciding one command with this input, such as the body of a
// request. Its Decide works as with Options.Idempotent, and fails with ErrIDReused if the command's
// id was used with other input. Inputs are compared as JSON values, so only exported fields count.
//
// The name of the input's type counts too, with its package, so a Deposit is no retry of a Withdraw. To
// keep the name when the type moves, or to share it with another language, give the type the method
//
//	func (Deposit) InputName() string { return "Deposit" }
func (r *Repository[S]) WithInput(input any) *Repository[S] {
	with := *r
	with.input = inputOf(input)
	return &with
}
