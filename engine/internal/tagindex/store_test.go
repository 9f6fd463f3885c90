//go:build integration

package tagindex_test

import (
	"context"
	"encoding/json"
	"errors"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/enginetest"
)

// store is an engine whose failures end the test. Its index is verified at the end.
type store struct {
	*enginetest.Store
	t testing.TB
}

func open(t testing.TB, o enginetest.Options) store { return openAt(t, command.VersionNow, o) }

func openAt(t testing.TB, version uint64, o enginetest.Options) store {
	s := store{enginetest.Open(t, o), t}
	s.Apply(&command.Version{To: version})
	return s
}

func (s store) ok(_ any, err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s store) index() { s.ok(s.Engine().IndexTags(s.t.Context())) }

func (s store) sweep() {
	s.ok(s.Engine().Sweep(s.t.Context(), func(context.Context, engine.Swept, uint64) error { return nil }))
}

func (s store) defineUpcaster(text string) {
	body, _ := json.Marshal(map[string]string{"source": text})
	s.Apply(&command.Define{ID: firn.NewID(), Class: command.ClassUpcaster, Name: []byte("u"), Body: body})
}

// enforce puts the rules for tags into force, whether or not they are indexed.
func (s store) enforce() {
	for _, d := range s.Engine().TagRules().Derivations {
		s.Apply(&command.Define{ID: firn.NewID(), Class: command.ClassTags, Name: []byte(d.Key), Body: d.Body()})
	}
}

func (s store) positions(q firn.Query) (all []firn.Position) {
	s.t.Helper()
	for e, err := range s.Read(s.t.Context(), q) {
		if err != nil {
			s.t.Fatal(err)
		}
		all = append(all, e.Position)
	}
	return all
}

// conflict returns the position at which a condition fails; 0 if it holds.
func (s store) conflict(m firn.Match, after firn.Position) firn.Position {
	s.t.Helper()
	_, err := s.Append(s.t.Context(), firn.To("$import-probe", firn.Any, firn.Draft{Type: "A"}), firn.UnlessSince(m, firn.Mark{At: after}))
	if failed, ok := errors.AsType[*firn.ConditionError](err); ok {
		return failed.Position
	}
	s.ok(nil, err)
	return 0
}
