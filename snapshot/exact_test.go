package snapshot_test

import (
	"strings"
	"testing"

	"github.com/firndb/firn"
)

// Stored snapshots have these versions.
func TestVersionDoesNotDependOnExact(t *testing.T) {
	for _, c := range []struct {
		source, version string
		exact           bool
	}{
		{`numbers: decimal, on: {A: .a = $event.data, B: .b += 1}`, "f6d0b651f905f4335cd1164562b2af51", true},
		{`numbers: decimal, on: {A: .a += 1}`, "20d12f53a259085980ea1353d3a6c32d", true},
		{`numbers: decimal, on: {A: .a = $event.data, B: merge}`, "40e8c20888a4448968136adfa700fcc0", false},
		{`numbers: binary, on: {B: .b += 1}`, "f421cee7dec4b620ff58a641161858a7", false},
	} {
		f := parse(t, "{fold: f, category: c, "+c.source+"}")
		if f.Exact() != c.exact || f.Version(nil).String() != c.version {
			t.Errorf("%s: exact is %t, and the version is %s", c.source, f.Exact(), f.Version(nil))
		}
	}
}

func TestAJoinFailsIfAnotherRuleConvertsIt(t *testing.T) {
	f := parse(t, `{fold: f, category: c, numbers: decimal, on: {A: .total = $event.data.net + $event.data.tax, B: .n = (.total | tonumber)}}`)
	s, err := f.Start(nil)
	if err != nil {
		t.Fatal(err)
	}
	err = s.Apply(t.Context(), &firn.Event{Type: "A", ContentType: firn.JSON, Data: []byte(`{"net": "10", "tax": "25"}`)})
	if err == nil || !strings.Contains(err.Error(), "tonumber") {
		t.Errorf("got %v, want an error that names the conversion", err)
	}
}
