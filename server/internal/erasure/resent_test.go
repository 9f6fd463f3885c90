//go:build integration

package erasure_test

import (
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/server/internal/erasure"
)

// purge has both nodes confirm a purge.
func (s *shop) purge(p erasure.Purged, backupsDropped bool) {
	s.t.Helper()
	ctx := s.t.Context()
	s.must(s.BeginPurge(ctx))
	at, err := s.LastPurge(ctx)
	s.must(err)
	p.Nodes = []string{"n1", "n2"}
	s.must(s.RecordPurged(ctx, at, p, backupsDropped))
}

func (s *shop) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func TestANewLeaderFindsResentValuesInItsLog(t *testing.T) {
	order := func(expect firn.Expectation, data string) command.Write {
		d := firn.Draft{ID: firn.NewID(), Type: "Placed", Data: []byte(data)}
		return command.Write{Stream: []byte("order-0"), Expect: expect, Records: [][]byte{record.AppendDraft(nil, &d)}}
	}
	unless := func(tags ...string) command.Write {
		return command.Write{Condition: &firn.Condition{FailIfEventsMatch: firn.Match{{Tags: tags}}}}
	}
	const personal, nameless, other = `{"customer":0,"name":"Ada"}`, `{"customer":0}`, `{"customer":1,"name":"Bo"}`
	original := order(firn.Any, personal)
	for name, c := range map[string]struct {
		writes []command.Write
		purged bool
	}{
		"a retry":                    {[]command.Write{original}, false},
		"a conflict":                 {[]command.Write{order(firn.None, personal)}, false},
		"a new event":                {[]command.Write{order(firn.Any, personal)}, true},
		"another person":             {[]command.Write{order(firn.None, other), unless("mail:bo")}, true},
		"a value in a condition":     {[]command.Write{order(firn.None, nameless), unless("mail:ada")}, false},
		"the subject in a condition": {[]command.Write{order(firn.None, nameless), unless("customer:0")}, true},
		"both in a condition":        {[]command.Write{order(firn.None, "{}"), unless("customer:0", "mail:ada")}, false},
	} {
		t.Run(name, func(t *testing.T) {
			s, log := newShop(t), map[uint64][]byte{}
			s.define(rules)
			s.before = func(item command.Item) error {
				applied, _ := s.Store.Engine().Applied()
				_, at := s.Store.Engine().Head()
				log[applied+1] = command.AppendEntry(nil, record.Micros(at), command.AppendItem(nil, item))
				return nil
			}
			send := func(writes ...command.Write) {
				item := &command.Append{Writes: writes}
				s.must(s.before(item))
				s.Apply(item)
			}
			send(original)
			e, err := s.erase(ada)
			s.must(err)
			s.purge(erasure.Purged{}, false)
			send(c.writes...)

			s.lead()
			s.must(s.CheckLog(t.Context(), func(index uint64) (engine.Entry, bool, error) {
				return engine.Entry{Data: log[index]}, log[index] != nil, nil
			}))
			if e, err = s.Find(t.Context(), e.ID, []string{"n1"}); err != nil || e.Purged() != c.purged {
				t.Errorf("purged is %t, %v", e.Purged(), err)
			}
		})
	}
}
