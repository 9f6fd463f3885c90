//go:build integration

package replication_test

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/firndb/firn/replication"
)

// slowImages is a machine whose images are read slowly.
type slowImages struct{ replication.Machine }

func (m slowImages) Image(ctx context.Context) (*replication.Image, error) {
	image, err := m.Machine.Image(ctx)
	if err == nil {
		image.Data = slowly{image.Data}
	}
	return image, err
}

type slowly struct{ io.ReadCloser }

func (s slowly) Read(p []byte) (int, error) {
	time.Sleep(100 * time.Millisecond)
	return s.ReadCloser.Read(p[:min(len(p), 32<<10)])
}

// joining is a cluster of one, in whose log nothing of its beginning is left, and a
// node that joins it. The copy of the store takes some seconds, in which much more is
// appended than the log usually keeps. end stops the appends and returns all texts.
func joining(t *testing.T) (c *cluster, leader *replication.Node, joins *seat, end func() []string) {
	t.Helper()
	c = newCluster(t, "n1")
	c.seats["n1"].adjust = func(o *replication.Options) {
		small(o)
		o.Machine = slowImages{o.Machine}
	}
	c.start()
	want := []string{strings.Repeat("much ", 200_000)}
	c.write(want[0])
	c.fill(&want, 10, "n1")
	writer := c.seats["n1"]
	stop, stopped := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(stopped)
		for i := 0; ; i++ {
			select {
			case <-stop:
				return
			case <-time.After(20 * time.Millisecond):
			}
			text := fmt.Sprint("meanwhile ", i)
			if writer.propose(text, 64<<10) == nil {
				want = append(want, text)
			}
		}
	}()
	leader, _ = c.seats["n1"].now()
	joins = c.add("n2")
	joins.adjust = small
	joins.start(nil)
	if err := leader.AddNonvoter(t.Context(), joins.id, joins.id+":7410"); err != nil {
		t.Fatal(err)
	}
	ended := sync.OnceValue(func() []string {
		close(stop)
		<-stopped
		return want
	})
	t.Cleanup(func() { ended() })
	return c, leader, joins, ended
}

// copyTo returns how far the copy to n2 is, as a node sees it.
func copyTo(node *replication.Node) (found replication.Copy) {
	for _, m := range node.Status().Nodes {
		if m.ID == "n2" {
			found = m.Copy
		}
	}
	return found
}

// A node joins while so much is appended that the log would begin after the copy of
// the store long before that has arrived. One copy is enough. The log is short again
// afterwards.
func TestJoinWhileMuchIsAppended(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, leader, joins, end := joining(t)
		c.await("the copy is seen to progress", 10*time.Second, func() bool {
			copied := copyTo(leader)
			return copied.Sent > 0 && copied.Sent < copied.Bytes
		})
		c.await("n2 votes", 30*time.Second, func() bool {
			members := leader.Status().Nodes
			return len(members) == 2 && members[1].Role == replication.RoleVoter
		})
		c.agree(end())
		if joins.restarts != 1 {
			t.Errorf("n2 was opened from %d copies, want 1", joins.restarts)
		}
		c.await("the status does not have the copy any more", time.Second, func() bool { return copyTo(leader) == replication.Copy{} })
		c.await("the log is short again", 10*time.Second, func() bool { return c.seats["n1"].log.Bytes() < 1<<20 })
	})
}

// The leader changes while a copy is on its way. The next leader has kept the log for
// it as well, so the copy is still of use.
func TestLeaderChangesDuringACopy(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, "n1", "n2", "n3")
		voters := slices.Clone(c.names)
		for _, s := range c.seats {
			s.adjust = func(o *replication.Options) {
				small(o)
				o.Machine = slowImages{o.Machine}
			}
		}
		c.start()
		want := []string{strings.Repeat("much ", 200_000)}
		c.write(want[0])
		c.fill(&want, 10, voters...)
		joins := c.add("n4")
		joins.adjust = small
		joins.start(nil)
		leader, _ := c.leader(voters...).now()
		if err := leader.AddNonvoter(t.Context(), joins.id, joins.peer); err != nil {
			t.Fatal(err)
		}
		write := func(n int) {
			for range n {
				want = append(want, fmt.Sprint("meanwhile ", len(want)))
				if err := c.leader(voters...).propose(want[len(want)-1], 64<<10); err != nil {
					t.Fatal(err)
				}
				time.Sleep(20 * time.Millisecond)
			}
		}
		// The others learn of the copy within a second, in which this log would outgrow its limit.
		c.await("all know of the copy", 10*time.Second, func() bool {
			return !slices.ContainsFunc(voters, func(id string) bool {
				node, _ := c.seats[id].now()
				return !slices.ContainsFunc(node.Status().Nodes, func(m replication.NodeStatus) bool { return m.ID == "n4" && m.Copy.Bytes > 0 })
			})
		})
		write(50)
		if err := leader.Transfer(t.Context(), ""); err != nil {
			t.Fatal(err)
		}
		c.await("another node leads", 10*time.Second, func() bool { now, _ := c.leader(voters...).now(); return now != leader })
		write(150)
		c.agree(want)
		if joins.restarts != 1 {
			t.Errorf("n4 was opened from %d copies, want 1", joins.restarts)
		}
	})
}

// The disk runs short while a copy is on its way: the copy is given up, the log
// shortened, and both nodes say why. With room again, the node joins.
func TestCopyIsGivenUpForSpace(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c, leader, joins, end := joining(t)
		c.await("the log grows for the copy", 10*time.Second, func() bool { return c.seats["n1"].log.Bytes() > 4<<20 })
		c.seats["n1"].diskFree.Store(3 << 29) // between the reserve and twice that
		for _, s := range []*seat{c.seats["n1"], joins} {
			c.await(s.id+" says that the copy was given up", 10*time.Second, func() bool {
				node, _ := s.now()
				return strings.Contains(copyTo(node).GivenUp, "free disk space")
			})
		}
		c.await("the log is short", 10*time.Second, func() bool { return c.seats["n1"].log.Bytes() < 1<<20 })
		c.seats["n1"].diskFree.Store(100 << 30)
		c.await("n2 votes", 60*time.Second, func() bool {
			members := leader.Status().Nodes
			return len(members) == 2 && members[1].Role == replication.RoleVoter
		})
		c.agree(end())
	})
}
