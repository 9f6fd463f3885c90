package snapshot_test

import (
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/snapshot"
)

func TestOnlyNewFoldsBeginAgainFromInitial(t *testing.T) {
	const source = `{fold: loan, category: loan, initial: {left: 3}, on: {Lent: .out = true}}`
	for numbers, want := range map[firn.Numbers]string{firn.DecimalNumbers: `{"left":3,"out":true}`, firn.BinaryNumbers: `{"out":true}`} {
		fold, err := snapshot.Parse([]byte(source), numbers)
		if err != nil {
			t.Fatal(err)
		}
		state, err := fold.Start([]byte("null"))
		if err != nil {
			t.Fatal(err)
		}
		var lent firn.Event
		lent.Type = "Lent"
		if err := state.Apply(t.Context(), &lent); err != nil {
			t.Fatal(err)
		}
		if got, err := state.JSON(); err != nil || string(got) != want {
			t.Errorf("with %s numbers: got %s, %v; want %s", numbers, got, err, want)
		}
	}
}
