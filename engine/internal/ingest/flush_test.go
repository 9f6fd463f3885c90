//go:build integration

package ingest

import (
	"testing"

	"github.com/firndb/firn/engine/internal/layers"
)

func TestBatchesWaitForTheDisk(t *testing.T) {
	w := New(nil, "", nil)
	large := &layers.View{Bytes: layerBytesMax + 1}
	w.open = large
	w.flushBegins(1)
	if w.reserve(backlogBytesMax+1) != nil {
		t.Fatal("a single layer or batch waits")
	}
	room := w.reserve(1)
	if room == nil {
		t.Fatal("memtables grow without a limit during a flush")
	}
	w.flushEnds(false)
	<-room
	if w.reserve(1) != nil {
		t.Fatal("a batch waits after the flush")
	}
	w.unsaved.Store(&[]*layers.View{{Bytes: 1}})
	if w.reserve(1) == nil {
		t.Fatal("unsaved layers grow without a limit")
	}
}

func TestRestartedFlushNeedsTheEventsOfItsMemTables(t *testing.T) {
	for memTables, want := range map[int]uint32{1: 1, 2: 2} {
		w := New(nil, "", nil)
		w.open = &layers.View{Layer: 1}
		w.flushBegins(1)
		w.open = &layers.View{Layer: 2}
		w.flushEnds(true)
		w.flushBegins(memTables)
		if got := w.flush.needs.Layer; got != want {
			t.Errorf("with %d memtables the flush needs layer %d, want %d", memTables, got, want)
		}
	}
}
