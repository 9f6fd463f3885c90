package aged

import (
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"math/rand/v2"
	"strconv"
	"time"

	"github.com/firndb/firn"
)

const (
	activeStreamsMax  = 10_000
	hugeStreams       = 4 // the first streams, which get 2% of the events
	eventsPerCustomer = 40
	regions           = 8

	day    = 24 * time.Hour
	maxAge = 365 * day
	// No event expires for this long after a store was filled, so the model needs no clock.
	stableFor = 30 * day

	commonType = "Changed"
	rareType   = "Refunded"

	// In a worn store, all events with one of these tags are hidden.
	tagExpired    = "plan:legacy"
	tagFewExpired = "plan:trial" // on a fortieth as many events
	tagDeleted    = "origin:test"
)

var eventTypes = []string{commonType, "Added", "Removed", "Checked", "Paid"}

// The properties of streams, customers and events are hashes of their numbers, with these salts.
const (
	saltStream = iota
	saltCustomer
	saltRef
	saltCategory
	saltRegion
	saltDeleted
	saltType
	saltAmount
	saltNote
	saltTrial
)

func hash(salt, n int) uint64 { return rand.NewPCG(uint64(n), uint64(salt)).Uint64() }

func uuid(salt, n int) string {
	var id firn.ID
	binary.BigEndian.PutUint64(id[:], hash(salt, n))
	binary.BigEndian.PutUint64(id[8:], hash(salt, ^n))
	return id.String()
}

// stream is the number of a stream, in the order of creation.
type stream int32

func (s stream) category() string {
	switch percent := hash(saltCategory, int(s)) % 100; {
	case s < hugeStreams:
		return "ledger"
	case percent < 40:
		return "order"
	case percent < 75:
		return "cart"
	case percent < 90:
		return "invoice"
	}
	return "session"
}

func (s stream) name() string   { return s.category() + "-" + uuid(saltStream, int(s)) }
func (s stream) region() int    { return int(hash(saltRegion, int(s)) % regions) }
func (s stream) refTag() string { return "ref:" + uuid(saltRef, int(s)) }

// removal returns how a worn store has removed the stream, or nil.
func (s stream) removal() firn.Life {
	switch percent := hash(saltDeleted, int(s)) % 100; {
	case s < hugeStreams || percent >= 10:
		return nil
	case percent == 0:
		return firn.Tombstone{}
	}
	return firn.Delete{}
}

func regionName(region int) string    { return "r" + strconv.Itoa(region) }
func regionTag(region int) string     { return "region:" + regionName(region) }
func customerTag(customer int) string { return "customer:" + uuid(saltCustomer, customer) }

// amountOf returns cents. They are odd, so that an amount has only one spelling.
func amountOf(event int) int { return int(hash(saltAmount, event)%10_000) | 1 }

func euros(cents int) string { return fmt.Sprintf("%d.%02d", cents/100, cents%100) }

func typeOf(event int) string {
	h := hash(saltType, event)
	if h%10_000 == 0 {
		return rareType
	}
	return eventTypes[h%uint64(len(eventTypes))]
}

// eventLog is the generated events. Event i has position i+1.
type eventLog struct {
	events []logEvent
	last   []int32 // each stream's last event
}

type logEvent struct {
	stream   stream
	revision int32
	previous int32 // in its stream; -1: none
}

// newEventLog interleaves streams of 5 to 20 events. One event in twenty returns to an earlier stream.
func newEventLog(events int) *eventLog {
	l := &eventLog{events: make([]logEvent, 0, events)}
	random := rand.New(rand.NewPCG(1, 1))
	active := make([]struct {
		stream stream
		left   int
	}, min(activeStreamsMax, events/100))
	for range hugeStreams {
		l.add(stream(len(l.last)))
	}
	for len(l.events) < events {
		switch percent := random.IntN(100); {
		case percent < 2:
			l.add(stream(random.IntN(hugeStreams)))
		case percent < 7:
			l.add(stream(random.IntN(len(l.last))))
		default:
			a := &active[random.IntN(len(active))]
			if a.left == 0 {
				a.stream, a.left = stream(len(l.last)), 5+random.IntN(16)
			}
			a.left--
			l.add(a.stream)
		}
	}
	return l
}

func (l *eventLog) add(s stream) {
	e := logEvent{stream: s, previous: -1}
	if int(s) == len(l.last) {
		l.last = append(l.last, 0)
	} else {
		e.previous, e.revision = l.last[s], l.events[l.last[s]].revision+1
	}
	l.last[s] = int32(len(l.events))
	l.events = append(l.events, e)
}

func (l *eventLog) customers() int          { return len(l.events) / eventsPerCustomer }
func (l *eventLog) customerOf(s stream) int { return int(s) % l.customers() }

// firstRecent is the first event that is younger than maxAge.
func (l *eventLog) firstRecent() int { return len(l.events) / 3 * 2 }

func (l *eventLog) isOldSession(event int) bool {
	return event < l.firstRecent() && l.events[event].stream.category() == "session"
}

// timeOf spreads the events over the three years before the store was filled.
func (l *eventLog) timeOf(event int, filled time.Time) time.Time {
	step := (maxAge - stableFor) / time.Duration(len(l.events)-l.firstRecent())
	age := step * time.Duration(len(l.events)-event)
	if event < l.firstRecent() {
		age += stableFor
	}
	return filled.Add(-age)
}

func (l *eventLog) data(event int, erased bool) []byte {
	s := l.events[event].stream
	customer := uuid(saltCustomer, l.customerOf(s))
	name := "Customer " + customer[:8]
	if erased {
		name = ""
	}
	b := append(make([]byte, 0, 224), `{"amount":`+euros(amountOf(event))...)
	b = append(b, `,"currency":"EUR","customer":"`+customer+`","name":"`+name+`","note":"entered in the web shop, receipt `...)
	for i := range 2 {
		b = hex.AppendEncode(b, binary.BigEndian.AppendUint64(nil, hash(saltNote, 2*event+i)))
	}
	return append(b, `","region":"`+regionName(s.region())+`"}`...)
}

func (l *eventLog) draft(event int) firn.Draft {
	e := l.events[event]
	tags := []string{customerTag(l.customerOf(e.stream)), regionTag(e.stream.region())}
	if e.revision == 0 {
		tags = append(tags, e.stream.refTag())
	}
	if e.stream.removal() != nil {
		tags = append(tags, tagDeleted)
	}
	if l.isOldSession(event) {
		tags = append(tags, tagExpired)
		if hash(saltTrial, event)%40 == 0 {
			tags = append(tags, tagFewExpired)
		}
	}
	return firn.Draft{Type: typeOf(event), Data: l.data(event, false), Tags: tags}
}
