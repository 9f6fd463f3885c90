//go:build integration

package servertest_test

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/servertest"
)

func checkpointOf(results ...firn.Appended) string {
	var all []string
	for _, done := range results {
		all = append(all, fmt.Sprint(done.Position, " ", done.Time.UTC().Format(time.RFC3339Nano)))
	}
	return "Firn-Checkpoint: " + strings.Join(all, ", ")
}

func wantStatus(t *testing.T, url, head string, status int, part string) {
	t.Helper()
	if answer, text := ask(t, "GET", url, head, ""); answer.StatusCode != status || !strings.Contains(text, part) {
		t.Errorf("%s with %s: got %d %.200s, want %d with %s", url, head, answer.StatusCode, text, status, part)
	}
}

func TestALostResultIsRefusedOnEveryNode(t *testing.T) {
	t.Parallel()
	ctx, db, dir := t.Context(), servertest.Start(t, 1).Dial(), t.TempDir()
	appendTo := func(db *client.Client, events int) firn.Appended {
		drafts := make([]firn.Draft, events)
		for i := range drafts {
			drafts[i].Type = "A"
		}
		return succeeds(db.Append(ctx, firn.To("a-1", firn.Any, drafts...)))(t)
	}
	survived := appendTo(db, 1)
	to, _ := restoreBackup(t, dir, takeBackup(t, db, "", dir))
	lost, mark := appendTo(db, 50), caughtUp(t, db, firn.Query{All: true, From: firn.EndPoint()})

	join := ""
	c := servertest.StartWith(t, 3, func(i int, c *server.Config) {
		c.Heartbeat = time.Second
		if i == 0 {
			join, c.Dir, c.Bootstrap = c.Listen.Client, to, c.Bootstrap[:1]
		} else {
			c.Bootstrap, c.Join = nil, join
		}
	})
	restored := servertest.Dial(t, c.Addresses, client.Options{Timeout: time.Minute})
	servertest.Agree(t, restored, c.Address(0), c.Address(1), c.Address(2))
	for _, events := range []int{0, 1, 100} { // the lost position is unused, unused with a later time, and used again
		newest := survived
		if events > 0 {
			newest = appendTo(restored, events)
		}
		for node := range 3 {
			for _, path := range []string{"/v1/events?wait-for=", "/v1/state?stream=a-1&at=@", "/streams/a-1?wait-for="} {
				url := "http://" + c.HTTP(node) + path
				wantStatus(t, fmt.Sprint(url, newest.Position), checkpointOf(survived, newest), http.StatusOK, "")
				wantStatus(t, fmt.Sprint(url, lost.Position), checkpointOf(newest, lost), http.StatusConflict, "other-history")
			}
		}

		after := func(result firn.Appended) error {
			_, err := numbersOf(ctx, restored, firn.Query{All: true, From: firn.PositionPoint(result.Position + 1), CheckpointTime: result.Time})
			return err
		}
		if kept, gone := after(survived), after(lost); kept != nil || !errors.Is(gone, firn.ErrOtherHistory) {
			t.Errorf("reads after a result that is kept: %v, and after a lost one: %v", kept, gone)
		}

		// A mark is the only result that Go's calls take.
		all := firn.Match{{Types: []string{"B"}}}
		if _, err := restored.Append(ctx, firn.UnlessSince(all, mark)); !errors.Is(err, firn.ErrOtherHistory) {
			t.Errorf("a condition after a lost mark: %v", err)
		}
		if _, err := numbersOf(ctx, restored, firn.Query{All: true}.ResumeAfter(mark)); !errors.Is(err, firn.ErrOtherHistory) {
			t.Errorf("a read after a lost mark: %v", err)
		}
	}
	for _, bad := range []string{"17", "x 2026-03-01T12:00:00Z", "0 2026-03-01T12:00:00Z", "18446744073709551615 2026-03-01T12:00:00Z", "1 2h", "1 0001-01-01T00:00:00Z"} {
		wantStatus(t, "http://"+c.HTTP(0)+"/v1/head", "Firn-Checkpoint: "+bad, http.StatusBadRequest, "a position and its time")
	}
}

func TestAResultOutlivesItsEvent(t *testing.T) {
	t.Parallel()
	servertest.Virtual(t, func(t *testing.T) {
		a, ctx := startArchived(t, 1), t.Context()
		var results []firn.Appended
		for _, stream := range []string{"archived-1", "deleted-1", "erased-1"} {
			time.Sleep(time.Second)
			results = append(results, a.append(firn.To(stream, firn.None, firn.Draft{Type: "A"})))
		}
		time.Sleep(time.Second)
		succeeds(a.db.Change(ctx, "deleted-1", firn.Any, firn.Delete{}))(t)
		succeeds(a.db.Scavenge(ctx, firn.ID{}, nil))(t)
		succeeds(a.db.Erase(ctx, firn.EraseRequest{Stream: "erased-1", Purge: true}))(t)
		a.archive(a.pushOut())
		a.away()
		a.restart()

		url := "http://" + a.HTTP(0) + "/v1/head"
		wantStatus(t, url, checkpointOf(results...), http.StatusOK, "")
		for _, done := range results {
			done.Time = done.Time.Add(time.Millisecond)
			wantStatus(t, url, checkpointOf(done), http.StatusConflict, "other-history")
		}
	})
}
