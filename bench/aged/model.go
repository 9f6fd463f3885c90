package aged

import (
	"bytes"
	"iter"
	"math/rand/v2"
	"slices"

	"github.com/firndb/firn"
)

// model says what one store must answer.
type model struct {
	*eventLog
	worn    bool
	limited bool            // sessions have maxAge
	deleted map[stream]bool // by a workload
	erased  int             // the number of customers that are erased, from firstErased on
}

// firstErased skips the customers of the huge streams.
const firstErased = hugeStreams

func newModel(l *eventLog, worn bool) model {
	m := model{eventLog: l, worn: worn, limited: worn, deleted: map[stream]bool{}}
	if worn {
		m.erased = l.wear().erasures
	}
	return m
}

func (m *model) visible(event int) bool {
	s := m.events[event].stream
	removed := m.worn && s.removal() != nil
	expired := m.limited && m.isOldSession(event)
	return !removed && !expired && !m.deleted[s]
}

// matching returns up to limit visible events that match, from an event on.
func (m *model) matching(from, limit int, match func(event int) bool) (events []int) {
	for i := from; i < len(m.events) && len(events) < limit; i++ {
		if match(i) && m.visible(i) {
			events = append(events, i)
		}
	}
	return events
}

func anyEvent(int) bool { return true }

func (m *model) inCategory(category string) func(int) bool {
	return func(event int) bool { return m.events[event].stream.category() == category }
}

func (m *model) ofStream(s stream) (events []int) {
	for i := int(m.last[s]); i >= 0 && m.visible(i); i = int(m.events[i].previous) {
		events = append(events, i)
	}
	slices.Reverse(events)
	return events
}

func (m *model) ofCustomer(customer int) (events []int) {
	for s := customer; s < len(m.last); s += m.customers() {
		events = append(events, m.ofStream(stream(s))...)
	}
	slices.Sort(events)
	return events
}

// pickStream returns a stream that has visible events in the young store and in the worn one.
func (m *model) pickStream(random *rand.Rand, category string) stream {
	for {
		s := stream(random.IntN(len(m.last)))
		survives := s.removal() == nil && !m.isOldSession(int(m.last[s]))
		if survives && s.category() == category && !m.deleted[s] {
			return s
		}
	}
}

func (m *model) pickCustomer(random *rand.Rand) int {
	return hugeStreams + random.IntN(m.customers()-hugeStreams)
}

func (m *model) wantData(event int) []byte {
	customer := m.customerOf(m.events[event].stream)
	return m.data(event, customer >= firstErased && customer < firstErased+m.erased)
}

func (m *model) checkEvent(got *firn.Event, event int) error {
	want := m.events[event]
	if got.Position != positionOf(event) || got.Stream != want.stream.name() || got.Revision != firn.Revision(want.revision) {
		return wrongAnswer("revision %d of %s at position %d; want revision %d of %s at position %d",
			got.Revision, got.Stream, got.Position, want.revision, want.stream.name(), positionOf(event))
	}
	if data := m.wantData(event); got.Type != typeOf(event) || !bytes.Equal(got.Data, data) {
		return wrongAnswer("%s %s at position %d; want %s %s", got.Type, got.Data, got.Position, typeOf(event), data)
	}
	return nil
}

// checkEvents fails unless got is exactly the wanted events. It returns their number.
func (m *model) checkEvents(got iter.Seq2[firn.Event, error], want []int) (count int, _ error) {
	for e, err := range got {
		if err != nil {
			return 0, err
		}
		if count == len(want) {
			return 0, wrongAnswer("an extra event at position %d", e.Position)
		}
		if err := m.checkEvent(&e, want[count]); err != nil {
			return 0, err
		}
		count++
	}
	if count < len(want) {
		return 0, wrongAnswer("%d events; want %d", count, len(want))
	}
	return count, nil
}

func positionOf(event int) firn.Position { return firn.Position(event + 1) }

func wrongAnswer(format string, args ...any) error {
	return firn.Errorf(firn.ErrInternal, "wrong answer: got "+format, args...)
}
