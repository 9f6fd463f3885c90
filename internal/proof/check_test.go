//go:build integration

package proof

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/firndb/firn"
)

// changeField gives a field of any type another value.
func changeField(t *testing.T, field reflect.Value) {
	switch v := field.Addr().Interface().(type) {
	case *string:
		*v += "x"
	case *[]byte:
		*v = append(slices.Clone(*v), ' ')
	case *[]string:
		*v = append(slices.Clone(*v), "x")
	case *time.Time:
		*v = v.Add(time.Microsecond)
	case *firn.ID:
		v[15]++
	case *bool:
		*v = !*v
	default:
		if !field.CanUint() {
			t.Fatalf("a field of the type %v; seal it, and change it here", field.Type())
		}
		field.SetUint(field.Uint() + 1)
	}
}

func TestEachChangedFieldIsNamed(t *testing.T) {
	t.Parallel()
	a := newAudit(t)
	a.append(3, 1, "order-1", "gone-1")
	a.append(3, 2, "erased-1")
	a.seal()
	a.erase("customer:2")
	a.change("gone-1", firn.Delete{})
	a.append(1, 1, "last-1")
	a.seal()
	notStored := []string{"StoredType", "TypesBetween", "LostDigits", "Fault"}
	for field := range reflect.TypeFor[firn.Event]().Fields() {
		if slices.Contains(notStored, field.Name) {
			continue
		}
		for stream, revision := range map[string]firn.Revision{"order-1": 1, "gone-1": 1, "erased-1": 1, "last-1": 0, firn.DefinitionsStream: 0} {
			if stream == "gone-1" && field.Name == "Position" {
				continue // it is not shown at its position, which the delete explains
			}
			r := a.check(changing(a.db, stream, revision, func(e *firn.Event) { changeField(t, reflect.ValueOf(e).Elem().FieldByIndex(field.Index)) }))
			named := func(f Finding) bool {
				isRenamed := f.Verdict == Inserted && (field.Name == "Stream" || field.Name == "Revision")
				return isRenamed || f.Verdict.Fails() && f.Stream == stream && f.FirstRevision == revision
			}
			if !slices.ContainsFunc(r.findings, named) || r.Failures() > 3 {
				t.Errorf("another %s in %s: %+v", field.Name, stream, r.findings)
			}
		}
	}
	a.wantRows(a.check(a.db), "erased erased-1 0..2", "removed gone-1 0..2")
}

func TestDroppedInsertedAndMovedEventsAreNamed(t *testing.T) {
	t.Parallel()
	a := newAudit(t)
	a.append(3, 1, "a-1", "b-1")
	a.seal()
	a.wantFailures(a.check(dropping(a.db, "a-1", 0)), "missing a-1 0..0")
	a.wantFailures(a.check(dropping(a.db, "b-1", 2)), "missing b-1 2..2")
	a.wantFailures(a.check(forging(a.db, "a-1", 1, func(e firn.Event) []firn.Event { return []firn.Event{e, e} })), "inserted a-1 1..1")

	log := a.read(firn.EndPoint())
	swap := forged{a.db, func(e firn.Event) ([]firn.Event, error) {
		if other, ok := map[firn.Position]int{4: 4, 5: 3}[e.Position]; ok {
			position := e.Position
			e = log[other]
			e.Position = position
		}
		return []firn.Event{e}, nil
	}}
	a.wantFailures(a.check(swap), "changed a-1 1..1", "changed b-1 1..1")

	// An insertion moves all later events, and only the edited one has other content.
	shift := forged{changing(a.db, "a-1", 2, forgeCents), func(e firn.Event) ([]firn.Event, error) {
		if e.Position < 5 {
			return []firn.Event{e}, nil
		}
		extra := e
		extra.Stream, extra.Revision = "c-1", 0
		e.Position++
		if extra.Position == 5 {
			return []firn.Event{extra, e}, nil
		}
		return []firn.Event{e}, nil
	}}
	r := a.check(shift)
	for _, f := range r.findings {
		if isEdited := f.Stream == "a-1" && f.FirstRevision == 2; strings.Contains(f.Detail, "content differs") != isEdited {
			t.Errorf("%+v", f)
		}
	}
	if !slices.Contains(r.rows(true), "inserted c-1 0..0") || r.Counts[Inserted] != 1 {
		t.Errorf("the inserted event is not named alone: %v", r.rows(true))
	}
}

func TestRecordsExplainOnlyWhatTheyCover(t *testing.T) {
	t.Parallel()
	a := newAudit(t)
	a.append(4, 1, "cut-1", "again-1", "count-1", "shared-1", "lifted-1", "old-1", "other-1")
	a.seal()
	a.change("cut-1", firn.Truncate{Before: 2})
	a.change("again-1", firn.Delete{})
	a.append(1, 1, "again-1")
	a.change("count-1", firn.Limits{MaxCount: 2})
	a.change(firn.CategoriesStream, firn.Limits{Category: "shared", MaxCount: 3})
	a.change("lifted-1", firn.Limits{MaxCount: 1})
	a.change("lifted-1", firn.Limits{})
	a.change("old-1", firn.Limits{MaxAge: 24 * time.Hour})
	explained := []string{"removed cut-1 0..1", "removed again-1 0..3", "removed count-1 0..1", "removed shared 0..0"}
	for range 2 {
		a.wantRows(a.check(a.db), explained...)
		for stream, revision := range map[string]firn.Revision{"cut-1": 2, "again-1": 4, "count-1": 2, "shared-1": 1, "lifted-1": 0, "old-1": 0, "other-1": 0} {
			a.wantFailures(a.check(dropping(a.db, stream, revision)), fmt.Sprintf("missing %s %d..%[2]d", stream, revision))
		}
		a.scavenge()
	}

	wider := changing(dropping(a.db, "cut-1", 2), "$$cut-1", 0, func(e *firn.Event) { e.Data = []byte(`{"before":3}`) })
	a.wantFailures(a.check(wider), "missing cut-1 0..0", "missing cut-1 1..1", "missing cut-1 2..2", "changed $$cut-1 0..0")

	// What a limit had hidden at a scavenge stays removed when the limit is lifted.
	a.change("count-1", firn.Limits{})
	a.append(2, 1, "count-1")
	a.wantRows(a.check(a.db), explained...)
	a.wantFailures(a.check(dropping(a.db, "count-1", 2)), "missing count-1 2..2")
}

func TestEventsDoNotExpireByAForgedClock(t *testing.T) {
	t.Parallel()
	a := newAudit(t)
	a.append(1, 1, "order-1")
	a.change("order-1", firn.Limits{MaxAge: 24 * time.Hour})
	a.seal()
	a.append(1, 1, "clock-1")
	ahead := changing(dropping(a.db, "order-1", 0), "clock-1", 0, func(e *firn.Event) { e.Time = e.Time.Add(48 * time.Hour) })
	a.wantFailures(a.check(ahead), "missing order-1 0..0")
	a.wantRows(a.check(ahead, CheckOptions{Now: func() time.Time { return time.Now().Add(48 * time.Hour) }}), "removed order-1 0..0")
}

func TestErasuresAreListed(t *testing.T) {
	t.Parallel()
	a := newAudit(t)
	a.append(2, 1, "order-1", "person-1")
	a.append(1, 2, "order-1", "cut-1")
	a.seal()
	a.erase("customer:2")
	a.erase("clerk:1")
	a.change("person-1", firn.Delete{})
	a.ok(a.db.Erase(t.Context(), firn.EraseRequest{Stream: "person-1"}))
	a.change("cut-1", firn.Truncate{Before: 1})
	var got []string
	for _, f := range a.check(a.db).findings[1:] {
		got = append(got, fmt.Sprint(f.Stream, " ", f.Events, ": ", f.Detail))
		if f.Time.IsZero() || f.Unsealed {
			t.Errorf("%+v", f)
		}
	}
	want := []string{
		`cut-1 0: customer:2; in Placed: /name = ""`,
		`order-1 1: customer:2; in Placed: /name = ""; some of these events may be those of another erasure`,
		`cut-1 0: clerk:1; in Placed: /clerk = "?", metadata /ip = null`,
		`order-1 3: clerk:1; in Placed: /clerk = "?", metadata /ip = null; some of these events may be those of another erasure`,
		`person-1 0: clerk:1; in Placed: /clerk = "?", metadata /ip = null`,
		`person-1 0: the stream was deleted`,
		`person-1 2: the whole stream was erased`,
		`cut-1 1: the stream was truncated before revision 1`,
	}
	if !slices.Equal(got, want) {
		t.Errorf("got:\n%s", strings.Join(got, "\n"))
	}
}

func TestErasureCoversNoForgery(t *testing.T) {
	t.Parallel()
	markErased := func(e *firn.Event) { forgeCents(e); e.Erased = true }
	for name, test := range map[string]struct {
		forge func(firn.Store) firn.Store
		want  string
	}{
		"an event outside its revisions": {func(db firn.Store) firn.Store { return changing(db, "order-1", 0, markErased) }, "changed order-1 0..0"},
		"an event of another stream":     {func(db firn.Store) firn.Store { return changing(db, "other-1", 0, markErased) }, "changed other-1 0..0"},
		"an event of another type":       {func(db firn.Store) firn.Store { return changing(db, "order-1", 2, markErased) }, "changed order-1 2..2"},
		"an event that is not marked":    {func(db firn.Store) firn.Store { return changing(db, "order-1", 3, forgeCents) }, "changed order-1 3..3"},
		"the actor of an erased event": {func(db firn.Store) firn.Store {
			return changing(db, "order-1", 1, func(e *firn.Event) { e.Actor = "ada" })
		}, "changed order-1 1..1"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := newAudit(t)
			a.append(1, 1, "other-1")
			a.ok(a.db.Append(t.Context(), firn.To("order-1", firn.Any, placed(1, 1), placed(2, 1), firn.Draft{Type: "Paid", Data: []byte("4200")}, placed(1, 1), placed(2, 1))))
			a.seal()
			a.erase("customer:2")
			a.wantFailures(a.check(test.forge(a.db)), test.want) // which also seals the erasure
		})
	}
}

func TestErasureWithoutItsRulesExplainsNothing(t *testing.T) {
	t.Parallel()
	a := newAudit(t)
	a.append(1, 1, "order-1")
	a.seal()
	a.erase("customer:1")
	silent := changing(a.db, firn.ErasuresStream, 0, func(e *firn.Event) { e.Type = "$other" })
	a.wantFailures(a.check(silent), "changed order-1 0..0")
}

// An operator who holds the directory can add to it, and --since does not notice that.
func TestEntriesThatAnOperatorAddsHideNothing(t *testing.T) {
	t.Parallel()
	a := newAudit(t)
	a.append(1, 1, "order-1")
	a.seal()
	a.erase("customer:1")
	a.seal()
	e := a.read(firn.EndPoint())[1]
	forgeCents(&e)
	f := new(fingerprinter).of(&e)
	store := changing(a.db, "order-1", 0, forgeCents)

	w, err := a.dir.openWriter()
	a.ok(nil, err)
	sealed, _, err := w.committed.eventAt(e.Position)
	a.ok(nil, errors.Join(err, w.replace(&sealed, &f), w.commit()))
	w.Close()
	a.wantFailures(a.check(store), "changed order-1 0..0")

	w, err = a.dir.openWriter()
	a.ok(nil, err)
	w.through = e.Position - 1
	w.appendEvent(&f)
	a.ok(nil, w.commit())
	w.Close()
	if _, err := a.tryCheck(store, CheckOptions{}); !errors.Is(err, firn.ErrDamaged) {
		t.Errorf("a second entry for a position: %v", err)
	}
}

func TestUnseenPositions(t *testing.T) {
	t.Parallel()
	a := newAudit(t)
	a.append(100, 1, "cut-1", "deleted-1", "latest-1")
	a.change("cut-1", firn.Truncate{Before: 90})
	a.change("deleted-1", firn.Delete{})
	a.change("latest-2", firn.Limits{MaxCount: 1})
	a.append(100, 1, "latest-2")
	if sealed := a.seal(); sealed.Unseen != 90 {
		t.Errorf("%d positions are unseen, and only 90 are truncated", sealed.Unseen)
	}
	a.wantRows(a.check(a.db), "unseen  0..0", "removed cut-1 0..0", "removed deleted-1 0..99", "removed latest-2 0..98")
	a.wantFailures(a.check(changing(a.db, "latest-2", 50, forgeCents)), "changed latest-2 50..50")

	slippedIn := forging(a.db, "latest-1", 0, func(e firn.Event) []firn.Event {
		extra := e
		extra.Stream, extra.Position = "new-1", e.Position+1
		return []firn.Event{e, extra}
	})
	if r := a.check(slippedIn); !slices.Contains(r.rows(true), "inserted new-1 0..0") {
		t.Errorf("an event at an unseen position: %v", r.rows(false))
	}

	a.append(2, 1, "secret-1")
	if r := a.check(dropping(a.db, "secret-1", 0)); r.Counts[Missing] != 1 || r.Counts[Unseen] != 90 {
		t.Errorf("a position that the sealer was not shown, after all removals: %v", r.Counts)
	}
}

func TestFailedReadGivesNoVerdict(t *testing.T) {
	t.Parallel()
	a := newAudit(t)
	a.append(50, 1, "old-1", "gone-1")
	a.change("gone-1", firn.Delete{})
	a.change("new-1", firn.Limits{MaxCount: 2})
	first := a.seal().Through + 1
	a.append(3, 1, "new-1")
	archive := func(stream string) firn.Store {
		return forged{a.db, func(e firn.Event) ([]firn.Event, error) {
			if e.Stream == stream && e.Revision == 10 {
				return nil, &firn.Error{Kind: firn.ErrUnavailable, Message: "the bucket does not answer", Archive: true}
			}
			return []firn.Event{e}, nil
		}}
	}
	for _, stream := range []string{"old-1", "gone-1"} {
		if r, err := a.tryCheck(archive(stream), CheckOptions{}); !errors.Is(err, firn.ErrUnavailable) || r.findings != nil || r.Counts != nil {
			t.Errorf("without %s: %v, %+v", stream, err, r)
		}
	}
	a.wantRows(a.check(archive("old-1"), CheckOptions{First: first}), "removed new-1 0..0")
	a.wantRows(a.check(a.db, CheckOptions{First: 4, Last: 7}), "removed gone-1 1..2")
}

// interrupted runs something before each read.
type interrupted struct {
	firn.Store
	before func()
}

func (s interrupted) Read(ctx context.Context, q firn.Query) iter.Seq2[firn.Event, error] {
	s.before()
	return s.Store.Read(ctx, q)
}

// Removals, an erasure and another sealer come before each of a check's reads in turn.
func TestCheckBesideErasuresAndASealer(t *testing.T) {
	t.Parallel()
	a := newAudit(t)
	for at, happened := 0, true; happened; at++ {
		names := []string{fmt.Sprint("erased-", at), fmt.Sprint("cut-", at), fmt.Sprint("gone-", at), fmt.Sprint("count-", at)}
		a.append(3, at, names...)
		a.change(names[3], firn.Limits{MaxCount: 2})
		a.seal()
		var mu sync.Mutex
		reads := 0
		happened = false
		r := a.check(interrupted{a.db, func() {
			mu.Lock()
			defer mu.Unlock()
			if reads++; reads != at+1 {
				return
			}
			happened = true
			a.erase(fmt.Sprint("customer:", at))
			a.change(names[1], firn.Truncate{Before: 2})
			a.change(names[2], firn.Delete{})
			a.append(1, at, names[3])
			a.scavenge()
			if _, err := a.dir.Seal(t.Context(), a.db, SealOptions{}); err != nil && !errors.Is(err, firn.ErrBusy) {
				t.Error(err)
			}
		}})
		a.wantFailures(r)
	}
}

func TestHiddenEventNeedsARecord(t *testing.T) {
	t.Parallel()
	a := newAudit(t)
	a.append(1, 1, "order-1")
	a.change("order-1", firn.Delete{})
	a.seal()
	a.wantFailures(a.check(dropping(a.db, "$$order-1", 0)), "missing order-1 0..0", "missing $$order-1 0..0")
}

func TestForgedRevisionDoesNotLengthenAStream(t *testing.T) {
	t.Parallel()
	a := newAudit(t)
	a.change("order-1", firn.Limits{MaxCount: 10})
	a.append(1, 1, "order-1")
	a.seal()
	a.append(50, 1, "other-1")
	a.append(1, 1, "order-1")
	leap := changing(a.db, "order-1", 1, func(e *firn.Event) { e.Revision = 20 })
	a.wantFailures(a.check(dropping(leap, "order-1", 0)), "missing order-1 0..0")
}

func TestErasureCoversNoLaterEvent(t *testing.T) {
	t.Parallel()
	a := newAudit(t)
	a.append(1, 1, "order-1")
	a.erase("customer:1")
	a.append(1, 1, "order-1")
	wide := changing(a.db, "$$order-1", 0, func(e *firn.Event) {
		e.Data = []byte(strings.Replace(string(e.Data), `"last_revision":0`, `"last_revision":9`, 1))
	})
	a.wantRows(a.check(changing(wide, "order-1", 1, func(e *firn.Event) { e.Erased = true })), "erased order-1 0..0")
}

func TestOlderBackupIsNotCalledChanged(t *testing.T) {
	t.Parallel()
	a := newAudit(t)
	a.append(1, 1, "order-1")
	a.seal()
	original := a.read(firn.EndPoint())[1]
	a.erase("customer:1")
	a.seal()
	backup := restored{changing(a.db, "order-1", 0, func(e *firn.Event) { *e = original }), firn.NewID(), 2}
	a.wantFailures(a.check(backup, CheckOptions{Last: 2}), "unverifiable order-1 0..0")
}

func TestImpossibleEventsFail(t *testing.T) {
	t.Parallel()
	a := newAudit(t)
	a.append(600, 1, "order-1") // so that the observations are on disk
	a.change("order-1", firn.Limits{MaxCount: 599})
	a.seal()
	r := a.check(forging(a.db, "order-1", 5, func(e firn.Event) []firn.Event {
		extra := e
		extra.Stream = strings.Repeat("x", 1<<15-1) // its length begins with 0xff 0xff
		return []firn.Event{e, extra}
	}))
	if r.Counts[Inserted] != 1 {
		t.Errorf("an event with a long name: %v", r.Counts)
	}
	a.change("order-1", firn.Delete{})
	if _, err := a.tryCheck(changing(a.db, "$$order-1", 1, func(e *firn.Event) { e.Time = e.Time.AddDate(9000, 0, 0) }), CheckOptions{}); err == nil {
		t.Error("a record after the year 9999 passes")
	}
}
