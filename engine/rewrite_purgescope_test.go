//go:build integration

package engine_test

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/binary"
	"fmt"
	mrand "math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/enginetest"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/pebbledb"
)

// tablesWith returns the files that may have keys with one of some prefixes.
func (s *scheduling) tablesWith(prefixes ...byte) (names []string) {
	for _, p := range prefixes {
		tables, err := s.Engine().DB().Tables(pebbledb.TableQuery{Overlapping: pebbledb.KeyRange{Start: []byte{p}, End: []byte{p + 1}}})
		s.must(err)
		names = append(names, pebbledb.FileNames(tables)...)
	}
	return names
}

// hasTagInFiles reports whether a table has a key for a tag, even one that is deleted or overwritten.
func (s *scheduling) hasTagInFiles(tag string) (found bool) {
	s.t.Helper()
	hash := binary.BigEndian.AppendUint64(nil, keys.HashTag([]byte(tag)))
	for _, name := range s.tablesWith(keys.PrefixTerm) {
		f, err := s.FS().Open(s.FS().PathJoin(engine.DataDir(s.FS(), enginetest.Dir), name))
		s.must(err)
		readable, err := sstable.NewSimpleReadable(f)
		s.must(err)
		r, err := sstable.NewReader(s.t.Context(), readable, pebbledb.ReaderOptions())
		s.must(err)
		it, err := r.NewIter(sstable.NoTransforms, []byte{keys.PrefixTerm}, []byte{keys.PrefixTerm + 1}, sstable.AssertNoBlobHandles)
		s.must(err)
		for kv := it.SeekGE([]byte{keys.PrefixTerm}, 0); kv != nil; kv = it.Next() {
			found = found || len(kv.K.UserKey) > 17 && slices.Equal(kv.K.UserKey[9:17], hash)
		}
		s.must(it.Close())
		s.must(r.Close())
	}
	return found || held(s.t.(*testing.T), s.FS(), string(bytes.Repeat(hash, 3))) // or the manifest
}

// settled returns a store of several layers whose indexes are built and whose files are clean.
// Its first event has the name "Bob" and the tag "mail:bob".
func settled(t *testing.T) (*scheduling, firn.Event) {
	s := openScheduling(t)
	s.accept(nameRule(t)...)
	s.accept(s.item(firn.To("person-1", firn.Any, firn.Draft{Type: "Named", Data: []byte(`{"name":"Bob"}`), Tags: []string{"mail:bob"}})))
	first := s.people(140)[0]
	s.accept(s.item(firn.ScheduleIn("other", time.Hour, dueEvent("a-1", "1"))))
	s.purge() // seals the last layer
	s.Restart()
	s.purge()
	return s, first
}

func TestPurgeRewritesOnlyWhatIsAffected(t *testing.T) {
	s, first := settled(t)
	unaffected := []byte{keys.PrefixTerm, keys.PrefixSchedule}
	before := s.tablesWith(unaffected...)
	ids := s.FS().PathJoin(enginetest.Dir, "ids")
	files, err := s.FS().List(ids)
	s.must(err)
	index, err := s.FS().Open(s.FS().PathJoin(ids, files[0]))
	s.must(err)
	defer index.Close()
	footer := func() string {
		stat, err := index.Stat()
		s.must(err)
		b := make([]byte, 16)
		_, err = index.ReadAt(b, stat.Size()-16)
		s.must(err)
		return string(b)
	}
	old := footer()

	first.Data = []byte(`{"name":"Bob","age":0}`)
	s.accept(s.eraseStep(first))
	s.must(s.Engine().Purge(t.Context()))
	if after := s.tablesWith(unaffected...); len(before) != 2 || !slices.Equal(before, after) {
		t.Errorf("the tables of tags and schedules were %v, and are %v", before, after)
	}
	if footer() == old {
		t.Error("the index of ids was built again, or still has the layer's old digest")
	}
	missing := s.Engine().UnindexedLayers()
	flushed(t, s.Engine())
	if got := reopened(t, s.FS().CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: 100, RNG: mrand.New(mrand.NewPCG(1, 1))})).UnindexedLayers(); got != missing {
		t.Errorf("after a restart %d layers are not in the index of ids, before it %d", got, missing)
	}
}

// Whatever comes between the loss of a tag or a schedule's event and the purge, no table keeps it.
func TestPurgeKnowsWhatWasOverwritten(t *testing.T) {
	for name, between := range map[string]func(*scheduling){
		"nothing":   func(*scheduling) {},
		"a restart": func(s *scheduling) { s.Restart() },
		"an interrupted purge": func(s *scheduling) {
			s.accept(&command.Define{ID: firn.NewID(), Class: command.ClassGroup, Name: []byte("g"), Body: []byte(`{}`)}) // before its reasons are read, the context is asked
			ctx, cancel := context.WithCancel(s.t.Context())
			defer cancel()
			if s.Engine().Purge(cancelledOnce{ctx, cancel, s}) == nil {
				s.t.Fatal("the purge was not interrupted")
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			s, first := settled(t)
			secret := rand.Text()
			s.accept(s.item(firn.ScheduleIn("k", time.Hour, dueEvent("a-1", fmt.Sprintf("%q", secret)))))
			set, _ := s.Engine().Head()
			s.purge()
			if !s.hasTagInFiles("mail:bob") || !s.hasTagInFiles("name:Bob") || !held(t, s.FS(), secret) {
				t.Fatal("what is to be purged was never in a file")
			}
			step := s.eraseStep(withoutData(first))
			step.Schedules = []command.ScheduleReplacement{{Key: "k", Set: set, Writes: s.item(dueEvent("a-1", "null")).Writes}}
			s.accept(step)
			between(s)
			s.must(s.Engine().Purge(t.Context()))
			if s.hasTagInFiles("mail:bob") || s.hasTagInFiles("name:Bob") || held(t, s.FS(), secret) {
				t.Errorf("in a file: the stored tag %t, the derived tag %t, the schedule's event %t", s.hasTagInFiles("mail:bob"), s.hasTagInFiles("name:Bob"), held(t, s.FS(), secret))
			}
		})
	}
}

// cancelledOnce is a context that ends as soon as the layer's digest has changed.
type cancelledOnce struct {
	context.Context
	cancel func()
	s      *scheduling
}

func (c cancelledOnce) Err() error {
	value, err := pebbledb.Get(c.s.Engine().DB(), keys.Meta(keys.MetaResized))
	if value != nil || err != nil {
		c.cancel()
	}
	return c.Context.Err()
}

func (c cancelledOnce) Done() <-chan struct{} {
	_ = c.Err()
	return c.Context.Done()
}

// The index of a deleted rule and the postings of scavenged events are not known from an erasure.
func TestPurgeFindsOtherLostTags(t *testing.T) {
	s, _ := settled(t)
	s.accept(&command.Define{ID: firn.NewID(), Class: command.ClassUpcaster, Name: []byte("u")})
	s.Restart()
	s.must(s.Engine().Purge(t.Context()))
	if s.hasTagInFiles("name:Bob") || !s.hasTagInFiles("mail:bob") {
		t.Error("the index of the deleted rule is in a file, or the other one is not")
	}
	s.accept(&command.Change{ID: firn.NewID(), Stream: []byte("person-1"), Life: firn.Truncate{Before: 1}}, &command.Scavenge{ID: firn.NewID()})
	swept(t, s.Engine())
	s.must(s.Engine().Purge(t.Context()))
	if s.hasTagInFiles("mail:bob") {
		t.Error("the tag of the scavenged event is in a file")
	}
}

// Pebble empties a batch of more than half a memtable when it commits it.
func TestPurgeAfterALargeErasure(t *testing.T) {
	s, _ := settled(t)
	d := firn.Draft{Type: "Scanned", ContentType: "image/png", Data: make([]byte, pebbledb.MemTableBytes/36), Tags: []string{"mail:eve"}}
	for range 20 {
		s.accept(s.item(firn.To("scan-1", firn.Any, d)))
	}
	s.purge()   // seals the layer
	s.Restart() // indexes it
	s.purge()
	if !s.hasTagInFiles("mail:eve") {
		t.Fatal("the tag was never in a file")
	}
	events := readAll(t, s.Engine(), firn.Query{Stream: "scan-1"})
	for i := range events {
		events[i].Tags = nil
	}
	for some := range slices.Chunk(events, 4) {
		s.accept(s.eraseStep(some...))
	}
	s.must(s.Engine().Purge(t.Context()))
	if s.hasTagInFiles("mail:eve") {
		t.Error("the erased tag is in a file")
	}
}
