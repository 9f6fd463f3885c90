//go:build integration

package tcp_test

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/server/internal/service"
	"github.com/firndb/firn/server/internal/tcp/tcptest"
)

var ownCluster, otherCluster = firn.ID{1}, firn.ID{2}

// of makes a node one of this cluster, with this store.
func of(cluster firn.ID, store firn.Store) func(*tcptest.Backend) {
	return func(b *tcptest.Backend) {
		node := b.Is.Node
		b.Is, b.Store = tcptest.New(store).Is, store
		b.Is.Node, b.Is.Cluster = node, cluster
	}
}

func (c *changingCluster) replace(host string, adjust ...func(*tcptest.Backend)) {
	c.network.Crash(host)
	c.start(host, adjust...)
	time.Sleep(10 * time.Second) // the client notices that its connection is gone
}

// warnedClient is a client with the warnings that it has given.
type warnedClient struct {
	*client.Client
	mu       sync.Mutex
	warnings []string
}

func (c *changingCluster) dialWarned(addresses string, cluster firn.ID) *warnedClient {
	w := new(warnedClient)
	w.Client = dial(c.t, addresses, client.Options{Dial: c.network.Host("client").Dial, ClusterID: cluster, Warn: func(message string) {
		w.mu.Lock()
		defer w.mu.Unlock()
		w.warnings = append(w.warnings, message)
	}})
	return w
}

func (w *warnedClient) warned(text string) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.ContainsFunc(w.warnings, func(s string) bool { return strings.Contains(s, text) })
}

func (w *warnedClient) appendOne(ctx context.Context) error {
	_, err := w.Append(ctx, firn.To("s", firn.Any, firn.Draft{Type: "T"}))
	return err
}

func wantEvents(t *testing.T, store firn.Store, want int) {
	t.Helper()
	got := 0
	for _, err := range store.Read(t.Context(), firn.Query{All: true}) {
		if err != nil {
			t.Fatal(err)
		}
		got++
	}
	if got != want {
		t.Errorf("the store has %d events, want %d", got, want)
	}
}

func TestGivenAddressIsNoIdentity(t *testing.T) {
	refusing := func(b *tcptest.Backend) {
		b.OnAuthenticate = func(context.Context) error { return firn.Errorf(firn.ErrUnauthenticated, "no such user") }
	}
	for name, adjust := range map[string]func(*tcptest.Backend){
		"another cluster":  func(*tcptest.Backend) {},
		"with other users": refusing,
		"no cluster yet":   func(b *tcptest.Backend) { b.Is.Cluster = firn.ID{} },
	} {
		t.Run(name, func(t *testing.T) {
			withChangingCluster(t, func(t *testing.T, c *changingCluster) {
				c.setMembers("a", "b")
				c.start("a")
				c.start("b")
				both, one := c.dialWarned("a:7400,b:7400", firn.ID{}), c.dialWarned("a:7400", firn.ID{})
				time.Sleep(3 * time.Second)
				other := firn.Memory()
				c.replace("a", of(otherCluster, other), adjust)
				c.appendWithin(both.Client, time.Second)
				c.appendWithin(one.Client, time.Second) // through the member that it has learned

				c.network.Crash("b")
				time.Sleep(10 * time.Second)
				if err := both.appendOne(t.Context()); !errors.Is(err, firn.ErrUnavailable) {
					t.Errorf("while its cluster is down: %v", err)
				}
				wantEvents(t, c.store, 2)
				wantEvents(t, other, 0)
			})
		})
	}
}

func TestClientNeverMovesToAnotherCluster(t *testing.T) {
	withChangingCluster(t, func(t *testing.T, c *changingCluster) {
		c.setMembers("a", "b")
		c.start("a")
		c.start("b")
		free, bound := c.dialWarned("a:7400,b:7400", firn.ID{}), c.dialWarned("a:7400,b:7400", ownCluster)
		other := firn.Memory()
		c.replace("a", of(otherCluster, other))
		c.replace("b", of(otherCluster, other))
		for _, db := range []*warnedClient{free, bound} {
			if err := db.appendOne(t.Context()); !errors.Is(err, firn.ErrUnavailable) || !strings.Contains(err.Error(), "restart the program") {
				t.Errorf("got %v", err)
			}
		}
		wantEvents(t, other, 0)
		c.replace("b")
		c.appendWithin(free.Client, time.Second)
		_, err := client.Dial(t.Context(), "a:7400", client.Options{Dial: c.network.Host("client").Dial, ClusterID: ownCluster, Warn: func(string) {}})
		if !errors.Is(err, firn.ErrUnavailable) {
			t.Errorf("dialing with an id: %v", err)
		}
	})
}

func TestTokenGoesOnlyToMembersOfTheCluster(t *testing.T) {
	withChangingCluster(t, func(t *testing.T, c *changingCluster) {
		c.setMembers("a", "b", "c")
		c.start("a")
		c.start("b", of(otherCluster, firn.Memory()), func(b *tcptest.Backend) {
			b.OnAuthenticate = func(context.Context) error {
				t.Error("the client has tried to sign in to another cluster")
				return nil
			}
		})
		c.start("c")
		db := dial(t, "a:7400", client.Options{Dial: c.network.Host("client").Dial, Token: "secret"})
		time.Sleep(3 * time.Second)
		c.network.Crash("a")
		time.Sleep(10 * time.Second)
		c.appendWithin(db, time.Second)
	})
}

func TestUnansweredAppendDoesNotFollow(t *testing.T) {
	withChangingCluster(t, func(t *testing.T, c *changingCluster) {
		c.setMembers("a")
		c.start("a")
		db, other := c.dialWarned("a:7400", firn.ID{}), firn.Memory()
		time.Sleep(time.Second)
		c.network.Part("client", "a")
		time.AfterFunc(100*time.Millisecond, func() {
			c.network.Crash("a")
			c.network.Heal()
			c.start("a", of(otherCluster, other))
		})
		if err := db.appendOne(t.Context()); !errors.Is(err, firn.ErrUnknown) {
			t.Errorf("got %v", err)
		}
		wantEvents(t, other, 0)
	})
}

func TestRestoredClusterIsTheSame(t *testing.T) {
	withChangingCluster(t, func(t *testing.T, c *changingCluster) {
		c.setMembers("a")
		c.start("a")
		db := c.dialWarned("a:7400", ownCluster)
		c.replace("a", of(ownCluster, firn.Memory()))
		if err := db.appendOne(t.Context()); err != nil || db.warned("") {
			t.Errorf("got %v, or a warning", err)
		}
	})
}

func TestNewClientTakesTheClusterOfMostAddresses(t *testing.T) {
	withChangingCluster(t, func(t *testing.T, c *changingCluster) {
		c.setMembers("a", "b", "c")
		other := firn.Memory()
		c.start("a", of(otherCluster, other), func(b *tcptest.Backend) { b.Is.Leader = "a:7400" })
		c.start("b")
		c.start("c")
		db := c.dialWarned("a:7400,b:7400,c:7400", firn.ID{})
		if err := db.appendOne(t.Context()); err != nil || !db.warned("a:7400 is not used") {
			t.Errorf("got %v, or no warning", err)
		}
		wantEvents(t, other, 0)
		if tied := c.dialWarned("b:7400,a:7400", firn.ID{}); tied.ClusterID() != ownCluster || !tied.warned("a:7400") {
			t.Errorf("among equals it took cluster %v, or gave no warning", tied.ClusterID())
		}
	})
}

// The connection stays open, and nothing arrives on it.
func TestSubscriptionLeavesSilentNode(t *testing.T) {
	withChangingCluster(t, func(t *testing.T, c *changingCluster) {
		c.setMembers("a", "b")
		c.start("a")
		c.start("b")
		db := c.dial("a:7400,b:7400")
		ctx, cancel := context.WithTimeout(t.Context(), 15*time.Second)
		defer cancel()
		cut := false
		for m, err := range db.Subscribe(ctx, firn.Query{All: true, Consistency: firn.Consistency{Local: true}}) {
			if err != nil {
				t.Fatal(err)
			}
			if m.Mark == nil {
				return
			}
			if !cut {
				cut = true
				c.network.Part("client", "a")
				if _, err := c.store.Append(ctx, firn.To("s", firn.Any, firn.Draft{Type: "T"})); err != nil {
					t.Fatal(err)
				}
			}
		}
	})
}

// The node answers pings, and holds every call that needs the leader.
func TestSubscriptionPassesOverCutOffNode(t *testing.T) {
	withChangingCluster(t, func(t *testing.T, c *changingCluster) {
		c.setMembers("a", "b")
		c.start("a")
		c.start("b", func(b *tcptest.Backend) {
			b.OnSubscribe = func(ctx context.Context, _ firn.Query) (service.Subscription, error) {
				<-ctx.Done()
				return nil, ctx.Err()
			}
			b.OnHead = func(ctx context.Context, _ firn.Consistency) (firn.Position, time.Time, error) {
				<-ctx.Done()
				return 0, time.Time{}, ctx.Err()
			}
		})
		db := c.dial("a:7400,b:7400")
		for range 2 { // subscriptions go to the nodes in turn
			for _, err := range db.Subscribe(t.Context(), firn.Query{All: true}) {
				if err != nil {
					t.Fatal(err)
				}
				break
			}
		}
	})
}

// scripted is a subscription that has some steps, and then loses its node.
type scripted struct {
	service.Subscription
	steps []service.Step
}

func (s *scripted) Close() {}

func (s *scripted) Next(context.Context) (step service.Step, _ error) {
	if len(s.steps) == 0 {
		return step, firn.Errorf(firn.ErrUnavailable, "the node stops")
	}
	step, s.steps = s.steps[0], s.steps[1:]
	return step, nil
}

// After a reconnect, the node's first mark is inside an append, and is no progress.
func TestSubscriptionKeepsItsBeginning(t *testing.T) {
	withChangingCluster(t, func(t *testing.T, c *changingCluster) {
		began := firn.Beginning{Position: 9, Time: time.Now().UTC()}
		c.setMembers("a")
		c.start("a", func(b *tcptest.Backend) {
			b.OnSubscribe = func(_ context.Context, q firn.Query) (service.Subscription, error) {
				at := max(q.From.Position(), 1) - 1
				if !q.AcceptMissed || at > 0 && q.Began.String() != began.String() {
					t.Errorf("the node is asked for %+v", q)
				}
				steps := []service.Step{{Mark: &firn.Mark{Kind: firn.Checkpoint, At: at, Began: began}}}
				if at < 2 {
					e := firn.Event{Stream: "s", Position: at + 1, Index: uint32(at), Count: 2, ID: firn.NewID(), Type: "T", Time: began.Time}
					steps = append(steps, service.Step{Events: []record.Stored{{Stream: "s", Position: e.Position, Bytes: record.Encode(&e)}}})
				}
				return &scripted{steps: steps}, nil
			}
		})
		ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
		defer cancel()
		var got []firn.Position // 0: a mark
		for m, err := range c.dial("a:7400").Subscribe(ctx, firn.Query{All: true, AcceptMissed: true}) {
			if err == nil {
				got = append(got, m.Event.Position)
			} else if !errors.Is(err, firn.ErrUnavailable) || ctx.Err() != nil {
				t.Error(err)
			}
		}
		if !slices.Equal(got, []firn.Position{0, 1, 2}) {
			t.Errorf("got %v", got)
		}
	})
}
