package record_test

import (
	"bytes"
	"encoding/hex"
	"reflect"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/record"
)

func TestCommandMarkChangesNothingElse(t *testing.T) {
	for name, d := range drafts() {
		plain := record.AppendDraft(nil, &d)
		want, _ := record.ParseDraft(plain)
		if _, found := record.CommandMarkOf(plain); found {
			t.Errorf("%s has a mark", name)
		}
		marked := plain
		for _, mark := range []record.CommandMark{{}, {Target: id}, {Target: id, Input: firn.ID{1}}} {
			marked = record.WithCommandMark(marked, mark)
			if got, err := record.ParseDraft(marked); err != nil || !reflect.DeepEqual(got, want) {
				t.Errorf("%s with a mark is %+v, %v", name, got, err)
			}
			if got, found := record.CommandMarkOf(marked); !found || got != mark {
				t.Errorf("%s has the mark %v, want %v", name, got, mark)
			}
		}
	}
}

func TestCommandMarkBytes(t *testing.T) {
	marked := record.WithCommandMark(record.AppendDraft(nil, &firn.Draft{ID: id, Type: "T"}), record.CommandMark{Target: firn.ID{7}, Input: firn.ID{8}})
	want, _ := hex.DecodeString("0120" + "01890a5dac96774bbcceb302099a8057" + "00" + "0154" + "00" + "010320" +
		"07000000000000000000000000000000" + "08000000000000000000000000000000")
	if got := marked[:len(marked)-4]; !bytes.Equal(got, want) {
		t.Errorf("got %x, want %x", got, want)
	}
}
