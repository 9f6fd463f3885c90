//go:build integration

package loans

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/internal/deploy"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/servertest"
)

func TestDesk(t *testing.T) {
	db := servertest.Start(t, 1).Dial()
	for name, test := range map[string]func(*testing.T, *client.Client){
		"rules hold in a race": race, "repeated commands": repeat, "overdue": overdue, "members": members,
	} {
		t.Run(name, func(t *testing.T) { test(t, db) })
	}
}

var later = time.Now().Add(14 * 24 * time.Hour)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// apply does what firn apply does with some of the desk's files.
func apply(t *testing.T, db *client.Client, names ...string) {
	t.Helper()
	var files []deploy.File
	for _, name := range names {
		text, err := os.ReadFile("../definitions/" + name)
		must(t, err)
		files = append(files, deploy.File{Path: name, Text: text})
	}
	set, err := deploy.Load(files, server.Parsers())
	must(t, err)
	plan, err := deploy.NewPlan(t.Context(), db, set, deploy.Options{})
	must(t, err)
	_, err = plan.Apply(t.Context(), db)
	must(t, err)
}

func race(t *testing.T, db *client.Client) {
	winners := func(wish func(n string) Loan) int32 {
		var granted atomic.Int32
		var desks sync.WaitGroup
		for n := range 6 {
			desks.Go(func() {
				loan := wish(fmt.Sprint(n))
				if _, err := Lend(t.Context(), db, loan.Book+"-"+loan.Member, loan); err == nil {
					granted.Add(1)
				} else if !errors.Is(err, ErrRefused) {
					t.Error(err)
				}
			})
		}
		desks.Wait()
		return granted.Load()
	}
	if n := winners(func(n string) Loan { return Loan{"emma", "member" + n, later} }); n != 1 {
		t.Errorf("one book was lent %d times", n)
	}
	if n := winners(func(n string) Loan { return Loan{"book" + n, "ann", later} }); n != 3 {
		t.Errorf("a member got %d books, want 3", n)
	}
}

func repeat(t *testing.T, db *client.Client) {
	ctx, loan := t.Context(), Loan{"ulysses", "bob", later}
	if _, err := GiveBack(ctx, db, "1"); !errors.Is(err, ErrRefused) {
		t.Errorf("giving back what was not lent: %v", err)
	}
	first, err := Lend(ctx, db, "1", loan)
	must(t, err)
	_, err = GiveBack(ctx, db, "1")
	must(t, err)
	_, err = Lend(ctx, db, "2", Loan{"ulysses", "eve", later})
	must(t, err)

	if again, err := Lend(ctx, db, "1", loan); err != nil || !again.Repeated || again.Position != first.Position {
		t.Errorf("lending again: %+v, %v; want the first result", again, err)
	}
	if again, err := GiveBack(ctx, db, "1"); err != nil || !again.Repeated {
		t.Errorf("giving back again: %+v, %v; want the first result", again, err)
	}
	if deadline, err := db.Schedule(ctx, "loan-1/due"); err != nil || deadline.State != firn.ScheduleCancelled {
		t.Errorf("the deadline is %v, %v; want cancelled", deadline.State, err)
	}
}

func overdue(t *testing.T, db *client.Client) {
	ctx, stop := context.WithTimeout(t.Context(), time.Minute)
	defer stop()
	apply(t, db, "loans.yaml", "reminders.yaml")
	testenv.Await(t, "the view", func() bool { _, err := Overdue(ctx, db, firn.Point{}); return err == nil })
	ended := make(chan error, 1)
	go func() { ended <- Remind(ctx, db) }()
	lent, err := Lend(ctx, db, "3", Loan{"walden", "joe", time.Now().Add(200 * time.Millisecond)})
	must(t, err)
	var reminded firn.Point
	for m, err := range db.Subscribe(ctx, firn.Query{Stream: "loan-3", Types: []string{"Reminded"}}) {
		must(t, err)
		if m.Mark == nil {
			reminded = firn.MomentPoint(m.Event.Time)
			break
		}
	}
	_, err = GiveBack(ctx, db, "3")
	must(t, err)

	for _, want := range []struct {
		at     firn.Point
		story  []string
		listed int
	}{
		{firn.PositionPoint(lent.Position), []string{"Lent"}, 0},
		{reminded, []string{"Lent", "Overdue", "Reminded"}, 1},
		{firn.Point{}, []string{"Lent", "Overdue", "Reminded", "Returned"}, 0},
	} {
		if story, err := Story(ctx, db, "3", want.at); err != nil || !slices.Equal(story, want.story) {
			t.Errorf("at %v the story is %v, %v; want %v", want.at, story, err, want.story)
		}
		if rows, err := Overdue(ctx, db, want.at); err != nil || len(rows) != want.listed || len(rows) > 0 && rows[0][0] != "walden" {
			t.Errorf("at %v the list is %v, %v; want walden %d times", want.at, rows, err, want.listed)
		}
	}
	stop()
	must(t, <-ended)
}

func members(t *testing.T, db *client.Client) {
	ctx := t.Context()
	wantProfile := func(want map[string]string) {
		t.Helper()
		if got, err := Profile(ctx, db, "ann"); err != nil || !maps.Equal(got, want) {
			t.Errorf("the profile is %v, %v; want %v", got, err, want)
		}
	}
	_, err := Join(ctx, db, "ann", "Ann Lee")
	must(t, err)
	if _, err := Join(ctx, db, "ann", "Ann Other"); !errors.Is(err, firn.ErrConflict) {
		t.Errorf("joining twice: %v, want a conflict", err)
	}
	wantProfile(map[string]string{"name": "Ann Lee"})
	apply(t, db, "members.yaml")
	wantProfile(map[string]string{"fullName": "Ann Lee", "language": "en"})
}
