//go:build integration

package promises

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server"
)

// listing is what a store answers, as text: by a node of a release over the
// network, and by these sources when they open what that node has stored. It names
// each field, so that new ones change nothing.
func listing(t *testing.T, db server.Store, scheduler firn.Scheduler) string {
	t.Helper()
	l := &lister{db: db, ctx: t.Context(), t: t}
	l.events()
	l.streams()
	l.definitions()
	l.groups()
	l.snapshot("order-0")
	l.schedules(scheduler)
	return l.text.String()
}

type lister struct {
	db   server.Store
	ctx  context.Context
	t    *testing.T
	text strings.Builder
}

func (l *lister) line(format string, args ...any) { fmt.Fprintf(&l.text, format+"\n", args...) }

func (l *lister) must(err error) {
	l.t.Helper()
	if err != nil {
		l.t.Fatal(err)
	}
}

// events lists everything as it is stored, then what upcasters make of it.
func (l *lister) events() {
	l.t.Helper()
	for e, err := range l.db.Read(l.ctx, firn.Query{All: true, System: true, Raw: true}) {
		l.must(err)
		if e.Stream == firn.ErasuresStream { // a restore appends to it; listingVersion4 has what it records
			continue
		}
		l.line("%d %s@%d %s %s/%d, %d of %d, %s, occurred %s, actor %q, correlation %q, causation %q, %s %s, metadata %s", e.Position, e.Stream, e.Revision, e.ID, e.Type, e.Schema,
			e.Index, e.Count, at(e.Time), at(e.Occurred), e.Actor, e.CorrelationID, e.CausationID, e.ContentType, e.Data, e.Metadata)
		if len(e.Tags) > 0 {
			l.line("  tags %q", e.Tags)
		}
	}
	for e, err := range l.db.Read(l.ctx, firn.Query{All: true}) {
		l.must(err)
		l.line("upcast %d %s/%d %s, fault: %t", e.Position, e.Type, e.Schema, e.Data, e.Fault != nil)
	}
}

// streams lists each stream, and its states in the past.
func (l *lister) streams() {
	l.t.Helper()
	for s, err := range l.db.Streams(l.ctx, firn.StreamQuery{System: true, Bytes: true}) {
		l.must(err)
		if s.Name == firn.ErasuresStream {
			continue
		}
		l.line("stream %s %v, last %d, first %d, %d events, %d bytes, %s to %s, at most %d and %v, metadata %s",
			s.Name, s.State, s.Revision, s.FirstRevision, s.Events, s.Bytes, at(s.FirstTime), at(s.LastTime), s.MaxCount, s.MaxAge, s.Metadata)
		if firn.IsSystem(s.Name) {
			continue
		}
		for _, past := range []firn.Point{firn.RevisionPoint(1), firn.EndPoint()} {
			is, err := l.db.State(l.ctx, firn.StateQuery{Stream: s.Name, At: past})
			var refused *firn.Error
			if errors.As(err, &refused) {
				l.line("  state at %v: %v", past, refused.Kind)
				continue
			}
			l.must(err)
			l.line("  state at %v by %s: %s, of revision %d, begun %d, partial: %t", past, is.Fold, is.State, is.Revision, is.Begun, is.Partial)
		}
	}
}

func (l *lister) definitions() {
	l.t.Helper()
	for _, class := range []firn.DefinitionClass{firn.FoldDefinition, firn.UpcasterDefinition, firn.SchemaDefinition, firn.UserDefinition} {
		all, err := l.db.Definitions(l.ctx, class, firn.Point{})
		l.must(err)
		for _, d := range all {
			versions, err := l.db.DefinitionVersions(l.ctx, class, d.Name)
			l.must(err)
			for _, v := range versions {
				l.line("%v %s %d @%d %s by %q: %q", class, v.Name, v.Version, v.Position, at(v.Time), v.Actor, v.Source)
			}
		}
	}
}

func (l *lister) groups() {
	l.t.Helper()
	all, err := l.db.Groups(l.ctx)
	l.must(err)
	for _, g := range all {
		l.line("group %s of stream %q, category %q, all: %t, types %q, from %v, unordered: %t, on park %d, %d attempts, lease %v, in flight %d, retry %v to %v",
			g.Name, g.Stream, g.Category, g.All, g.Types, g.From, g.Unordered, g.OnPark, g.MaxAttempts, g.Lease, g.InFlight, g.RetryMin, g.RetryMax)
		info, err := l.db.GroupInfo(l.ctx, g.Name)
		l.must(err)
		l.line("  passed %d, retrying %d, parked %d, waiting streams %d", info.Passed, info.Retrying, info.Parked, info.Waiting)
		for p, err := range l.db.Parked(l.ctx, g.Name) {
			l.must(err)
			l.line("  parked %s@%d @%d %s %s after %d attempts, %s: %s, %d behind", p.Stream, p.Revision, p.Position, p.ID, p.Type, p.Attempts, at(p.Time), p.Reason, p.Behind)
		}
	}
}

func (l *lister) schedules(scheduler firn.Scheduler) {
	l.t.Helper()
	for state := firn.SchedulePending; state <= firn.ScheduleFailed; state++ {
		for listed, err := range scheduler.Schedules(l.ctx, firn.ScheduleQuery{State: state}) {
			l.must(err)
			s, err := scheduler.Schedule(l.ctx, listed.Key)
			l.must(err)
			l.line("schedule %s %s %v, due %s, @%d by %q, %d events for %q, %d writes, reason %v", s.Key, s.ID, s.State, at(s.Due), s.Position, s.Actor, s.Events, s.Streams, len(s.Writes), s.Reason)
		}
	}
}

// What the stores of releases have in common, beside their listings.
const adminToken = "firn_of-the-user-admin-in-testdata-released"

// unfit is an event that the schema of invoices refuses.
var unfit = firn.Draft{Type: "Billed", Schema: 1, Data: []byte(`{"total": "much"}`)}

// keptFold is a fold that only the client knows, whose snapshots the store keeps.
const keptFold = "kept"

var keptVersion = firn.FoldVersion{1, 2, 3}

func (l *lister) snapshot(stream string) {
	l.t.Helper()
	loaded, err := l.db.Load(l.ctx, firn.LoadQuery{Stream: stream, Fold: keptFold, Version: keptVersion})
	l.must(err)
	if loaded.Snapshot == nil {
		l.t.Fatal("there is no snapshot")
	}
	tail := 0
	for _, err := range loaded.Events {
		l.must(err)
		tail++
	}
	l.line("snapshot of revision %d: %s, and %d events", loaded.Snapshot.Revision, loaded.Snapshot.State, tail)
}

func at(moment time.Time) string {
	if moment.IsZero() {
		return "never"
	}
	return moment.UTC().Format("2006-01-02T15:04:05.000000Z")
}
