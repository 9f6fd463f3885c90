package main

import (
	"encoding/json"
	"time"

	"github.com/firndb/firn"
)

const nightsMax = 30

// booking is the data of the events Booked and Cancelled.
type booking struct {
	ID      string `json:"id"`
	Room    string `json:"room"`
	Guest   string `json:"guest"`
	Arrival string `json:"arrival"`
	Nights  int    `json:"nights"`
}

func (b booking) check() error {
	switch _, err := time.Parse(time.DateOnly, b.Arrival); {
	case err != nil:
		return firn.Errorf(firn.ErrInvalid, "the arrival is %q; give a date such as 2027-05-01", b.Arrival)
	case b.Nights < 1 || b.Nights > nightsMax:
		return firn.Errorf(firn.ErrInvalid, "%d nights; book 1 to %d", b.Nights, nightsMax)
	case b.Room == "" || b.Guest == "":
		return firn.Errorf(firn.ErrInvalid, "name a room and a guest")
	}
	return nil
}

// nightTags returns one tag for each night in the room, because a query cannot ask whether
// periods overlap. The booking must have passed check.
func (b booking) nightTags() (tags []string) {
	arrival, _ := time.Parse(time.DateOnly, b.Arrival)
	for i := range b.Nights {
		tags = append(tags, "night:"+b.Room+"/"+arrival.AddDate(0, 0, i).Format(time.DateOnly))
	}
	return tags
}

// event is the only place that makes events, so that none lacks a tag.
func (b booking) event(typ string) firn.Draft {
	data, _ := json.Marshal(b) // strings and an int cannot fail
	return firn.Draft{Type: typ, Data: data, Tags: append(b.nightTags(), "room:"+b.Room, "guest:"+b.Guest)}
}
