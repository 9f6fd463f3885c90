//go:build integration

package replication_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/replication"
	"github.com/firndb/firn/replication/replicationtest"
)

// TestClusterVersion replaces the nodes of a cluster, one by one, by those of a
// release that can do the next cluster version. The cluster moves to it when all of
// them are up, one without a vote included, and not while one is down.
// From then on a node of the old release is ended, and says why.
func TestClusterVersion(t *testing.T) {
	t.Parallel()
	const next = command.VersionNow + 1
	release := func(knows uint64) func(*replication.Options) {
		return func(o *replication.Options) { o.Machine.(*replicationtest.Machine).SetKnows(knows) }
	}
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, "n1", "n2", "n3").start()
		c.write("first")
		added := c.add("n4")
		added.adjust = func(o *replication.Options) { o.Self.Replica = true }
		added.start(nil)
		leader, _ := c.leader("n1", "n2", "n3").now()
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		if err := leader.AddNonvoter(ctx, "n4", "n4:7410"); err != nil {
			t.Fatal(err)
		}
		version := func(want uint64) {
			t.Helper()
			time.Sleep(5 * time.Second)
			for _, name := range c.names {
				if _, m := c.seats[name].now(); m.ClusterVersion() != want {
					t.Errorf("%s is at cluster version %d, want %d", name, m.ClusterVersion(), want)
				}
			}
		}
		version(command.VersionNow)

		replace := func(name string) {
			s := c.seats[name]
			s.stop(false)
			s.adjust = func(o *replication.Options) { release(next)(o); o.Self.Replica = name == "n4" }
			s.start(nil)
		}
		for _, name := range []string{"n4", "n1", "n2"} {
			replace(name)
			c.write("with " + name + " replaced")
			version(command.VersionNow)
		}
		added.stop(false)           // which is not to say that it comes back as a new one
		time.Sleep(2 * time.Second) // an exchange that it has still answered must be over
		replace("n3")
		c.write("with n3 replaced", "n1", "n2", "n3")
		version(command.VersionNow)
		replace("n4")
		version(next)
		for _, name := range c.names {
			if err := c.seats[name].failure(); err != nil {
				t.Errorf("%s: %v", name, err)
			}
		}

		voters := without(c.names, "n4")
		old := without(voters, c.leader().id)[0]
		s := c.seats[old]
		s.stop(false)
		s.adjust = release(command.VersionNow)
		s.start(nil)
		c.await("the node of the old release ends", time.Minute, func() bool { return s.failure() != nil })
		if err := s.failure(); !errors.Is(err, firn.ErrUnsupported) || !strings.Contains(err.Error(), fmt.Sprintf("the cluster is at version %d", next)) || !strings.Contains(err.Error(), fmt.Sprintf("this release supports %d", command.VersionNow)) {
			t.Errorf("it says: %v", err)
		}
		c.write("without it", without(voters, old)...)
	})
}

// TestHeldVersion has one member hold the version: the leader, a follower, one that is down, and the
// only one. A hold that comes too late is reported by every member, and stops none.
func TestHeldVersion(t *testing.T) {
	t.Parallel()
	for _, names := range [][]string{{"n1"}, {"n1", "n2", "n3"}} {
		synctest.Test(t, func(t *testing.T) {
			hold := func(o *replication.Options) { o.Self.HoldVersion = command.VersionMin }
			c := newCluster(t, names...)
			holder := c.seats["n1"]
			restart := func(adjust func(*replication.Options)) {
				holder.stop(false)
				holder.adjust = adjust
				holder.start(nil)
			}
			want := func(when string, version uint64, warnings int) {
				t.Helper()
				time.Sleep(5 * time.Second)
				for _, s := range c.seats {
					if !s.running() {
						continue
					}
					n, m := s.now()
					if got := n.Status().Warnings; m.ClusterVersion() != version || len(got) != warnings {
						t.Errorf("%s, %s of %v has version %d and the warnings %q; want %d, and %d warnings", when, s.id, names, m.ClusterVersion(), got, version, warnings)
					}
				}
			}

			holder.adjust = hold
			c.start().write("first")
			want("in a new cluster", command.VersionMin, 0)
			for _, name := range names {
				if leader := c.leader(); leader.id != name {
					n, _ := leader.now()
					if err := n.Transfer(t.Context(), name); err != nil {
						t.Fatal(err)
					}
				}
				want("under the leader "+name, command.VersionMin, 0)
			}
			holder.stop(false)
			want("with the holder down", command.VersionMin, 0)
			holder.start(nil)
			want("after its return", command.VersionMin, 0)

			restart(func(*replication.Options) {})
			want("without the hold", command.VersionNow, 0)
			restart(hold)
			want("with a late hold", command.VersionNow, 1)
			c.write("last")
		})
	}
}
