//go:build integration

package projection_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client/projection"
	"github.com/firndb/firn/server/servertest"
)

// countingTypes is counting, with a handler for each of some types.
func countingTypes(q firn.Query, types ...string) projection.Projection {
	p := counting(q)
	p.On = map[string]projection.Handler{}
	for _, typ := range types {
		p.On[typ] = p.Otherwise
	}
	p.Otherwise = nil
	return p
}

func TestHandlerForMisspeltType(t *testing.T) {
	t.Parallel()
	s, db := servertest.Start(t, 1).Dial(), connect(t, database(t))
	add(t, s, "Shipped", "order-1")
	at := add(t, s, "Placed", "order-1")
	// No event has the last two types, and only one of them resembles another.
	p := countingTypes(firn.Query{Category: "order"}, "Placed", "Shippd", "Returned")
	err := <-run(t, runner(t, db, s, p, quick)).ended
	if !errors.Is(err, firn.ErrInvalid) || !strings.Contains(err.Error(), `"Shippd"; did you mean "Shipped"?`) {
		t.Fatalf("the runner returned %v", err)
	}
	if _, err := s.Define(t.Context(), firn.SchemaDefinition, "odd", []byte(`{"type":"Shippd","version":1,"schema":{}}`), firn.Any); err != nil {
		t.Fatal(err)
	}
	passed(t, run(t, runner(t, db, s, p, quick)).Runner, at)
}

func TestHandlerThatTheQueryLeavesOut(t *testing.T) {
	for _, c := range []struct {
		query   firn.Query
		refused bool
	}{
		{firn.Query{All: true, Types: []string{"Paid"}}, true},
		{firn.Query{Match: firn.Match{{Types: []string{"Paid"}}}}, true},
		{firn.Query{All: true, TypePrefixes: []string{"Pl"}}, false},
		{firn.Query{Match: firn.Match{{Types: []string{"Paid"}}, {Tags: []string{"a"}}}}, false},
	} {
		if _, err := projection.New(nil, firn.Memory(), countingTypes(c.query, "Placed"), quick); (err != nil) != c.refused {
			t.Errorf("%+v: %v", c.query, err)
		}
	}
}

func TestNewCopiesTheProjection(t *testing.T) {
	t.Parallel()
	s, db := firn.Memory(), connect(t, database(t))
	p := countingTypes(firn.Query{All: true, Types: []string{"Placed"}}, "Placed")
	r := runner(t, db, s, p, quick)
	p.Query.Types[0], p.Tables[0] = "Other", "other"
	clear(p.On)
	passed(t, run(t, r).Runner, add(t, s, "Placed", "order-1"))
	if d := shown(t, db).diff(fold(t, s, everything)); d != "" {
		t.Error(d)
	}
}
