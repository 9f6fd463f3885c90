//go:build integration

package pebbledb

import (
	"bytes"
	"cmp"
	"testing"
	"testing/synctest"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn/engine/internal/keys"
)

// Pebble's writer of row formats shares channels among all tables. That is fatal to a process in
// which a simulation and anything else write one, so objects have a columnar format.
func TestExternalTablesInVirtualTime(t *testing.T) {
	const events = 100
	writeAndRead := func(t *testing.T) {
		var table bytes.Buffer
		w, value := NewExternalWriter(&table), make([]byte, 1<<10)
		var err error
		for revision := range uint64(events) {
			err = cmp.Or(err, w.Set(keys.AppendEventKey(nil, 0, "a-1", revision), value))
		}
		if err := cmp.Or(err, w.Close()); err != nil {
			t.Fatal(err)
		}
		it, err := NewExternalIter(vfs.NewMemFile(table.Bytes()), nil)
		if err != nil {
			t.Fatal(err)
		}
		read := 0
		for ok := it.First(); ok; ok = it.Next() {
			read++
		}
		if err := it.Close(); err != nil || read != events {
			t.Errorf("%d events, %v", read, err)
		}
	}
	synctest.Test(t, writeAndRead)
	writeAndRead(t)
}
