//go:build integration

package web

import (
	"context"
	"net/http"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/fair"
)

// Routes are the methods and paths that the door answers.
func Routes() (all []string) {
	for _, r := range allRoutes() {
		all = append(all, r.method+" "+r.path)
	}
	return all
}

func (d *Door) Requests() int64  { return d.requests.Load() }
func (d *Door) BodyBytes() int64 { return int64(d.bytes.Used()) }

// Fail answers with an error.
func Fail(w http.ResponseWriter, err error, problems bool) {
	(&answer{ResponseWriter: w, problems: problems}).fail(err)
}

// BreakRead answers with n events and then an error.
func BreakRead(w http.ResponseWriter, accept string, e *firn.Event, n int, end error) {
	l := &lines{a: &answer{ResponseWriter: w}}
	l.form, _ = formOf([]string{accept})
	for range n {
		l.event(e)
	}
	l.a.fail(l.broken(end))
}

// Occupy counts calls as a user's, with as many parsed bodies as the node allows.
func (d *Door) Occupy(ctx context.Context, user fair.Party, calls int) (freeParsed func()) {
	d.calls.Take(user, calls)
	room, _ := d.parsed.AcquireMany(ctx, user, 3*parsedKiBMax)
	return room.Release
}
