//go:build integration

package engine_test

import (
	"errors"
	"fmt"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/enginetest"
)

func renameType(s *enginetest.Store, from, to string) {
	body := fmt.Appendf(nil, `{"source":"{upcaster: %s, steps: [{type: %[1]s, from: 1, to: 1, renameType: %s}]}"}`, from, to)
	s.Apply(&command.Define{ID: firn.NewID(), Class: command.ClassUpcaster, Name: []byte(from), Body: body})
}

func markOfRead(t *testing.T, s *enginetest.Store, q firn.Query) (read firn.Mark, err error) {
	q.Mark = &read
	for _, err = range s.Read(t.Context(), q) {
	}
	return read, err
}

func TestConditionNoticesRenameSinceItsRead(t *testing.T) {
	t.Parallel()
	s, taken := claims(t, 1), firn.Match{{Types: []string{"Taken"}}}
	s.Apply(&command.SetIdentity{Cluster: firn.NewID(), History: firn.NewID()})
	for _, step := range []struct {
		from, to string
		want     error
	}{{"Held", "Taken", nil}, {"Claimed", "Held", firn.ErrConflict}, {"Other", "Unrelated", nil}} {
		read, err := markOfRead(t, s, firn.Query{Match: taken})
		if err != nil {
			t.Fatal(err)
		}
		renameType(s, step.from, step.to)
		for range 2 {
			if _, err := s.Append(t.Context(), firn.UnlessSince(taken, read)); !errors.Is(err, step.want) {
				t.Errorf("%+v: %v", step, err)
			}
			s.Restart()
		}
	}
}

func TestRawReadGivesNoMisleadingMark(t *testing.T) {
	t.Parallel()
	s := claims(t, 1)
	renameType(s, "Claimed", "Taken")
	s.Apply(&command.Define{ID: firn.NewID(), Class: command.ClassUpcaster, Name: []byte("u"),
		Body: []byte(`{"source":"{upcaster: u, tags: [{type: Claimed, key: user, value: stream}]}"}`)})
	s.Apply(&command.Define{ID: firn.NewID(), Class: command.ClassTags, Name: []byte("user"), Body: s.Engine().TagRules().Derivation("user").Body()})
	for _, test := range []struct {
		q    firn.Query
		want error
	}{
		{firn.Query{Match: firn.Match{{Types: []string{"Claimed"}, Tags: []string{"name:1"}}}}, nil},
		{firn.Query{Match: firn.Match{{Tags: []string{"user:1"}}}}, firn.ErrInvalid},
		{firn.Query{Match: firn.Match{{Types: []string{"Taken"}}}}, firn.ErrInvalid},
		{firn.Query{All: true, Types: []string{"Taken"}}, firn.ErrInvalid},
	} {
		test.q.Raw = true
		if _, err := markOfRead(t, s, test.q); !errors.Is(err, test.want) {
			t.Errorf("%v %v: %v, want %v", test.q.Match, test.q.Types, err, test.want)
		}
	}
}
