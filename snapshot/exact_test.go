package snapshot_test

import (
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/snapshot"
)

func TestOnlyComputingDecimalFoldsDifferFromVersion5(t *testing.T) {
	for source, want := range map[string]bool{
		`numbers: decimal, on: {A: .a = $event.data, B: .b += 1}`: true,
		`numbers: decimal, on: {A: .a = $event.data, B: merge}`:   false,
		`numbers: binary, on: {B: .b += 1}`:                       false,
	} {
		f := parse(t, "{fold: f, category: c, "+source+"}")
		if f.Exact() != want || f.Version5().Exact() || f.Version(nil) != f.Version5().Version(nil) {
			t.Errorf("%s: exact is %t, with the versions %s and %s", source, f.Exact(), f.Version(nil), f.Version5().Version(nil))
		}
	}
}

func TestAJoinFailsIfAnotherRuleConvertsIt(t *testing.T) {
	f := parse(t, `{fold: f, category: c, numbers: decimal, on: {A: .total = $event.data.net + $event.data.tax, B: .n = (.total | tonumber)}}`)
	apply := func(f *snapshot.Declared) error {
		s, err := f.Start(nil)
		if err != nil {
			return err
		}
		return s.Apply(t.Context(), &firn.Event{Type: "A", ContentType: firn.JSON, Data: []byte(`{"net": "10", "tax": "25"}`)})
	}
	if err := apply(f); err == nil || !strings.Contains(err.Error(), "tonumber") {
		t.Errorf("got %v, want an error that names the conversion", err)
	}
	if err := apply(f.Version5()); err != nil {
		t.Errorf("in cluster version 5: %v", err)
	}
}
