//go:build integration

package schedules

import (
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
)

// newestLog is a log of the newest cluster version.
type newestLog struct{ Log }

func (newestLog) Version() uint64 { return command.VersionNow }

// Whatever an error is and says, another wording of it stores the same.
func TestRewordingStoresTheSame(t *testing.T) {
	a := &Applier{log: newestLog{}}
	writes := []command.Write{{Records: make([][]byte, 2)}, {Condition: new(firn.Condition)}}
	for _, kind := range firn.Kinds() {
		for _, e := range []firn.Error{
			{},
			{Stream: "order-1", Positions: []firn.Position{1}},
			{Stream: "order-1", Positions: []firn.Position{1, 2}, IDs: []firn.ID{{1}}},
			{IDs: []firn.ID{{1}, {2}}},
			{Conflict: &firn.ConflictError{Stream: "order-1", Expected: firn.Exists, Actual: firn.None}},
			{Condition: &firn.ConditionError{Stream: "order-1"}},
		} {
			e.Kind, e.Message = kind, "one wording"
			reworded := e
			reworded.Message = "another"
			before, _ := a.reasonFor(&e, writes)
			after, _ := a.reasonFor(&reworded, writes)
			if !command.IsFatal(&e) && *before != *after {
				t.Errorf("%+v stores %q, and reworded %q", e, before.text, after.text)
			}
		}
	}
}
