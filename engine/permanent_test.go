//go:build integration

package engine_test

import (
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/enginetest"
)

// The changes of the same entry are not in the store yet. Nodes also differ in what they have cached.
func TestPermanentSeesRetentionOfTheSameEntry(t *testing.T) {
	t.Parallel()
	limit := func(stream string, count uint64) command.Item {
		l := firn.Limits{MaxCount: count}
		if stream == firn.CategoriesStream {
			l.Category = "a"
		}
		return &command.Change{ID: firn.NewID(), Stream: []byte(stream), Life: l}
	}
	for name, c := range map[string]struct {
		before, beside []command.Item
		refused        bool
		stream         string
	}{
		"set":                 {beside: []command.Item{limit("a-2", 1), limit("a-1", 1)}, refused: true, stream: "a-1"},
		"removed":             {before: []command.Item{limit("a-1", 1)}, beside: []command.Item{limit("a-1", 0)}},
		"stored one is first": {before: []command.Item{limit("a-1", 1)}, beside: []command.Item{limit("a-2", 1)}, refused: true, stream: "a-1"},
		"new one is first":    {before: []command.Item{limit("a-2", 1)}, beside: []command.Item{limit("a-1", 1)}, refused: true, stream: "a-1"},
		"removed earlier":     {before: []command.Item{limit("a-1", 1), limit("a-1", 0)}},
		"category set":        {beside: []command.Item{limit(firn.CategoriesStream, 1)}, refused: true},
		"category removed":    {before: []command.Item{limit(firn.CategoriesStream, 1)}, beside: []command.Item{limit(firn.CategoriesStream, 0)}},
	} {
		for _, cached := range []bool{false, true} {
			s := newest(enginetest.Open(t, enginetest.Options{Settings: engine.Settings{LayerEvents: 16}}))
			for _, item := range c.before {
				s.Apply(item)
			}
			if !cached {
				s.Engine().ForgetStates()
			}
			define := &command.Define{ID: firn.NewID(), Class: command.ClassFold, Name: []byte("f"), Body: []byte(`{"category":"a","permanent":true}`)}
			err := s.Apply(append(c.beside, define)...)[len(c.beside)].Err
			if (err != nil) != c.refused || err != nil && err.Stream != c.stream {
				t.Errorf("%s, cached %t: %v", name, cached, err)
			}
		}
	}
}
