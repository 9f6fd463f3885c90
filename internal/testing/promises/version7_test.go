//go:build integration

package promises

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/internal/testing/testenv"
)

const (
	longAmount  = "123456789012345678901234567890.123456789012345678"
	monthEndKey = "month-end/" // followed by the round

	// version7Heading is the first line of [listingVersion7]. Listings of earlier releases lack it.
	version7Heading = "conserved, unique and long"
)

var monthEndStart = time.Date(2201, time.February, 1, 0, 0, 0, 0, time.UTC)

func named(stream, email string) firn.Write {
	return firn.To(stream, firn.Any, firn.Draft{Type: "Named", Data: fmt.Appendf(nil, `{"email":%q}`, email)})
}

// appendOnceIndexed repeats an append while the node builds its index of unique values.
func appendOnceIndexed(t *testing.T, db *client.Client, w firn.Write) (err error) {
	t.Helper()
	testenv.Await(t, "the index of unique values", func() bool {
		_, err = db.Append(t.Context(), w)
		return !errors.Is(err, firn.ErrUnavailable)
	})
	return err
}

// listingVersion7 continues [listingVersion6]: with long decimals, sums of an optional field, and
// schedules for the end of a month. [listing] has the states of the folds.
func listingVersion7(t *testing.T, db *client.Client) string {
	t.Helper()
	l := &lister{db: db, ctx: t.Context(), t: t}
	l.line(version7Heading)
	l.line("view books %s", rows(t, db, "SELECT _key, balance FROM books ORDER BY balance, _key"))
	l.line("view books, summed %s", rows(t, db, "SELECT sum(balance), sum(abs(balance)) FROM books"))
	l.line("view meals %s", rows(t, db, "SELECT _key, tips, tip FROM meals ORDER BY _key"))
	for s, err := range db.Schedules(l.ctx, firn.ScheduleQuery{State: firn.SchedulePending}) {
		l.must(err)
		if strings.HasPrefix(s.Key, monthEndKey) {
			l.line("schedule %s at %q in %s, catch up %v", s.Key, s.Recurrence.Cron, s.Recurrence.TimeZone, s.Recurrence.CatchUp)
		}
	}
	return l.text.String()
}

// usesVersion7 shows that the release's rules still refuse what they refused, and still take an event
// without the optional field.
func usesVersion7(t *testing.T, db *client.Client) {
	t.Helper()
	l := &lister{db: db, ctx: t.Context(), t: t}
	for what, w := range map[string]firn.Write{
		"money from nowhere":     moved("book-1", "0.000000000000000001"),
		"a value that is held":   named("login-other", "second1"),
		"a lock before any name": firn.To("login-nameless", firn.Any, firn.Draft{Type: "Locked"}),
	} {
		err := appendOnceIndexed(t, db, w)
		if e, ok := errors.AsType[*firn.Error](err); !ok || e.Constraint == nil {
			t.Errorf("%s: %v, want a refusal by the fold", what, err)
		}
	}
	l.must(appendOnceIndexed(t, db, named("login-other", "first1")))

	_, err := db.Append(l.ctx, moved("book-1", "-"+longAmount), moved("book-after", longAmount),
		firn.To("meal-1", firn.Any, firn.Draft{Type: "Paid", Data: []byte(`{"price":1}`)}))
	l.must(err)
	if got, want := rows(t, db, "SELECT balance FROM books WHERE _key = 'book-after'"), "[["+longAmount+"]]"; got != want {
		t.Errorf("the long balance is %s, want %s", got, want)
	}
	if got := rows(t, db, "SELECT tips = 0.2 FROM meals WHERE _key = 'meal-1'"); got != "[[1]]" {
		t.Errorf("after a meal without a tip, the view has %s", rows(t, db, "SELECT _key, tips FROM meals"))
	}
	state, err := db.State(l.ctx, firn.StateQuery{Stream: "meal-1"})
	l.must(err)
	if want := `{"paid":16.3,"tip":null}`; string(state.State) != want {
		t.Errorf("after a meal without a tip, the state is %s, want %s", state.State, want)
	}
}
