//go:build integration

package servertest_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/internal/issuers/issuerstest"
	"github.com/firndb/firn/server/servertest"
)

// received collects the events of a subscriber or a worker, which runs until the test ends.
type received struct {
	mu     sync.Mutex
	events []firn.Event
	ended  chan error
}

func receive(t *testing.T, run func(ctx context.Context, add func(firn.Event)) error) *received {
	r := &received{ended: make(chan error, 1)}
	stopped := make(chan struct{})
	t.Cleanup(func() { <-stopped })
	go func() {
		defer close(stopped)
		r.ended <- run(t.Context(), func(e firn.Event) {
			r.mu.Lock()
			defer r.mu.Unlock()
			r.events = append(r.events, e)
		})
	}()
	return r
}

func (r *received) all() []firn.Event {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.events
}

func subscriber(t *testing.T, db *client.Client) *received {
	return receive(t, func(ctx context.Context, add func(firn.Event)) error {
		for m, err := range db.Subscribe(ctx, firn.Query{Category: "job"}) {
			if err != nil {
				return err
			}
			if m.Mark == nil {
				add(m.Event)
			}
		}
		return nil
	})
}

// worker is slower than the appends, so that it holds deliveries whenever a token ends.
func worker(t *testing.T, db *client.Client, group string) *received {
	return receive(t, func(ctx context.Context, add func(firn.Event)) error {
		return client.Handle(ctx, db, group, client.HandleOptions{Parallel: 3, Batch: 2}, func(_ context.Context, d firn.Delivery) error {
			time.Sleep(320 * time.Millisecond)
			add(d.Event)
			return nil
		})
	})
}

// TestRenewal has tokens of five seconds, and a key that is replaced in between.
func TestRenewal(t *testing.T) {
	t.Parallel()
	s := startSignOn(t, 3, func(c *server.Config) { c.Heartbeat = time.Second })
	for _, name := range []string{"renews", "stays"} {
		succeeds(s.admin.CreateGroup(t.Context(), firn.Group{Name: name, Category: "job", RetryMin: time.Millisecond}))(t)
	}
	term := succeeds(s.admin.Status(t.Context(), ""))(t).Term
	var asked atomic.Int64
	renewing := servertest.Dial(t, s.Addresses, client.Options{TokenSource: func(context.Context) (string, error) {
		if asked.Add(1) == 2 {
			s.provider.Rotate()
			s.provider.Withdraw()
		}
		return s.provider.Token(5*time.Second, nil), nil
	}})
	var end time.Time
	var fixed *client.Client
	testenv.AwaitSuccess(t, "a connection before the token's end", func() (err error) {
		end = time.Now().Add(5 * time.Second).Truncate(time.Second)
		fixed, err = client.Dial(t.Context(), s.Addresses, client.Options{Token: s.provider.Token(0, issuerstest.Claims{"exp": end.Unix()}), Timeout: time.Minute})
		return err
	})
	defer fixed.Close()
	renewed := map[string]*received{"subscriber": subscriber(t, renewing), "worker": worker(t, renewing, "renews")}
	expired := map[string]*received{"subscriber": subscriber(t, fixed), "worker": worker(t, fixed, "stays")}

	appended := 0
	for ; asked.Load() < 3; appended++ {
		put(t, renewing, fmt.Sprint("job-", appended%5))
		time.Sleep(100 * time.Millisecond)
	}
	for name, r := range renewed {
		testenv.Await(t, "the "+name+" has every event", func() bool {
			distinct := map[firn.ID]bool{}
			for _, e := range r.all() {
				distinct[e.ID] = true
			}
			return len(distinct) == appended || len(r.ended) > 0
		})
		hadElection := succeeds(s.admin.Status(t.Context(), ""))(t).Term != term // after which a group repeats
		if len(r.ended) > 0 {
			t.Errorf("the %s has ended: %v", name, <-r.ended)
		} else if n := len(r.all()); n != appended && (name == "subscriber" || !hadElection) {
			t.Errorf("the %s has %d events of %d", name, n, appended)
		}
	}
	for name, r := range expired {
		wantKind(t, "the "+name+" that does not renew", <-r.ended, firn.ErrUnauthenticated)
		for _, e := range r.all() {
			if !e.Time.Before(end) {
				t.Errorf("the %s got an event of %v with a token until %v", name, e.Time, end)
			}
		}
	}
	if stored := len(streamsOf(t, s.admin, firn.Query{Category: "job"})); stored != appended {
		t.Errorf("%d events are stored of %d appends", stored, appended)
	}
}

// TestNothingAfterTheEnd moves the node's clock, so that no timer ends the calls.
func TestNothingAfterTheEnd(t *testing.T) {
	t.Parallel()
	s := startSignOn(t, 1)
	succeeds(s.admin.CreateGroup(t.Context(), firn.Group{Name: "g", Category: "job", Lease: time.Hour}))(t)
	token := s.provider.Token(10*time.Minute, nil)
	db := as(t, s.Addresses, token)
	following, consumer := follow(t, db, firn.Query{Category: "job"}), succeeds(db.Consume(t.Context(), "g", 9))(t)
	defer consumer.Close()
	next := func(c firn.Consumer) (firn.Delivery, error) {
		for d, err := range c.Deliveries(t.Context()) {
			return d, err
		}
		return firn.Delivery{}, errors.New("no delivery")
	}
	put(t, s.admin, "job-before")
	following.event(t)
	held := succeeds(next(consumer))(t)

	s.clock.Advance(10 * time.Minute)
	put(t, s.admin, "job-after")
	wantRefusal(t, <-following.ended, firn.ErrUnauthenticated, "expired at")
	for len(following.messages) > 0 {
		if m := <-following.messages; m.Mark == nil {
			t.Errorf("the subscriber got %s", m.Event.Stream)
		}
	}
	if err := consumer.Settle(t.Context(), firn.Settlement{Token: held.Token, Outcome: firn.Ack}); err != nil {
		t.Errorf("the answer to a delivery from before the end: %v", err)
	}
	_, err := next(consumer)
	wantRefusal(t, err, firn.ErrUnauthenticated, "expired at")
	successor := succeeds(s.admin.Consume(t.Context(), "g", 9))(t)
	defer successor.Close()
	if d := succeeds(next(successor))(t); d.Event.Stream != "job-after" || d.Attempt != 1 {
		t.Errorf("the next consumer got %s, attempt %d", d.Event.Stream, d.Attempt)
	}
	if answer, _ := answered(t, "http://"+s.HTTP(0)+"/v1/whoami", "Authorization: Bearer "+token); answer.StatusCode != http.StatusUnauthorized {
		t.Errorf("a cached token gets status %d", answer.StatusCode)
	}
	if strings.Contains(s.log.String(), "msg=refused") {
		t.Errorf("the end of a token is logged as a refusal:\n%s", s.log.String())
	}
}

// TestQuietCallsEndWithTheToken has no append that would make the node look at the time.
func TestQuietCallsEndWithTheToken(t *testing.T) {
	t.Parallel()
	s := startSignOn(t, 1)
	drafts := slices.Repeat([]firn.Draft{{Type: "Put", Data: []byte(`"` + strings.Repeat("x", 4000) + `"`)}}, 1000)
	succeeds(s.admin.Append(t.Context(), firn.To("long-1", firn.None, drafts...)))(t)
	var db *client.Client
	testenv.AwaitSuccess(t, "a connection before the token's end", func() (err error) {
		db, err = client.Dial(t.Context(), s.Addresses, client.Options{Token: s.provider.Token(3*time.Second, nil), Timeout: time.Minute, WindowBytes: 1})
		return err
	})
	defer db.Close()
	idle := subscriber(t, db)
	var failure error
	read := 0
	for _, failure = range db.Read(t.Context(), firn.Query{Stream: "long-1"}) {
		if read++; read == 1 { // the reader stalls until then
			wantRefusal(t, <-idle.ended, firn.ErrUnauthenticated, "expired at")
		}
	}
	wantRefusal(t, failure, firn.ErrUnauthenticated, "expired at")
}

func TestSuspensionEndsADrainingConsumer(t *testing.T) {
	t.Parallel()
	s := startSignOn(t, 1)
	succeeds(s.admin.CreateGroup(t.Context(), firn.Group{Name: "g", Category: "job", Lease: time.Hour}))(t)
	put(t, s.admin, "job-1")
	consumer := succeeds(as(t, s.Addresses, s.provider.Token(time.Hour, nil)).Consume(t.Context(), "g", 9))(t)
	defer consumer.Close()
	for _, err := range consumer.Deliveries(t.Context()) {
		if err != nil {
			wantRefusal(t, err, firn.ErrUnauthenticated, "suspended")
			return
		}
		s.reload(0, "[]")
		changeUser(t, s.admin, "worker", firn.UserChange{Suspended: new(true)})
	}
}

func TestTokenSource(t *testing.T) {
	t.Parallel()
	s := startSignOn(t, 1)
	var asked atomic.Int64
	var down atomic.Bool
	source := func(context.Context) (string, error) {
		if asked.Add(1); down.Load() {
			return "", errors.New("the provider is down")
		}
		return s.provider.Token(0, issuerstest.Claims{"exp": s.clock.Now().Add(time.Hour).Unix()}), nil
	}
	db := servertest.Dial(t, s.Addresses, client.Options{TokenSource: source})
	s.clock.Advance(time.Hour)
	var callers sync.WaitGroup
	for range 20 {
		callers.Go(func() {
			if _, err := db.Append(t.Context(), firn.To("a-1", firn.Any, firn.Draft{Type: "Put"})); err != nil {
				t.Error(err)
			}
		})
	}
	if callers.Wait(); asked.Load() != 2 {
		t.Errorf("the source was asked %d times, want 2", asked.Load())
	}

	following := follow(t, db, firn.Query{Stream: "a-2"})
	down.Store(true)
	s.clock.Advance(time.Hour)
	put(t, s.admin, "a-2")
	testenv.Await(t, "the source has failed", func() bool { return asked.Load() > 2 })
	_, err := client.Dial(t.Context(), s.Addresses, client.Options{TokenSource: source})
	wantRefusal(t, err, firn.ErrUnavailable, "the token source failed: the provider is down")
	down.Store(false)
	following.event(t)

	changeUser(t, s.admin, "worker", firn.UserChange{Suspended: new(true)})
	wantRefusal(t, <-following.ended, firn.ErrUnauthenticated, "suspended") // although each token is new
}

func TestExpiredTokenExtendsNoLease(t *testing.T) {
	t.Parallel()
	s := startSignOn(t, 1, func(*server.Config) {})
	succeeds(s.admin.CreateGroup(t.Context(), firn.Group{Name: "g", Category: "job", Lease: 3 * time.Second}))(t)
	put(t, s.admin, "job-1")
	db := servertest.Dial(t, s.Addresses, client.Options{TokenSource: func(context.Context) (string, error) {
		return s.provider.Token(3*time.Second, nil), nil
	}})
	log := new(servertest.Log)
	receive(t, func(ctx context.Context, _ func(firn.Event)) error {
		return client.Handle(ctx, db, "g", client.HandleOptions{Logger: slog.New(slog.NewTextHandler(log, nil))}, func(context.Context, firn.Delivery) error {
			<-ctx.Done()
			return nil
		})
	})
	testenv.Await(t, "the lease is not extended", func() bool { return strings.Contains(log.String(), "not extended") })
	if strings.Contains(log.String(), "seems to hang") {
		t.Errorf("the lease outlived the token: %s", log)
	}
}
