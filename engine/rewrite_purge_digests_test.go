//go:build integration

package engine_test

import (
	"bytes"
	"context"
	"encoding/binary"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/enginetest"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/engine/record"
)

// After a purge the store has no hash against which a guess of a removed event could be
// tested, also if an earlier cluster version has removed the event.
func TestPurgeLeavesNoDigest(t *testing.T) {
	for _, removedEarlier := range []bool{false, true} {
		s := enginetest.Open(t, enginetest.Options{Settings: engine.Settings{LayerEvents: 4, Window: 1000}})
		s.Apply(&command.Version{To: command.Version3})
		e := s.Engine()
		born := firn.Draft{ID: firn.NewID(), Type: "Born", Data: []byte(`"1971-03-04"`)}
		for _, w := range []firn.Write{firn.To("person-1", firn.Any, born), firn.To("order-1", firn.Any, firn.Draft{Type: "Placed"})} {
			if _, err := s.Append(t.Context(), w); err != nil {
				t.Fatal(err)
			}
		}
		for range 256 { // until a value of the chain is kept
			s.Apply(&command.Version{To: command.Version3})
		}
		s.Apply(&command.Scavenge{ID: firn.NewID()}) // seals the layer
		hashes := hashesOfFirstEvent(t, e)
		flushed(t, e)
		for name, hash := range hashes {
			if !decoded(t, e, hash) || !held(t, s.FS(), string(bytes.Repeat(hash, 3))) {
				t.Fatalf("%s was never stored", name)
			}
		}

		s.Apply(&command.Change{ID: firn.NewID(), Stream: []byte("person-1"), Expect: firn.Any, Life: firn.Truncate{Before: 1}})
		if removedEarlier {
			s.Apply(&command.Scavenge{ID: firn.NewID()})
			swept(t, e)
			if flushed(t, e); !decoded(t, e, hashes["the event's digest"]) {
				t.Fatal("the digest was dropped while the cluster version needs it")
			}
		}
		newest(s).Apply(&command.ScavengeAt{Micros: 1, Scavenge: command.Scavenge{ID: firn.NewID()}, Salt: firn.NewID()})
		other := born
		other.Data = []byte(`"1999-12-31"`)
		for _, when := range []string{"before", "after"} {
			for _, guess := range []firn.Draft{born, other} {
				if done, err := s.Append(t.Context(), firn.To("person-1", firn.Any, guess)); err != nil || !done.Repeated {
					t.Errorf("%s the sweep, the id with %s gives %+v, %v; want a repetition", when, guess.Data, done, err)
				}
			}
			swept(t, e)
		}
		if err := e.Purge(t.Context()); err != nil {
			t.Fatal(err)
		}
		for name, hash := range hashes {
			if decoded(t, e, hash) || held(t, s.FS(), string(bytes.Repeat(hash, 3))) {
				t.Errorf("removed earlier %t: %s is still stored", removedEarlier, name)
			}
		}
		if report, err := e.Verify(t.Context(), func(uint64, uint64) {}); err != nil || len(report.Faults) > 0 {
			t.Errorf("verified: %+v, %v", report, err)
		}
	}
}

// hashesOfFirstEvent returns the hashes that depend on the content at position 1.
func hashesOfFirstEvent(t *testing.T, e *engine.Engine) map[string][]byte {
	t.Helper()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	r, err := e.RecordAt(t.Context(), 1)
	must(err)
	node, _, err := record.ParseNode(r.Stream, r.Bytes)
	must(err)
	key := keys.AppendLayerKey(nil, keys.PrefixLayer, 0)
	value, err := pebbledb.Get(e.DB(), key)
	must(err)
	_, layer, _, err := keys.ParseLayer(key, value)
	must(err)
	chain, _ := e.ChainAt(256)
	return map[string][]byte{
		"the event's digest": node.Digest[:], "the layer's digest": layer[:], "the chain": binary.BigEndian.AppendUint64(nil, chain),
	}
}

// decoded reports whether a key or a value of the store contains some bytes.
func decoded(t *testing.T, e *engine.Engine, b []byte) (found bool) {
	t.Helper()
	it, err := e.DB().NewIter(nil)
	if err != nil {
		t.Fatal(err)
	}
	defer it.Close()
	for ok := it.First(); ok && !found; ok = it.Next() {
		found = bytes.Contains(it.Key(), b) || bytes.Contains(it.Value(), b)
	}
	return found
}

func flushed(t *testing.T, e *engine.Engine) {
	t.Helper()
	if _, _, err := e.Flush(); err != nil {
		t.Fatal(err)
	}
}

func swept(t *testing.T, e *engine.Engine) {
	t.Helper()
	if _, err := e.Sweep(t.Context(), func(context.Context, engine.Swept, uint64) error { return nil }); err != nil {
		t.Fatal(err)
	}
}
