package dryrun

import (
	"fmt"
	"strings"
	"testing"

	"github.com/firndb/firn"
)

func TestNearest(t *testing.T) {
	names := []string{"Paid", "OrderPlaced", "Locked", "line1", "unit_price", "x", "Größe"}
	for name, want := range map[string]string{
		"Paied": "Paid", "paid": "Paid", "Piad": "Paid", "Placed": "OrderPlaced", "order.placed": "OrderPlaced", "unitPrice": "unit_price", "größe": "Größe",
		"Paid": "", "Unlocked": "", "line2": "", "y": "", "Sent": "", "": "", "*": "",
	} {
		if got := nearest(name, names); got != want {
			t.Errorf("%q is taken for %q, want %q", name, got, want)
		}
	}
}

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
	if err != nil || len(notes) != 1 || !strings.HasSuffix(notes[0], `did you mean "order"?`) {
		t.Errorf("%q, %v", notes, err)
	}
}
