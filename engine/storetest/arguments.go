package storetest

import (
	"slices"
	"time"

	"github.com/firndb/firn"
)

// testArguments: the caller overwrites its arguments as soon as a call has returned.
func testArguments(s *tester) {
	d := firn.Draft{Type: "T", Data: []byte(`1`), Metadata: []byte(`1`), Tags: []string{"a"}}
	s.append(firn.To("argument-1", firn.Any, d))
	d.Data[0], d.Metadata[0], d.Tags[0] = '2', '2', "b"
	if e := s.read(firn.Query{Stream: "argument-1"})[0]; string(e.Data) != "1" || string(e.Metadata) != "1" || !slices.Equal(e.Tags, []string{"a"}) {
		s.t.Errorf("the stored event has changed with its draft: %s", eventLine(e))
	}

	match := firn.Match{{Types: []string{"T"}, Tags: []string{"a"}}}
	byType := firn.Query{All: true, Types: []string{"T"}, StreamPrefixes: []string{"argument-"}, Match: match}
	byPrefix := firn.Query{All: true, TypePrefixes: []string{"T"}}
	reads := s.Read(s.t.Context(), byType)
	prefixed := s.Read(s.t.Context(), byPrefix)
	messages := s.Subscribe(s.t.Context(), byType)
	streams := s.Streams(s.t.Context(), firn.StreamQuery{Match: &match})
	byType.Types[0], byType.StreamPrefixes[0], byPrefix.TypePrefixes[0] = "X", "X", "X"
	match[0].Types[0], match[0].Tags[0] = "X", "X"

	if got, err := collect(reads); len(got) != 1 {
		s.t.Errorf("the read has %d events (%v), want 1", len(got), err)
	}
	if got, err := collect(prefixed); len(got) != 1 {
		s.t.Errorf("the read by prefix has %d events (%v), want 1", len(got), err)
	}
	if got, err := collect(streams); len(got) != 1 {
		s.t.Errorf("the list has %d streams (%v), want 1", len(got), err)
	}
	for first, err := range messages {
		if first.Event.Stream != "argument-1" {
			s.t.Errorf("the subscription begins with %+v (%v), want the event", first, err)
		}
		break
	}

	s.sub("of a schedule", func(s *tester) {
		if _, ok := s.Store.(firn.Scheduler); !ok {
			return
		}
		id := firn.NewID()
		schedule := func() firn.Write {
			w := firn.ScheduleIn("argument", time.Hour, firn.To("argument-2", firn.Any, firn.Draft{Type: "T", Data: []byte(`1`)}))
			w.Schedule.ID = id
			return w
		}
		first := schedule()
		s.append(first)
		*first.Schedule.In, first.Schedule.Writes[0].Drafts[0].Data[0] = time.Minute, '2'
		if !s.append(schedule()).Repeated {
			s.t.Error("the same schedule was not taken for a retry")
		}
	})
}
