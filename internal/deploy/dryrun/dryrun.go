// Package dryrun tries definitions on the stored history, also as erasures would leave it, and
// changes nothing. [Compare] says what a change of any number of them does to the answers, and
// [Check] where one fails. It reads through the caller's own store, so it sees only
// what the caller may see.
package dryrun

import (
	"context"
	"iter"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/snapshot"
)

// Events is the history, or a sample of it. Its methods are called concurrently.
type Events interface {
	Read(ctx context.Context, q firn.Query) iter.Seq2[firn.Event, error]
	Streams(ctx context.Context, q firn.StreamQuery) iter.Seq2[firn.StreamInfo, error]
}

// Options configure a dry run.
type Options struct {
	Head     firn.Position // later events are left out, so that all reads see the same history
	OneNode  bool          // the store is one node that has reached Head: reads need not ask the leader
	Workers  int           // at least 1
	Failures int           // how many are listed, at least 1; all are counted
	Samples  int           // the most examples of a finding
	Now      time.Time     // from which the retention of a view's history counts
	NoValues bool          // notes must not show what is stored

	// RowsBytesMax is about how much memory the rows of a view with a key may take; 0: a default.
	RowsBytesMax int

	// MayRead reports whether the caller may read every stream with a prefix; nil: it may.
	MayRead func(prefix string) bool

	// Progress is called by one goroutine at a time, if it is not nil.
	Progress func(done, total uint64)

	// Definitions returns those in force; nil: there are none. Rules for personal fields are tried
	// against them. ParseView reads the views among them, which only the server's code can do.
	Definitions func(firn.DefinitionClass) ([]firn.Definition, error)
	ParseView   ViewParser

	sampleLasts time.Duration // 0: the constant of that name

	// These are for the events of tests; see [ExampleNotes].
	place  func(firn.Position) string
	locate Locator
}

func (o *Options) mayRead(prefix string) bool { return o.MayRead == nil || o.MayRead(prefix) }

// ViewParser reads the definition of a view, which may name one of the folds.
type ViewParser func(view *firn.Definition, folds map[string]*snapshot.Declared) (*Follower, error)

func (o *Options) definitions(class firn.DefinitionClass) ([]firn.Definition, error) {
	if o.Definitions == nil {
		return nil, nil
	}
	return o.Definitions(class)
}

// query limits a read to the history that the dry run is about.
func (o *Options) query(q firn.Query) firn.Query {
	q.Bound, q.Consistency = firn.PositionPoint(o.Head), firn.Consistency{Local: o.OneNode}
	return q
}
