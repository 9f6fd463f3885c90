package main

import (
	"encoding/json"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client/aggregate"
)

const bookingsPerGuest = 3

// refusal is an error that comes from a rule of the hotel.
type refusal string

func (r refusal) Error() string { return string(r) }

const (
	errRoomTaken refusal = "the room is taken on one of these nights"
	errTooMany   refusal = "the guest has too many bookings"
)

// active are bookings that were not cancelled, by id.
type active map[string]booking

func newActive() active { return active{} }

func (a active) apply(e firn.Event) (active, error) {
	var b booking
	err := json.Unmarshal(e.Data, &b)
	switch e.Type {
	case "Booked":
		a[b.ID] = b
	case "Cancelled":
		delete(a, b.ID)
	}
	return a, err
}

// rivals selects the bookings that could forbid this one: those of its guest, and those of its
// room on one of its nights. No other booking is read, or makes Decide try again.
func (b booking) rivals() aggregate.Query[active] {
	q := aggregate.Query[active]{Initial: newActive, Apply: active.apply}
	for _, tag := range append(b.nightTags(), "guest:"+b.Guest) {
		q.Match = append(q.Match, firn.MatchItem{Types: []string{"Booked", "Cancelled"}, Tags: []string{tag}})
	}
	return q
}

func (b booking) book(rivals active) ([]firn.Write, error) {
	if rivals[b.ID] == b {
		return nil, nil // the request came twice
	}
	nights := b.nightTags()
	for _, other := range rivals {
		if slices.ContainsFunc(other.nightTags(), func(n string) bool { return slices.Contains(nights, n) }) {
			return nil, errRoomTaken
		}
	}
	if len(rivals) >= bookingsPerGuest { // none shares a night, so all are the guest's
		return nil, errTooMany
	}
	return []firn.Write{firn.To(bookings.Stream(b.ID), firn.None, b.event("Booked"))}, nil
}

// Cancelling concerns one booking, so its stream is enough.
var bookings = aggregate.Type[active]{Category: "booking", Initial: newActive, Apply: active.apply}

func cancel(a aggregate.Aggregate[active]) ([]firn.Draft, error) {
	if !a.Exists {
		return nil, firn.Errorf(firn.ErrNotFound, "there is no booking %q", a.ID)
	}
	if b, ok := a.State[a.ID]; ok {
		return []firn.Draft{b.event("Cancelled")}, nil
	}
	return nil, nil
}
