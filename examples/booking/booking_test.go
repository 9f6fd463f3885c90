package main

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client/aggregate/aggregatetest"
)

// stay is a booking of two nights in May.
func stay(id, room, guest, day int) booking {
	return booking{fmt.Sprint(id), fmt.Sprint(room), fmt.Sprint("g", guest), fmt.Sprintf("2027-05-%02d", day), 2}
}

func TestRules(t *testing.T) {
	b, overlapping := stay(1, 101, 1, 10), stay(2, 101, 2, 11)
	bookAfter := func(past ...firn.Draft) aggregatetest.Outcome {
		return aggregatetest.GivenQuery(t, b.rivals(), past...).When(b.book)
	}
	booked := func(b booking) firn.Draft { return b.event("Booked") }

	bookAfter(booked(stay(2, 101, 2, 8)), booked(stay(3, 101, 1, 12)), booked(stay(4, 102, 1, 10))).Then(booked(b))
	bookAfter(booked(overlapping)).ThenError(errRoomTaken)
	bookAfter(booked(overlapping), overlapping.event("Cancelled")).Then(booked(b))
	bookAfter(booked(stay(2, 102, 1, 1)), booked(stay(3, 103, 1, 1)), booked(stay(4, 104, 1, 1))).ThenError(errTooMany)
	bookAfter(booked(b)).Then()

	aggregatetest.Given(t, bookings, booked(b)).When(cancel).Then(b.event("Cancelled"))
	aggregatetest.Given(t, bookings, booked(b), b.event("Cancelled")).When(cancel).Then()
}

func request(service http.Handler, method string, b booking) int {
	w := httptest.NewRecorder()
	service.ServeHTTP(w, httptest.NewRequest(method, "/bookings/"+b.ID, bytes.NewReader(b.event("").Data)))
	return w.Code
}

func TestRequests(t *testing.T) {
	service, first, second := routes(firn.Memory()), stay(1, 101, 1, 1), stay(2, 101, 2, 2)
	for i, step := range []struct {
		method  string
		booking booking
		want    int
	}{
		{"PUT", first, 200}, {"PUT", first, 200}, {"PUT", second, 409}, {"DELETE", second, 404},
		{"PUT", stay(1, 102, 3, 1), 409}, // the id is in use
		{"PUT", stay(3, 102, 3, 32), 400},
		{"DELETE", first, 200}, {"PUT", second, 200},
	} {
		if got := request(service, step.method, step.booking); got != step.want {
			t.Errorf("step %d, %+v: status %d", i+1, step, got)
		}
	}
}

const racers = 16

// raced holds appends back until all racers have decided.
type raced struct {
	firn.Store
	appends atomic.Int64
	start   chan struct{}
}

func (r *raced) Append(ctx context.Context, writes ...firn.Write) (firn.Appended, error) {
	if r.appends.Add(1) == racers {
		close(r.start)
	}
	<-r.start
	return r.Store.Append(ctx, writes...)
}

func TestRaces(t *testing.T) {
	for want, wish := range map[int64]func(i int) booking{
		1:                func(i int) booking { return stay(i, 101, i, 1+i%2) },
		bookingsPerGuest: func(i int) booking { return stay(i, i, 1, 1) },
		racers:           func(i int) booking { return stay(i, i, i, 1) },
	} {
		service := routes(&raced{Store: firn.Memory(), start: make(chan struct{})})
		var booked atomic.Int64
		var all sync.WaitGroup
		for i := range racers {
			all.Go(func() {
				if request(service, "PUT", wish(i)) == http.StatusOK {
					booked.Add(1)
				}
			})
		}
		all.Wait()
		if booked.Load() != want {
			t.Errorf("%d bookings succeeded, want %d", booked.Load(), want)
		}
	}
}
