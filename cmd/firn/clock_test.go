//go:build integration

package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/client/firntest"
)

const oneDay = 24 * time.Hour

func TestTestClockIsOnlyForTemporaryStores(t *testing.T) {
	t.Parallel()
	c, dir := newCLI(t), t.TempDir()
	c.fails(exitUsage, "requires --temp", "up", "--test-clock", "--dir", dir)
	c.fails(exitUsage, "--test-clock cannot be combined with --bucket", "up", "--test-clock", "--temp", "--bucket", "file://"+dir)
	c.fails(exitUsage, "--test-clock cannot be combined with --from", "up", "--test-clock", "--temp", "--from", dir)
	c.fails(exitUsage, "--test-clock", "serve", "--test-clock")
	c.fails(exitUsage, "such as 90s", "clock", "advance", "14")
	c.fails(exitUsage, "only moves forward", "clock", "advance", "--", "-1h")
}

// skipping is one case on a shared server with a test clock.
type skipping struct {
	*firntest.Server
	*overTCP
}

func TestTestClock(t *testing.T) {
	t.Parallel()
	server := firntest.Start(t, firntest.Options{Binary: commandLink(t), TestClock: true, Args: []string{"--nodes", "3"}})
	if len(server.URLs) != 3 {
		t.Fatalf("the fixture knows the nodes %v", server.URLs)
	}
	s := skipping{server, &overTCP{t: t, addr: server.Addr}}
	s.schedulesFireAtTheirTimes()
	s.eachOccurrenceFires()
	s.seriesThatEndsOnTheWayIsNotRefused()
	s.repeatedRequestAdvancesOnce()
	s.readersSeeTheSkippedTime()
	s.leaseOutlastsAnAdvance()
	s.groupsKeepUp()
	s.groupsThatFeedEachOtherBecomeIdle()
	s.groupIsIdleDuringUnrelatedWrites()
	s.noNodeSeesAJump()
	s.tokensKeepTheMachinesTime()
}

func (s skipping) must(_ any, err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func tickIn(stream string) firn.Write {
	return firn.Write{Stream: stream, Expect: firn.Any, Drafts: []firn.Draft{{Type: "Tick", Data: []byte("{}")}}}
}

// wantDays expects a stream's events at so many whole days after a time.
func (s skipping) wantDays(stream string, after time.Time, want ...int) {
	s.t.Helper()
	var days []int
	for e, err := range s.DB.Read(s.t.Context(), firn.Query{Stream: stream}) {
		s.must(e, err)
		days = append(days, int(e.Time.Sub(after)/oneDay))
	}
	if !slices.Equal(days, want) {
		s.t.Errorf("%s has events on the days %v, want %v", stream, days, want)
	}
}

func (s skipping) wantHTTP(method, url, body, part string) {
	s.t.Helper()
	r, err := http.NewRequestWithContext(s.t.Context(), method, url, strings.NewReader(body))
	s.must(r, err)
	r.Header = http.Header{"Content-Type": {firn.JSON}, "Idempotency-Key": {"the-same"}}
	answer, err := http.DefaultClient.Do(r)
	s.must(answer, err)
	defer answer.Body.Close()
	if text, err := io.ReadAll(answer.Body); err != nil || !strings.Contains(string(text), part) {
		s.t.Errorf("%s %s: want %s in %s (%v)", method, url, part, text, err)
	}
}

// work creates a group for the category of its name, and handles it until stop is called.
func (s skipping) work(g firn.Group, handle func(context.Context, firn.Delivery) error) (stop func()) {
	ctx, cancel := context.WithCancel(s.t.Context())
	g.Category = g.Name
	s.must(s.DB.CreateGroup(ctx, g))
	var working sync.WaitGroup
	working.Go(func() {
		if err := client.Handle(ctx, s.DB, g.Name, client.HandleOptions{}, handle); ctx.Err() == nil {
			s.t.Errorf("the worker of %s has ended: %v", g.Name, err)
		}
	})
	return func() {
		cancel()
		working.Wait()
	}
}

func (s skipping) schedulesFireAtTheirTimes() {
	began := s.Now()
	for _, days := range []int{14, 3, 15, 21} {
		s.must(s.DB.Append(s.t.Context(), firn.ScheduleIn(fmt.Sprint("hold/", days), time.Duration(days)*oneDay, tickIn("hold-1"))))
	}
	s.want(exitDone, `"ahead":"336h0m0s"`, "clock", "advance", "14d")
	s.wantDays("hold-1", began, 3, 14)
	s.wantHTTP("GET", s.URLs[0]+"/v1/schedules?due-by=2d", "", "hold/15")
	s.wantHTTP("GET", s.URLs[0]+"/console/stream?name=hold-1", "", "in 6 days")
	s.Jump(6 * oneDay)
	s.want(exitDone, "", "schedule", "pause")
	s.want(exitDone, `"schedules_paused":true`, "clock", "advance", "10d")
	s.wantDays("hold-1", began, 3, 14, 20)
	s.want(exitDone, "", "schedule", "resume")
	s.Advance(0)
	s.wantDays("hold-1", began, 3, 14, 20, 30)
}

func (s skipping) eachOccurrenceFires() {
	began := s.Now()
	s.must(s.DB.Append(s.t.Context(), firn.ScheduleEvery("daily", oneDay, tickIn("daily-1"))))
	s.want(exitUsage, "by 20000d: a schedule recurs", "clock", "advance", "20000d")
	s.Advance(3 * oneDay)
	s.Jump(4 * oneDay)
	s.wantDays("daily-1", began, 1, 2, 3, 7, 7, 7, 7)
	s.want(exitDone, "", "schedule", "delete", "daily")
}

func (s skipping) seriesThatEndsOnTheWayIsNotRefused() {
	s.want(exitDone, "", "schedule", "create", "poll", "--every", "1m", "--stream", "poll-1", "--type", "Tick", "--unless-has", "Over")
	s.must(s.DB.Append(s.t.Context(), firn.ScheduleEvery("probe", time.Minute, tickIn("probe-1"), firn.Check("over-1", firn.None))))
	over := firn.To("poll-1", firn.Any, firn.Draft{Type: "Over", Data: []byte("{}")})
	s.must(s.DB.Append(s.t.Context(), firn.ScheduleIn("over", 3*time.Minute, over, tickIn("over-1"))))
	s.Advance(14 * oneDay)
}

func (s skipping) repeatedRequestAdvancesOnce() {
	before, err := s.DB.Clock(s.t.Context())
	s.must(before, err)
	for _, url := range s.URLs {
		s.wantHTTP("POST", url+"/v1/clock/advance", `{"by":"1h"}`, fmt.Sprintf(`"ahead":"%v"`, before.Ahead+time.Hour))
	}
	s.wantHTTP("POST", s.URLs[0]+"/v1/clock/advance", `{"by":"2h"}`, "id-reused")
}

func (s skipping) readersSeeTheSkippedTime() {
	s.want(exitDone, "", "apply", "--yes", definitionsDir(s.t, "{view: visits, category: visit, on: {Tick: .n += 1}, columns: {n: integer}}"))
	s.must(s.DB.Append(s.t.Context(), tickIn("visit-1")))
	between := s.Advance(2 * oneDay).Add(-oneDay)
	s.must(s.DB.Append(s.t.Context(), tickIn("visit-1")))
	for _, at := range []string{"1d", between.Format(time.RFC3339)} {
		s.want(exitDone, `"n":1`, "sql", "SELECT n FROM visits", "--at", at)
		s.want(exitDone, `"revision":0`, "read", "visit-1", "--backwards", "--limit", "1", "--at", at)
		s.wantHTTP("GET", s.URLs[1]+"/v1/stream?stream=visit-1&at="+at, "", `"revision":0`)
		s.wantHTTP("POST", s.URLs[2]+"/v1/sql", `{"sql":"SELECT n FROM visits","at":"`+at+`"}`, "[[1]]")
	}
	s.want(exitDone, `"days":1`, "sql", fmt.Sprintf("SELECT CAST((min(unixepoch('now'), unixepoch(now())) - %d) / 86400 AS integer) AS days", between.Unix()))
	s.want(exitOther, "visit-1", "apply", "--examples=3", "--dry-run", definitionsDir(s.t, "{limit: visit, max_age: 1d}"))
	s.want(exitDone, "", "apply", definitionsDir(s.t, "{group: recent, category: visit, from: 1d}"))
	s.want(exitDone, `"lag":1`, "group", "show", "recent")
	s.must(s.DB.Change(s.t.Context(), "visit-1", firn.Any, firn.Limits{MaxAge: 5 * oneDay}))
	s.want(exitDone, `"n":2`, "sql", "SELECT n FROM visits")
	s.Advance(4 * oneDay)
	s.wantDays("visit-1", between, 1)
	s.Advance(2 * oneDay)
	s.want(exitDone, `"n":0`, "sql", "SELECT count(*) AS n FROM visits")
}

func (s skipping) leaseOutlastsAnAdvance() {
	started, finish := make(chan struct{}, 2), make(chan struct{})
	defer s.work(firn.Group{Name: "slow", MaxAttempts: 1}, func(context.Context, firn.Delivery) error {
		started <- struct{}{}
		<-finish
		return nil
	})()
	release := sync.OnceFunc(func() { close(finish) })
	defer release()
	s.must(s.DB.Append(s.t.Context(), tickIn("slow-1")))
	select {
	case <-started:
	case <-time.After(time.Minute):
		s.t.Fatal("the event was not delivered")
	}
	s.Advance(oneDay)
	if _, err := s.DB.WaitUntilIdle(s.t.Context(), 0, "slow"); !errors.Is(err, firn.ErrTimeout) || !strings.Contains(err.Error(), "Tick, revision 0 of slow-1") {
		s.t.Errorf("the wait for a busy group: %v", err)
	}
	release()
	if left := s.WaitUntilIdle("slow"); left != (firn.Idle{}) {
		s.t.Errorf("the delivery has failed: %+v", left)
	}
}

func (s skipping) groupsKeepUp() {
	began := s.Now()
	defer s.work(firn.Group{Name: "failing", MaxAttempts: 4}, func(ctx context.Context, d firn.Delivery) error {
		_, err := s.DB.Append(ctx, firn.ScheduleIn(fmt.Sprint("attempt/", d.Attempt), 2*oneDay, tickIn("attempt-1")))
		return client.RetryAfter(errors.Join(err, errors.New("the provider is down")), oneDay)
	})()
	s.must(s.DB.Append(s.t.Context(), tickIn("failing-1")))
	if left := s.WaitUntilIdle("failing"); left.Retrying != 1 || left.NextRetry.Sub(began)/oneDay != 1 {
		s.t.Errorf("after the first attempt: %+v", left)
	}
	s.Advance(oneDay)
	s.WaitUntilIdle("failing")
	s.Advance(4*oneDay, "failing")
	s.wantDays("attempt-1", began, 2, 3, 4, 5)
	if left := s.WaitUntilIdle("failing"); left != (firn.Idle{Parked: 1}) {
		s.t.Errorf("after the last attempt: %+v", left)
	}
}

func (s skipping) groupsThatFeedEachOtherBecomeIdle() {
	const rounds = 20
	answerIn := func(stream string) func(context.Context, firn.Delivery) error {
		return func(ctx context.Context, d firn.Delivery) (err error) {
			if d.Event.Revision < rounds {
				_, err = s.DB.Append(ctx, tickIn(stream))
			}
			return err
		}
	}
	defer s.work(firn.Group{Name: "ping"}, answerIn("pong-1"))()
	defer s.work(firn.Group{Name: "pong"}, answerIn("ping-1"))()
	s.must(s.DB.Append(s.t.Context(), tickIn("ping-1")))
	s.WaitUntilIdle("ping", "pong")
	s.want(exitDone, fmt.Sprintf(`"revision":%d`, rounds), "read", "ping-1")
	s.want(exitNotFound, "pang", "clock", "advance", "1d", "--group", "ping,pang")
}

func (s skipping) groupIsIdleDuringUnrelatedWrites() {
	s.must(s.DB.CreateGroup(s.t.Context(), firn.Group{Name: "quiet", Category: "quiet"}))
	ctx, cancel := context.WithCancel(s.t.Context())
	var writing sync.WaitGroup
	defer writing.Wait()
	defer cancel()
	for range 4 {
		writing.Go(func() {
			for ctx.Err() == nil {
				if _, err := s.DB.Append(s.t.Context(), tickIn("noise-1")); err != nil {
					s.t.Error(err)
					return
				}
			}
		})
	}
	for range 200 {
		s.must(s.DB.WaitUntilIdle(ctx, 0, "quiet"))
	}
	s.must(s.DB.Append(ctx, tickIn("quiet-1")))
	s.wantHTTP("GET", s.URLs[0]+"/v1/idle?group=quiet&wait=0s", "", "and no consumer")
}

func (s skipping) noNodeSeesAJump() {
	for address := range strings.SplitSeq(s.Addr, ",") {
		status, err := s.DB.Status(s.t.Context(), address)
		if text := fmt.Sprint(status.Warnings); err != nil || strings.Contains(text, "clock") {
			s.t.Errorf("%s warns: %s (%v)", address, text, err)
		}
	}
	if err := s.DB.AddNode(s.t.Context(), "n4", testPlaces(s.t, 1)[0].Peer); !errors.Is(err, firn.ErrUnsupported) {
		s.t.Errorf("adding a node with another clock: %v", err)
	}
}

func (s skipping) tokensKeepTheMachinesTime() {
	boss, guest := firn.NewToken(), firn.NewToken()
	admin := firn.UserChange{Role: firn.RoleAdmin, Token: new(firn.TokenHash(boss))}
	s.must(s.DB.Define(s.t.Context(), firn.UserDefinition, "boss", admin.Source(), firn.None))
	db, err := s.DB.WithToken(boss)
	s.must(db, err)
	defer db.Close()
	s.DB = db
	writer := firn.UserChange{Role: firn.RoleWrite, Token: new(firn.TokenHash(guest)), Until: new(time.Now().Add(oneDay))}
	s.must(db.Define(s.t.Context(), firn.UserDefinition, "guest", writer.Source(), firn.None))
	s.Advance(2 * oneDay)
	s.want(exitDone, "ahead", "clock", "--token", guest)
	s.want(exitForbidden, "operate", "clock", "advance", "1d", "--token", guest)
	s.tenantsShareAKey()
}

// tenantsShareAKey needs an admin's client.
func (s skipping) tenantsShareAKey() {
	start := s.Now()
	for _, tenant := range []string{"north", "south"} {
		token := firn.NewToken()
		user := firn.UserChange{Role: firn.RoleWrite, Streams: &[]string{tenant + "-"}, Token: new(firn.TokenHash(token))}
		s.must(s.DB.Define(s.t.Context(), firn.UserDefinition, tenant, user.Source(), firn.None))
		s.want(exitDone, "pending", "schedule", "create", "shared", "--every", "36h", "--stream", tenant+"-1", "--type", "Tick", "--token", token)
	}
	s.Advance(2 * oneDay)
	s.wantDays("north-1", start, 1)
	s.wantDays("south-1", start, 1)
}
