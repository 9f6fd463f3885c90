// Package importtest has what the tests of imports share.
package importtest

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/connect/importer"
)

// NewStore returns an empty store in memory.
func NewStore() importer.Store { return firn.Memory().(importer.Store) }

// Options returns the options of an import whose notes go to note.
func Options(note func(string)) importer.Options {
	return importer.Options{Batch: 500, Timeout: time.Minute, Now: time.Now, Note: note, Progress: func(int64, int64) {}}
}

// Events returns a store's events.
func Events(t *testing.T, db firn.Store) (all []firn.Event) {
	t.Helper()
	for e, err := range db.Read(t.Context(), firn.Query{All: true}) {
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, e)
	}
	return all
}

// Listing returns a line for each event of a store, with all that an import decides.
func Listing(t *testing.T, db firn.Store) string {
	t.Helper()
	var b strings.Builder
	for _, e := range Events(t, db) {
		fmt.Fprintf(&b, "%s %s %#q id=%.8s", e.Stream, e.Type, e.Data, e.ID)
		for _, f := range [][3]string{
			{"occurred", e.Occurred.Format(time.RFC3339Nano), "0001-01-01T00:00:00Z"},
			{"content", e.ContentType, firn.JSON}, {"schema", fmt.Sprint(e.Schema), "0"},
			{"tags", fmt.Sprintf("%q", e.Tags), "[]"},
			{"correlation", e.CorrelationID}, {"causation", e.CausationID}, {"metadata", string(e.Metadata)},
		} {
			if name, value, unset := f[0], f[1], f[2]; value != unset {
				fmt.Fprintf(&b, " %s=%s", name, value)
			}
		}
		b.WriteByte('\n')
	}
	return b.String()
}
