//go:build integration

package proof

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/testing/testenv"
)

func TestRecordsOfEarlierEventsAreListed(t *testing.T) {
	t.Parallel()
	a := newAudit(t)
	a.append(2, 1, "order-1", "cut-1")
	first := a.seal().Through + 1
	a.ok(a.db.Erase(t.Context(), firn.EraseRequest{Subject: "customer:1", Prefix: "order-"}))
	a.change("cut-1", firn.Truncate{Before: 1})
	a.change(firn.CategoriesStream, firn.Limits{Category: "cut", MaxCount: 1})
	for _, from := range []firn.Position{first, first + 1} { // with and without the erasure's request
		r := a.check(a.db, CheckOptions{First: from})
		a.wantRows(r, "erased order-1 0..1", "removed cut-1 0..0")
		if len(r.findings) != 3 || !strings.Contains(r.findings[0].Detail, `/name = ""`) || r.findings[2].Category != "cut" || !r.Explained {
			t.Errorf("from %d: %+v", from, r.findings)
		}
	}
	if r := a.check(a.db, CheckOptions{First: first + 1, Last: first + 1}); len(r.findings) != 1 || len(r.findings[0].Fields) != 1 {
		t.Errorf("only the stream's record of the erasure: %+v", r.findings)
	}
	a.wantRows(a.check(a.db, CheckOptions{Last: 1}))
}

func TestRecordsOutsideMustBeAsSealed(t *testing.T) {
	t.Parallel()
	a := newAudit(t)
	a.change("order-1", firn.Limits{MaxCount: 1})
	a.change("order-1", firn.Limits{})
	first := a.seal().Through + 1
	a.append(2, 1, "order-1", "cut-1")
	compared := CheckOptions{First: first, Last: a.seal().Through}
	a.change("cut-1", firn.Truncate{Before: 1})
	a.wantRows(a.check(a.db, compared), "removed cut-1 0..0")

	neverLifted := dropping(dropping(a.db, "$$order-1", 1), "order-1", 0)
	a.wantFailures(a.check(neverLifted, compared), "missing order-1 0..0")
	wider := changing(dropping(a.db, "cut-1", 1), "$$cut-1", 0, func(e *firn.Event) { e.Data = []byte(`{"before":2}`) })
	a.wantFailures(a.check(wider, compared), "missing cut-1 0..0", "missing cut-1 1..1")
}

// The event that shows how late it is has expired itself, by the node's clock.
func TestExpiryByAnEventThatIsNotCompared(t *testing.T) {
	t.Parallel()
	a := newAudit(t)
	a.change("order-1", firn.Limits{MaxAge: 5 * time.Millisecond})
	appendAndAwaitExpiry := func() {
		a.append(1, 1, "order-1")
		testenv.Await(t, "the expiry", func() bool {
			return !slices.ContainsFunc(a.read(firn.EndPoint()), func(e firn.Event) bool { return e.Stream == "order-1" })
		})
	}
	appendAndAwaitExpiry()
	last := a.seal().Through
	appendAndAwaitExpiry()
	a.wantRows(a.check(restored{a.db, firn.NewID(), 0}), "removed order-1 0..0")
	a.wantRows(a.check(a.db, CheckOptions{Last: last}), "removed order-1 0..0")
}

func TestUnsealedUpcasterIsListed(t *testing.T) {
	t.Parallel()
	a := newAudit(t)
	a.seal()
	a.ok(a.db.Define(t.Context(), firn.UpcasterDefinition, "personal", nil, firn.Any))
	if r := a.check(restored{a.db, firn.NewID(), 0}); len(r.findings) != 2 || !r.findings[1].Unsealed {
		t.Errorf("%+v", r.findings)
	}
}

func TestLengthOfAStreamIsThatOfItsEntries(t *testing.T) {
	t.Parallel()
	a := newAudit(t)
	a.change("order-1", firn.Limits{MaxCount: 5})
	a.append(1, 1, "order-1")
	last := a.seal().Through
	a.append(10, 1, "other-1")
	a.append(1, 1, "order-1")
	a.seal()
	leap := changing(dropping(a.db, "order-1", 0), "order-1", 1, func(e *firn.Event) { e.Revision = 9 })
	a.wantFailures(a.check(leap, CheckOptions{Last: last}), "missing order-1 0..0")
}
