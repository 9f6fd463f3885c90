package check

import (
	"fmt"
	"math/rand/v2"

	"github.com/firndb/firn"
)

// Exclusive is the promise that of two decisions which exclude each other at most one succeeds.
// It is checked by the log alone, without regard to conditions and marks: each room of a
// [Decider] is booked and freed in turn.
const Exclusive = "exclusive"

// The types of the events of rooms.
const (
	RoomBooked = "RoomBooked"
	RoomFreed  = "RoomFreed"
)

// Decider makes up tags, queries, conditions and decisions for one client of a random test.
// Clients with the same scope use the same few tags, so that they often conflict.
type Decider struct {
	Random *rand.Rand
	Scope  string
	Client int
	Types  []string // of the events that the test appends
}

// Tags returns none to three tags. Some are much rarer than others, and one is the prefix of another.
func (d *Decider) Tags() (tags []string) {
	for _, oneIn := range []int{2, 4, 20} {
		if d.Random.IntN(oneIn) == 0 {
			tags = append(tags, fmt.Sprint(d.Scope, ":", oneIn))
		}
	}
	return tags
}

// Type returns one of Types.
func (d *Decider) Type() string { return d.Types[d.Random.IntN(len(d.Types))] }

// Match returns a query of one or two items, each with tags, a type, or both.
func (d *Decider) Match() firn.Match {
	match := make(firn.Match, 1+d.Random.IntN(2))
	for i := range match {
		match[i].Tags = d.Tags()
		if match[i].Tags == nil || d.Random.IntN(3) == 0 {
			match[i].Types = []string{d.Type()}
		}
	}
	return match
}

// Conditions returns mostly no condition, otherwise one or several, after seen or earlier.
func (d *Decider) Conditions(seen firn.Position) (conditions []firn.Write) {
	for d.Random.IntN(4) == 0 {
		match, after := d.Match(), seen
		switch d.Random.IntN(10) {
		case 0:
			match = firn.Match{{All: true}}
		case 1, 2:
			after = 0
		case 3, 4:
			after -= min(after, firn.Position(d.Random.IntN(100)))
		}
		conditions = append(conditions, firn.UnlessSince(match, firn.Mark{At: after}))
	}
	return conditions
}

// Room returns the query for the last event of one of two rooms.
func (d *Decider) Room() firn.Query {
	room := firn.MatchItem{Tags: []string{fmt.Sprint(d.Scope, ":room", d.Random.IntN(2))}}
	return firn.Query{Match: firn.Match{room}, Backwards: true, Limit: 1, Mark: new(firn.Mark)}
}

// Decide books the room if its read has shown it to be free, and frees it otherwise. Each client
// writes to its own stream, so only the condition keeps two of them apart.
func (d *Decider) Decide(room firn.Query, shown []firn.Event) []firn.Write {
	draft := firn.Draft{ID: firn.NewID(), Type: RoomBooked, Data: []byte("{}"), Tags: room.Match[0].Tags}
	if len(shown) > 0 && shown[0].Type == RoomBooked {
		draft.Type = RoomFreed
	}
	return []firn.Write{firn.To(fmt.Sprint("desk-", d.Scope, "-", d.Client), firn.Any, draft), firn.UnlessSince(room.Match, *room.Mark)}
}

func checkRooms(log []firn.Event, faults *faults) {
	booked := map[string]bool{}
	for i := range log {
		if e := &log[i]; (e.Type == RoomBooked || e.Type == RoomFreed) && len(e.Tags) > 0 {
			room, books := e.Tags[0], e.Type == RoomBooked
			if booked[room] == books {
				faults.add(Exclusive, "position %d is the second %s in a row for %s", e.Position, e.Type, room)
			}
			booked[room] = books
		}
	}
}
