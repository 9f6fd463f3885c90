package aggregate_test

import (
	"errors"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client/aggregate"
	"github.com/firndb/firn/client/aggregate/aggregatetest"
)

// These tests are the usual examples of rules across streams. Invoice numbers are in query_test.go.

var (
	errMissing = errors.New("there is no such thing")
	errTaken   = errors.New("taken")
	errFull    = errors.New("the course is full")
	errBusy    = errors.New("the student has too many courses")
	errExpired = errors.New("expired")
)

// rule is a command that appends one event, unless the state forbids it.
type rule[S any] struct {
	t      *testing.T
	query  aggregate.Query[S]
	event  firn.Draft
	refuse func(S) error
}

func (r rule[S]) decide(s S) ([]firn.Write, error) { return writeTo("decided-1", r.event), r.refuse(s) }

func (r rule[S]) accepts(past ...firn.Draft) {
	r.t.Helper()
	aggregatetest.GivenQuery(r.t, r.query, past...).When(r.decide).Then(r.event)
}

func (r rule[S]) refuses(want error, past ...firn.Draft) {
	r.t.Helper()
	aggregatetest.GivenQuery(r.t, r.query, past...).When(r.decide).ThenError(want)
}

// loses expects that the last past event forbids the command, even if it comes between the read
// and the append.
func (r rule[S]) loses(want error, past ...firn.Draft) {
	r.t.Helper()
	r.refuses(want, past...)
	db, decisions := firn.Memory(), 0
	mustAppend(r.t, db, "past-1", past[:len(past)-1]...)
	_, err := r.query.Decide(r.t.Context(), db, firn.NewID(), func(s S) ([]firn.Write, error) {
		if decisions++; decisions == 1 {
			mustAppend(r.t, db, "rival-1", past[len(past)-1])
		}
		return r.decide(s)
	})
	if decisions != 2 || !errors.Is(err, want) {
		r.t.Errorf("%d decisions, error %v; want 2, %v", decisions, err, want)
	}
}

var decisionTime = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)

func ago(age time.Duration, d firn.Draft) firn.Draft {
	d.Occurred = decisionTime.Add(-age)
	return d
}

// lastWith is a query whose state is the last event with all of these tags.
func lastWith(tags ...string) aggregate.Query[firn.Event] {
	return aggregate.Query[firn.Event]{
		Match: firn.Match{{Tags: tags}}, Last: true,
		Apply: func(_, e firn.Event) (firn.Event, error) { return e, nil },
	}
}

func TestCourseSubscriptions(t *testing.T) {
	type state struct {
		capacity, students, courses int
		subscribed                  bool
	}
	capacity := func(n int) firn.Draft { return tagged("CapacitySet", n, "course:c1") }
	subscribed := func(course, student string) firn.Draft {
		return tagged("Subscribed", "{}", "course:"+course, "student:"+student)
	}
	query := aggregate.Query[state]{
		Match: firn.Match{
			{Types: []string{"CapacitySet", "Subscribed"}, Tags: []string{"course:c1"}},
			{Types: []string{"Subscribed"}, Tags: []string{"student:s1"}},
		},
		Apply: func(s state, e firn.Event) (_ state, err error) {
			switch {
			case e.Type == "CapacitySet":
				s.capacity, err = strconv.Atoi(string(e.Data))
			case !slices.Contains(e.Tags, "student:s1"):
				s.students++
			case !slices.Contains(e.Tags, "course:c1"):
				s.courses++
			default:
				s.subscribed = true
			}
			return s, err
		},
	}
	r := rule[state]{t, query, subscribed("c1", "s1"), func(s state) error {
		switch {
		case s.capacity == 0:
			return errMissing
		case s.subscribed:
			return errTaken
		case s.students >= s.capacity:
			return errFull
		case s.courses >= 5:
			return errBusy
		}
		return nil
	}}
	r.accepts(capacity(1), subscribed("c10", "s2"))
	r.refuses(errMissing, tagged("CapacitySet", 9, "course:c2"))
	r.loses(errTaken, capacity(2), r.event)
	r.loses(errFull, capacity(1), subscribed("c1", "s2"))
	r.loses(errFull, capacity(2), subscribed("c1", "s2"), capacity(1))
	r.loses(errBusy, capacity(1), subscribed("c2", "s1"), subscribed("c3", "s1"), subscribed("c4", "s1"), subscribed("c5", "s1"), subscribed("c6", "s1"))
}

func TestUniqueUsername(t *testing.T) {
	const retention = 72 * time.Hour
	r := rule[firn.Event]{t, lastWith("name:ann"), tagged("Registered", `"ann"`, "name:ann"), func(last firn.Event) error {
		if string(last.Data) == `"ann"` || decisionTime.Sub(last.Occurred) < retention {
			return errTaken
		}
		return nil
	}}
	closed := tagged("Closed", "null", "name:ann")
	r.accepts(tagged("Registered", `"bob"`, "name:bob"))
	r.accepts(r.event, ago(retention, closed))
	r.accepts(r.event, ago(retention, tagged("Renamed", `"bob"`, "name:ann", "name:bob")))
	r.refuses(errTaken, r.event, ago(time.Hour, closed))
	r.loses(errTaken, r.event)
	r.loses(errTaken, tagged("Renamed", `"ann"`, "name:bob", "name:ann"))
}

func TestRequestToken(t *testing.T) {
	r := rule[firn.Event]{t, lastWith("request:r1"), tagged("OrderPlaced", "{}", "order:2", "request:r1"), func(last firn.Event) error {
		if last.Type != "" {
			return errTaken
		}
		return nil
	}}
	r.accepts(tagged("OrderPlaced", "{}", "order:1", "request:r0"))
	r.loses(errTaken, tagged("OrderPlaced", "{}", "order:1", "request:r1"))
}

func TestOptInToken(t *testing.T) {
	r := rule[firn.Event]{t, lastWith("mail:a", "token:1"), tagged("Confirmed", "{}", "mail:a", "token:1"), func(last firn.Event) error {
		switch {
		case last.Type == "":
			return errMissing
		case last.Type == "Confirmed":
			return errTaken
		case decisionTime.Sub(last.Occurred) > time.Hour:
			return errExpired
		}
		return nil
	}}
	sent := ago(time.Minute, tagged("TokenSent", "{}", "mail:a", "token:1"))
	r.accepts(sent)
	r.refuses(errMissing)
	r.refuses(errMissing, ago(time.Minute, tagged("TokenSent", "{}", "mail:b", "token:1")))
	r.refuses(errExpired, ago(2*time.Hour, sent))
	r.loses(errTaken, sent, r.event)
}

func TestDynamicPrice(t *testing.T) {
	const grace = 10 * time.Minute
	type validPrices map[string][]string
	query := aggregate.Query[validPrices]{
		Initial: func() validPrices { return validPrices{} },
		Apply: func(valid validPrices, e firn.Event) (validPrices, error) {
			product := e.Tags[0]
			if decisionTime.Sub(e.Occurred) > grace {
				delete(valid, product)
			}
			valid[product] = append(valid[product], string(e.Data))
			return valid, nil
		},
	}
	shown := map[string]string{"product:pen": "3", "product:ink": "5"}
	for product := range shown {
		query.Match = append(query.Match, firn.MatchItem{Types: []string{"Priced"}, Tags: []string{product}})
	}
	r := rule[validPrices]{t, query, tagged("Ordered", 8, "product:pen", "product:ink"), func(valid validPrices) error {
		for product, price := range shown {
			if !slices.Contains(valid[product], price) {
				return errExpired
			}
		}
		return nil
	}}
	pen, ink, dearer := tagged("Priced", 3, "product:pen"), tagged("Priced", 5, "product:ink"), tagged("Priced", 6, "product:ink")
	r.accepts(pen, ink, r.event)
	r.accepts(pen, ink, ago(grace, dearer))
	r.refuses(errExpired, pen, dearer)
	r.loses(errExpired, pen, ink, ago(2*grace, dearer))
}
