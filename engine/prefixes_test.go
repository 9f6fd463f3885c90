//go:build integration

package engine_test

import (
	"context"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/keys"
)

// Verify finds a key of nonsense under each prefix, so some check reads the prefix.
func TestVerifyKnowsEveryPrefix(t *testing.T) {
	t.Parallel()
	e := storeToDamage(t)
	for _, p := range keys.Prefixes {
		plant := &planter{t: t, e: e, key: []byte{p.Byte, 0xff, '?'}, value: []byte("?")}
		plant.set()
		report, err := e.Verify(t.Context(), nil)
		if err != nil || len(report.Faults) == 0 {
			t.Errorf("Verify names no fault for the key %q (%v); give %c a check in package verify", plant.key, err, p.Byte)
		}
		plant.removeKey()
		whole(t, e)
	}
}

// A cut undoes what was written later under each prefix. Local keys may differ from what they
// were; for them it is enough that cutCopy verifies the result.
func TestCutKnowsEveryPrefix(t *testing.T) {
	t.Parallel()
	s := openScheduling(t)
	writeEveryPrefix(s, "early", false)
	to, _ := s.Engine().Head()
	before := dump(t, s.Engine(), "")
	writeEveryPrefix(s, "late", true)
	after := dump(t, s.Engine(), "")
	cut, err := s.cutCopy(to)
	s.must(err)
	restored := dump(t, cut, "")
	for _, p := range keys.Prefixes {
		if p.Byte == keys.PrefixOutline || p.Byte == keys.PrefixObject { // a cut leaves the archive; see TestCutWithAnArchive
			continue
		}
		if maps.Equal(under(p, before), under(p, after)) {
			t.Errorf("nothing under %c has changed; have writeEveryPrefix write such a key", p.Byte)
		}
		if !p.Local {
			sameKeys(t, to, under(p, before), under(p, restored))
		}
	}
}

func under(p keys.Prefix, all map[string]string) map[string]string {
	some := maps.Clone(all)
	maps.DeleteFunc(some, func(key, _ string) bool { return key[0] != p.Byte })
	return some
}

// writeEveryPrefix uses each feature that has keys, under a name of its own.
func writeEveryPrefix(s *scheduling, name string, scavenge bool) {
	apply := func(item command.Item) {
		if r := s.Apply(item)[0]; r.Err != nil {
			s.t.Fatalf("%T: %v", item, r.Err)
		}
	}
	fill := func(stream string) { // more than a layer
		apply(s.item(firn.To(stream, firn.Any, slices.Repeat([]firn.Draft{{Type: "T"}}, 40)...)))
	}
	kept, truncated := name+"-1", name+"-2"
	fill(kept)
	fill(truncated)
	apply(&command.Define{ID: firn.NewID(), Class: command.ClassGroup, Name: []byte(name), Body: []byte("{}")})
	apply(&command.Snapshot{Stream: []byte(kept), Fold: []byte("sum"), Revision: 7, State: []byte("1")})
	apply(s.item(firn.ScheduleIn(name, time.Hour, dueEvent(kept, "0"))))
	apply(s.item(dueEvent(kept, "1")))
	apply(s.eraseStep(withoutData(readAll(s.t, s.Engine(), firn.Query{Stream: kept})[20])))
	if scavenge { // only after the position of a cut, which cannot bring events back
		apply(&command.Change{ID: firn.NewID(), Stream: []byte(truncated), Life: firn.Truncate{Before: 5}})
		apply(&command.Scavenge{ID: firn.NewID()})
		_, err := s.Engine().Sweep(s.t.Context(), func(context.Context, engine.Swept, uint64) error { return nil })
		s.must(err)
	}
	_, err := s.Engine().IndexTags(s.t.Context())
	s.must(err)
}
