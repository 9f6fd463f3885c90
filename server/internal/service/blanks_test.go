//go:build integration

package service

import (
	"errors"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/enginetest"
)

// TestBlanksThatCannotBeSeen are refused in new names, and go on working in those
// that an older release has stored.
func TestBlanksThatCannotBeSeen(t *testing.T) {
	db := enginetest.Open(t, enginetest.Options{})
	old := firn.To("old-1\u00A0", firn.Any, firn.Draft{Type: "Old ", CorrelationID: "old ", CausationID: "old\u00A0"})
	if _, err := db.Append(t.Context(), old); err != nil {
		t.Fatal(err)
	}
	db.Apply(&command.Version{To: command.VersionMin})
	s := New(Options{})
	s.replica.Store(&Replica{Engine: db.Engine()})
	for _, test := range []struct {
		stream, typ string
		refused     bool
	}{
		{"old-1\u00A0", "Old ", false},
		{"new-1", "Old ", false},
		{"größe-1", "日本", false},
		{"new-1\u00A0", "T", true},
		{"\uFEFFnew-1", "T", true},
		{"new-1\u3000", "T", true},
		{"new-1\u200B", "T", true},
		{"new-1", "T ", true},
		{"new-1", " T", true},
		{"new-1", "T\u200B", true},
		{"new-1", "\u00A0", true},
	} {
		writes, err := command.EncodeWrites(t.Context(), []firn.Write{firn.To(test.stream, firn.Any, firn.Draft{Type: test.typ})})
		if err != nil {
			t.Fatal(err)
		}
		if _, err := s.checkWrites(writes); errors.Is(err, firn.ErrInvalid) != test.refused {
			t.Errorf("an event %q for %q: %v", test.typ, test.stream, err)
		}
	}
	for _, test := range []struct {
		correlation, causation string
		refused                bool
	}{
		{"old ", "old\u00A0", false},
		{"order 42", "", false},
		{"order 42 ", "", true},
		{"\u200Border 42", "", true},
		{"", "order 42\u00A0", true},
	} {
		writes, err := command.EncodeWrites(t.Context(), []firn.Write{firn.To("new-1", firn.Any, firn.Draft{Type: "T", CorrelationID: test.correlation, CausationID: test.causation})})
		if err != nil {
			t.Fatal(err)
		}
		if _, err := s.checkWrites(writes); errors.Is(err, firn.ErrInvalid) != test.refused {
			t.Errorf("an event of %q because of %q: %v", test.correlation, test.causation, err)
		}
	}
}
