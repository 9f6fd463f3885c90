//go:build integration

package proof

import (
	"context"
	"fmt"
	"iter"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/servertest"
)

func TestMain(m *testing.M) {
	windowSize, commitEvery, followEvery = 64, 0, 0 // so that small logs have many windows and commits
	testenv.Parallel(8)
	m.Run()
}

// audit is a node, and a directory in memory.
type audit struct {
	*testing.T
	db  *client.Client
	dir Directory
}

const personal = `upcaster: personal
personal:
  - {type: Placed, subject: customer, replace: {/name: ""}}
  - {type: Placed, subject: clerk, replace: {/clerk: "?"}, metadata: {/ip: null}}`

func newAudit(t *testing.T) *audit {
	t.Helper()
	return auditOf(t, servertest.StartInMemory(t, 1, func(int, *server.Config) {}))
}

func auditOf(t *testing.T, cluster *servertest.Cluster) *audit {
	t.Helper()
	a := &audit{T: t, db: cluster.Dial(), dir: Directory{FS: vfs.NewCrashableMem(), Path: "audit"}}
	a.ok(a.dir.Create("shop.example/firn", nil))
	a.ok(a.db.Define(t.Context(), firn.UpcasterDefinition, "personal", []byte(personal), firn.Any))
	return a
}

func (a *audit) ok(_ any, err error) {
	a.Helper()
	if err != nil {
		a.Fatal(err)
	}
}

func placed(customer, clerk int) firn.Draft {
	return firn.Draft{
		Type: "Placed", Schema: 1, Tags: []string{fmt.Sprint("customer:", customer), fmt.Sprint("clerk:", clerk)},
		Data:     fmt.Appendf(nil, `{"name":"Customer %d","clerk":"Clerk %d","cents":4200}`, customer, clerk),
		Metadata: []byte(`{"ip":"192.0.2.1"}`), CorrelationID: "talk", CausationID: "cause", Occurred: time.UnixMicro(1e15),
	}
}

// append gives each stream so many events of a customer, in turns.
func (a *audit) append(rounds, customer int, streams ...string) {
	a.Helper()
	var writes []firn.Write
	for range rounds {
		for _, stream := range streams {
			writes = append(writes, firn.To(stream, firn.Any, placed(customer, 1)))
		}
	}
	a.ok(a.db.Append(a.Context(), writes...))
}

func (a *audit) change(stream string, life firn.Life) {
	a.Helper()
	a.ok(a.db.Change(a.Context(), stream, firn.Any, life))
}

func (a *audit) erase(subject string) {
	a.Helper()
	a.ok(a.db.Erase(a.Context(), firn.EraseRequest{Subject: subject}))
}

func (a *audit) scavenge() {
	a.Helper()
	a.ok(a.db.Scavenge(a.Context(), firn.ID{}, nil))
}

func (a *audit) seal() SealResult {
	a.Helper()
	sealed, err := a.dir.Seal(a.Context(), a.db, SealOptions{})
	a.ok(nil, err)
	return sealed
}

// read returns all that a read as of a point shows.
func (a *audit) read(at firn.Point) (all []firn.Event) {
	a.Helper()
	for e, err := range a.db.Read(a.Context(), firn.Query{All: true, System: true, Raw: true, Bound: at}) {
		a.ok(nil, err)
		all = append(all, e)
	}
	return all
}

type result struct {
	Summary
	findings []Finding
}

func (a *audit) tryCheck(db firn.Store, o CheckOptions) (r result, err error) {
	if o.Now == nil {
		o.Now = time.Now
	}
	r.Summary, err = a.dir.Check(a.Context(), db, o, func(f *Finding) error {
		r.findings = append(r.findings, *f)
		return nil
	})
	return r, err
}

func (a *audit) check(db firn.Store, o ...CheckOptions) result {
	a.Helper()
	r, err := a.tryCheck(db, append(o, CheckOptions{})[0])
	a.ok(nil, err)
	return r
}

// rows returns the findings without the notes, as "verdict stream first..last".
func (r *result) rows(onlyFailures bool) (rows []string) {
	for _, f := range r.findings {
		if f.Verdict.Fails() || f.Verdict != Note && !onlyFailures {
			rows = append(rows, fmt.Sprintf("%s %s%s %d..%d", f.Verdict, f.Stream, f.Category, f.FirstRevision, f.LastRevision))
		}
	}
	return rows
}

func (a *audit) wantRows(r result, want ...string) {
	a.Helper()
	if got := r.rows(false); !slices.Equal(got, want) {
		a.Errorf("got:\n%s\nwant:\n%s\n%+v", strings.Join(got, "\n"), strings.Join(want, "\n"), r.findings)
	}
}

func (a *audit) wantFailures(r result, want ...string) {
	a.Helper()
	if got := r.rows(true); !slices.Equal(got, want) || r.Failures() != uint64(len(want)) {
		a.Errorf("%d failures:\n%s\nwant:\n%s\n%+v", r.Failures(), strings.Join(got, "\n"), strings.Join(want, "\n"), r.findings)
	}
}

// confirms reports whether any salt in the directory confirms that an event had this content.
func (a *audit) confirms(guess *firn.Event) bool {
	a.Helper()
	r, err := a.dir.openReader()
	a.ok(nil, err)
	defer r.Close()
	all, err := a.dir.readFile(saltsFile)
	a.ok(nil, err)
	f := new(fingerprinter).of(guess)
	for index := range r.tree.size {
		e, err := r.tree.entry(index)
		a.ok(nil, err)
		for i := 0; e.hasEvent() && e.event == f.place && i < len(all)/slotBytes; i++ {
			if s := salt(slots(all).at(i)); commit(&s, &f.content) == e.commitment {
				return true
			}
		}
	}
	return false
}

// forged is a store that shows other events in place of some. It does so in every read.
type forged struct {
	firn.Store
	instead func(e firn.Event) ([]firn.Event, error)
}

func (f forged) Read(ctx context.Context, q firn.Query) iter.Seq2[firn.Event, error] {
	return func(yield func(firn.Event, error) bool) {
		for e, err := range f.Store.Read(ctx, q) {
			var shown []firn.Event
			if err == nil {
				shown, err = f.instead(e)
			}
			if err != nil {
				yield(firn.Event{}, err)
				return
			}
			for _, e := range shown {
				if !yield(e, nil) {
					return
				}
			}
		}
	}
}

// forging shows what instead returns in place of one event.
func forging(db firn.Store, stream string, revision firn.Revision, instead func(firn.Event) []firn.Event) firn.Store {
	return forged{db, func(e firn.Event) ([]firn.Event, error) {
		if e.Stream == stream && e.Revision == revision {
			return instead(e), nil
		}
		return []firn.Event{e}, nil
	}}
}

func changing(db firn.Store, stream string, revision firn.Revision, change func(*firn.Event)) firn.Store {
	return forging(db, stream, revision, func(e firn.Event) []firn.Event {
		change(&e)
		return []firn.Event{e}
	})
}

func dropping(db firn.Store, stream string, revision firn.Revision) firn.Store {
	return forging(db, stream, revision, func(firn.Event) []firn.Event { return nil })
}

func forgeCents(e *firn.Event) { e.Data = []byte(strings.Replace(string(e.Data), "4200", "1", 1)) }
