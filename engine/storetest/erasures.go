package storetest

import (
	"context"
	"fmt"
	"iter"
	"slices"

	"github.com/firndb/firn"
)

// PersonalFields is an upcaster that declares personal fields in the events of [Random]. An event
// may have two subjects: a stored tag idle:N, and the derived tag person:N.
const PersonalFields = `
upcaster: personal
tags: [{type: Placed, key: person, value: /n}]
personal:
  - {type: Placed, subject: idle, metadata: {/by: "nobody in particular"}, tags: [busy]}
  - {type: Paid, subject: idle, data: all, tags: [busy, idle]}
  - {type: Placed, subject: person, replace: {/n: null}}
`

// Erasures adds erasures to the operations. The store must be a [firn.Eraser] that has defined
// [PersonalFields], and gives all steps of one erasure the same time. rules are the same for the model.
//
// The definitions and the steps are system events that differ from the model's, so reads of several
// streams leave out system events. No subscriptions run beside the operations.
func Erasures(rules map[string]firn.PersonalFields) Option {
	return func(o *options) { o.model.Personal = rules }
}

// beginErasing gives the model as many system events as the store has for its definitions.
func (c *comparison) beginErasing(ctx context.Context) error {
	head, _, err := c.store.Head(ctx, firn.Consistency{})
	for c.erasing = true; err == nil && c.head(ctx) < head; {
		w := firn.ScheduleIn("filler", day, remind("filler"))
		if c.head(ctx) == head-1 {
			w = firn.CancelSchedule("filler")
		}
		_, err = c.model.Append(ctx, w)
	}
	c.store.Store, c.model.Store = withoutSystem{c.store.Store}, withoutSystem{c.model.Store}
	return err
}

// withoutSystem ignores that a query asks for system events, except within a category.
type withoutSystem struct{ firn.Store }

func (s withoutSystem) Read(ctx context.Context, q firn.Query) iter.Seq2[firn.Event, error] {
	q.System = q.System && q.Category != ""
	return s.Store.Read(ctx, q)
}

func (s withoutSystem) Subscribe(ctx context.Context, q firn.Query) iter.Seq2[firn.Message, error] {
	q.System = q.System && q.Category != ""
	return s.Store.Subscribe(ctx, q)
}

func (s withoutSystem) Streams(ctx context.Context, q firn.StreamQuery) iter.Seq2[firn.StreamInfo, error] {
	q.System = q.System && q.Category != ""
	return s.Store.Streams(ctx, q)
}

func (g *generator) erase() operation {
	r := firn.EraseRequest{ID: firn.DeriveID(firn.ID{2}, g.IntN(200)), DryRun: g.chance(6), Force: g.chance(2), AcceptFindings: g.chance(2)}
	switch n := g.Uint64N(g.count + 1); g.IntN(10) {
	case 0:
		r.Stream = g.stream()
		if i := slices.Index(g.names, r.Stream); i >= 0 && !r.DryRun {
			g.gone = append(g.gone, r.Stream)
			g.names[i] = fmt.Sprint(firn.Category(r.Stream), "-", 10+len(g.gone))
		}
	case 1, 2, 3:
		r.Subject = fmt.Sprint("person:", n/3*3)
	default:
		r.Subject = fmt.Sprint("idle:", n/4)
	}
	if r.Subject != "" && g.chance(4) {
		r.Prefix = firn.Category(g.stream())
	}
	return operation{fmt.Sprintf("erase %+v", r), func(ctx context.Context, s *side) answer {
		e, err := s.Store.(withoutSystem).Store.(firn.Eraser).Erase(ctx, r)
		head := s.note(ctx)
		if err != nil {
			return append(append(s.failure(err), erasureLine(&e)), head...)
		}
		return append(answer{erasureLine(&e)}, head...)
	}}
}

func erasureLine(e *firn.Erasure) string {
	return fmt.Sprintf("%s through %d, repeated %t, finished %t: %d events %v, %d schedules, unruled %v, force %v, prefix %q, %d streams %q, %d shared, checked %t: %q",
		e.ID, e.Through, e.Repeated, !e.Finished.IsZero(), e.Events, e.Types, e.Schedules, e.Unruled, e.NeedsForce,
		e.Prefix, e.StreamCount, e.Streams, e.SharedEvents, e.Checked, e.Findings)
}
