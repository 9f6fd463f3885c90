//go:build integration

package dryrun

import (
	"fmt"
	"strings"
	"testing"

	"github.com/firndb/firn"
)

func TestANearCategoryIsFoundAmongManyStreams(t *testing.T) {
	db := firn.Memory()
	streams := []string{"order-1", "outbox-1"}
	for i := range 2000 {
		streams = append(streams, fmt.Sprint("offer-", i), fmt.Sprint("a", i))
	}
	for _, stream := range streams {
		if _, err := db.Append(t.Context(), firn.To(stream, firn.Any, firn.Draft{Type: "T"})); err != nil {
			t.Fatal(err)
		}
	}
	o := Options{Head: firn.Position(len(streams)), MayRead: func(prefix string) bool { return prefix != "outbox-" }}
	names, err := NewNames(db, o)
	if err != nil {
		t.Fatal(err)
	}
	notes, err := names.Unmatched(t.Context(), Filter{Categories: []string{"ordre", "outbx"}})
	if err != nil || len(notes) != 1 || !strings.Contains(notes[0], `did you mean "order"?`) {
		t.Errorf("%q, %v", notes, err)
	}
}
