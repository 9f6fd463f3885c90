//go:build integration

package replication_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/replication"
	"github.com/firndb/firn/replication/raftlog"
	"github.com/firndb/firn/replication/replicationtest"
)

// directory is a copy of a seat's disks.
type directory struct {
	fs   *vfs.MemFS
	disk *replicationtest.Disk
}

func crashable(t *testing.T, names ...string) *cluster {
	c := newCluster(t)
	c.newFS = vfs.NewCrashableMem
	for _, name := range names {
		c.add(name)
	}
	return c
}

// copyDirectory is a snapshot of the disks, also of a running node.
func (s *seat) copyDirectory() directory {
	return directory{s.fs.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: 100, RNG: rand.New(rand.NewPCG(1, 1))}), s.disk.Clone()}
}

func (s *seat) use(d directory) { s.fs, s.disk = d.fs, d.disk }

// kill is kill -9: the machine has flushed nothing, and the node writes nothing more.
func (s *seat) kill() {
	left := s.copyDirectory()
	s.stop(true)
	s.use(left)
}

func (c *cluster) killAll() {
	for _, name := range c.names {
		c.seats[name].kill()
	}
}

func (c *cluster) lead(name string, among ...string) {
	c.t.Helper()
	c.await(name+" leads", time.Minute, func() bool {
		leader := c.leader(among...)
		node, _ := leader.now()
		return leader.id == name || node.Transfer(c.t.Context(), name) == nil && c.leader(among...).id == name
	})
}

func (s *seat) status() replication.Status {
	node, _ := s.now()
	return node.Status()
}

func (s *seat) says(text string) bool {
	status := s.status()
	return strings.Contains(fmt.Sprint(status.Trouble, status.Warnings), text)
}

func (s *seat) awaitStop(text string) {
	s.c.t.Helper()
	s.c.await(s.id+" stops", 5*time.Second, func() bool { return s.failure() != nil })
	if err := s.failure(); !strings.Contains(err.Error(), text) {
		s.c.t.Errorf("%s says: %v", s.id, err)
	}
}

// wantInLog fails unless a text is in the seat's Raft log.
func (s *seat) wantInLog(text string) {
	s.c.t.Helper()
	last, _ := s.log.LastIndex()
	for i := uint64(1); i <= last; i++ {
		if e, err := s.log.Entry(i); err == nil && strings.Contains(string(e.Data), text) {
			return
		}
	}
	s.c.t.Errorf("the log of %s has lost %q", s.id, text)
}

func (c *cluster) wantNoLeader(among ...string) {
	c.t.Helper()
	for range 100 {
		time.Sleep(100 * time.Millisecond)
		for _, name := range among {
			if leader := c.seats[name].status().Leader; leader != "" {
				c.t.Fatalf("%s follows %s", name, leader)
			}
		}
	}
}

func TestCrashedNodeOfAnotherCluster(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := crashable(t, "n1", "n2", "n3").start()
		for _, name := range []string{"n1", "n2", "n1", "n3"} {
			c.lead(name)
			c.write("trial")
		}
		c.killAll()
		trial := c.seats["n3"].copyDirectory()
		for _, s := range c.seats {
			s.wipe()
		}
		c.start().write("order")
		c.agree([]string{"order"})
		c.seats["n3"].stop(false)
		c.seats["n3"].use(trial)
		c.seats["n3"].start(c.first())
		c.wantNoLeader("n3")
		if !c.seats["n1"].says("the node at n3:7410 does not participate as member n3") {
			t.Errorf("n1 says %+v", c.seats["n1"].status())
		}
		c.killAll()
		c.start().write("later", "n1", "n2")
		c.agree([]string{"order", "later"}, "n1", "n2")
		c.seats["n3"].wantInLog("trial")
	})
}

func TestWipedMajorityLeavesTheSurvivorAlone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := crashable(t, "n1", "n2", "n3").start()
		c.write("last copy")
		c.agree([]string{"last copy"})
		c.killAll()
		for _, name := range []string{"n1", "n2"} {
			c.seats[name].wipe()
			c.seats[name].start(c.first())
		}
		for _, name := range []string{"n1", "n2", "n1"} {
			c.lead(name)
			c.write("new")
		}
		c.seats["n3"].start(c.first())
		c.wantNoLeader("n3")
		c.seats["n3"].wantInLog("last copy")
		if !c.seats["n3"].says("they are on its disk") {
			t.Errorf("the survivor looks empty, and says %+v", c.seats["n3"].status())
		}
	})
}

// A node records a commit a little later, and may be killed in between.
func TestSurvivorWarnsOfEntriesWithoutARecordedCommit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := crashable(t, "n1", "n2", "n3").start()
		survivor := c.write("last copy")
		time.Sleep(3 * time.Second)
		if err := survivor.log.SetUint64([]byte("FirnCommitted"), 0); err != nil {
			t.Fatal(err)
		}
		c.killAll()
		survivor.start(c.first())
		c.wantNoLeader(survivor.id)
		if !survivor.says("they are on its disk") {
			t.Errorf("the survivor looks empty, and says %+v", survivor.status())
		}
	})
}

// loseOnOlderDisk acknowledges "paid" on n1 and n3, stops all nodes, and puts n3's older directory back.
func loseOnOlderDisk(c *cluster, older directory, stop func(*seat)) {
	stop(c.seats["n2"])
	c.write("paid", "n1", "n3")
	c.write("paid too", "n1", "n3")
	stop(c.seats["n1"])
	stop(c.seats["n3"])
	c.seats["n3"].use(older)
}

var stops = map[string]func(*seat){"stopped": func(s *seat) { s.stop(false) }, "killed": (*seat).kill}

func TestOlderDiskWaitsForWhatItHasForgotten(t *testing.T) {
	for how, stop := range stops {
		for _, running := range []bool{false, true} {
			t.Run(fmt.Sprint(how, ", copied while running=", running), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					c := crashable(t, "n1", "n2", "n3").start()
					n1, n2, n3 := c.seats["n1"], c.seats["n2"], c.seats["n3"]
					c.lead("n1")
					if !running {
						n3.stop(false)
					}
					older := n3.copyDirectory()
					if !running {
						n3.start(nil)
					}
					c.write("seen")
					c.agree([]string{"seen"})
					time.Sleep(2 * time.Second)
					loseOnOlderDisk(c, older, stop)
					n2.start(nil)
					n3.start(nil)
					c.wantNoLeader("n2", "n3")
					n3.kill() // it remembers
					n3.start(nil)
					c.wantNoLeader("n2", "n3")
					if !n3.says("older copy") || !n2.says("events that only n1 has") {
						t.Errorf("they say %+v and %+v", n2.status(), n3.status())
					}
					n1.start(nil)
					c.write("later")
					c.agree([]string{"seen", "paid", "paid too", "later"})
					c.await("no warning is left", 5*time.Second, func() bool { return !n3.says("older") && !n1.says("older") })
					n1.kill()
					c.write("n3 votes again", "n2", "n3")
				})
			})
		}
	}
}

// Nobody but n1 has seen the newer disk, so n2 and n3 cannot know.
func TestNodeKeepsWhatTheOthersHaveLost(t *testing.T) {
	type setting struct {
		stop      func(*seat)
		later     int
		keepsLast bool // n1 runs all the time, behind a partition
	}
	for name, s := range map[string]setting{
		"stopped": {stops["stopped"], 1, false}, "killed": {stops["killed"], 1, false},
		"trimmed": {stops["killed"], 100, false}, "cut off": {stops["killed"], 1, true}, "cut off and trimmed": {stops["killed"], 100, true},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := crashable(t, "n1", "n2", "n3")
				for _, seat := range c.seats {
					seat.adjust = func(o *replication.Options) { o.Limits.SnapshotBytes, o.Limits.TrailingBytes = 64<<10, 1 }
				}
				n1, n2, n3 := c.seats["n1"], c.seats["n2"], c.seats["n3"]
				c.start().lead("n1")
				c.write("before")
				c.agree([]string{"before"})
				s.stop(n2)
				loseOnOlderDisk(c, n3.copyDirectory(), func(seat *seat) {
					if seat == n1 && s.keepsLast {
						c.sim.Part("n1", "n2", "n3")
					} else {
						s.stop(seat)
					}
				})
				n2.start(nil)
				n3.start(nil)
				leader := c.write("instead", "n2", "n3")
				for range s.later {
					if err := leader.propose("more", 8<<10); err != nil {
						t.Fatal(err)
					}
					time.Sleep(20 * time.Millisecond)
				}
				time.Sleep(2 * time.Second)
				if s.keepsLast {
					c.sim.Heal()
				} else {
					n1.start(nil)
				}
				n1.awaitStop("Keep this data directory")
				n1.wantInLog("paid too")
				if !s.keepsLast {
					c.await("the others warn", 5*time.Second, func() bool { return n2.says("firn cluster dismiss n1") })
				}
				c.write("the others continue", "n2", "n3")
			})
		})
	}
}

func TestAllDisksAreRolledBack(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := crashable(t, "n1", "n2", "n3").start()
		var snapshots []directory
		for _, name := range c.names {
			c.write(name)
			time.Sleep(2 * time.Second)
			snapshots = append(snapshots, c.seats[name].copyDirectory())
		}
		c.write("rolled back")
		c.killAll()
		for i, name := range c.names {
			c.seats[name].use(snapshots[i])
			c.seats[name].peer = "new-" + c.seats[name].peer
		}
		c.start().write("after")
		c.agree([]string{"n1", "n2", "n3", "after"})
	})
}

func TestOlderDiskCatchesUpWhileAnotherNodeIsDown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := crashable(t, "n1", "n2", "n3", "n4", "n5").start()
		c.lead("n1")
		older := c.seats["n5"].copyDirectory()
		c.write("before")
		time.Sleep(2 * time.Second)
		c.seats["n4"].kill()
		c.seats["n5"].kill()
		c.seats["n5"].use(older)
		c.seats["n5"].start(nil)
		c.agree([]string{"before"}, "n5")
		time.Sleep(3 * time.Second)
		c.seats["n1"].kill()
		c.write("with the vote of n5", "n2", "n3", "n5")
	})
}

func TestOlderDiskDoesNotMoveANode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := crashable(t, "n1", "n2", "n3").start()
		n3 := c.seats["n3"]
		c.lead("n1")
		older := n3.copyDirectory()
		c.write("before")
		time.Sleep(2 * time.Second)
		n3.stop(false)
		original := n3.copyDirectory()
		n3.use(older)
		n3.peer = "staging:7410"
		for range 5 { // more starts than the others remember
			n3.start(nil)
			n3.awaitStop("Only the newest directory")
			n3.stop(false)
			n3.fatal = nil
		}
		c.seats["n1"].kill()
		n3.use(original)
		n3.peer = "moved:7410"
		n3.start(nil)
		c.write("after", "n2", "n3")
		c.agree([]string{"before", "after"}, "n2", "n3")
	})
}

func TestMoveIsShownAndTheOldAddressWarns(t *testing.T) {
	for _, beside := range []bool{true, false} {
		t.Run(fmt.Sprint("beside the copy=", beside), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := crashable(t, "n1", "n2", "n3").start()
				n1, n2, n3 := c.seats["n1"], c.seats["n2"], c.seats["n3"]
				c.lead("n1")
				c.write("before")
				n3.stop(false)
				original := newCluster(t, "n3")
				original.sim = c.sim
				original.seats["n3"].use(n3.copyDirectory())
				n3.peer = "copy:7410"
				n3.start(nil)
				c.write("moved")
				c.agree([]string{"before", "moved"})
				time.Sleep(10 * time.Second)
				if s := n2.status(); s.Nodes[2].MovedFrom != "n3:7410" || s.Nodes[2].Peer != "copy:7410" || len(s.Warnings) > 0 {
					t.Errorf("after the move: %+v", s)
				}
				if !beside {
					n3.stop(false)
					time.Sleep(2 * time.Second)
				}
				original.seats["n3"].start(nil)
				time.Sleep(2 * time.Second)
				original.stop()
				for _, s := range []*seat{n1, n2} {
					s.kill()
					s.start(nil)
				}
				time.Sleep(time.Minute)
				if !n1.says("seen both at copy:7410 and at n3:7410") || !n2.says("seen both") {
					t.Fatalf("after the original has run: %+v", n1.status())
				}
				node, _ := n2.now()
				if err := node.Dismiss(t.Context(), "n3"); err != nil {
					t.Fatal(err)
				}
				if s := n1.status(); n1.says("seen both") || s.Nodes[2].MovedFrom != "" {
					t.Errorf("after it was dismissed: %+v", s)
				}
			})
		})
	}
}

func TestLateReportOfAMovedNodeIsNoTwin(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := crashable(t, "n1", "n2", "n3").start()
		n1, n3 := c.seats["n1"], c.seats["n3"]
		c.lead("n1")
		leader, _ := n1.now()
		moving, _ := n3.now()
		late := moving.Question()
		n3.stop(false)
		n3.peer = "moved:7410"
		n3.start(nil)
		for i := 0; i < 10_000 && leader.MetAt("n3") != n3.peer; i++ {
			time.Sleep(time.Millisecond)
		}
		for _, isTooLate := range []bool{false, true} {
			if err := leader.Answer("n3", late); !errors.Is(err, firn.ErrConflict) {
				t.Errorf("a report from the old address: %v", err)
			}
			time.Sleep(10 * time.Second)
			if n1.says("seen both") != isTooLate {
				t.Fatalf("too late: %t, but the warnings are %q", isTooLate, n1.status().Warnings)
			}
		}
	})
}

// Production's n3 follows two copies before the originals start.
func TestNodeThatFollowedCopiesStops(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		production, copied := withCopiedDisks(t)
		list := append(copied.first()[:2], production.first()[2])
		copied.seats["n1"].start(list)
		copied.seats["n2"].start(list)
		copied.write("of the copies", "n1", "n2")
		production.seats["n3"].start(nil)
		production.agree([]string{"before", "of the copies"}, "n3")
		time.Sleep(10 * time.Second) // until their addresses are recorded
		production.seats["n1"].start(nil)
		production.seats["n2"].start(nil)
		production.write("of production", "n1", "n2")
		time.Sleep(5 * time.Second)
		copied.stop()
		production.seats["n3"].awaitStop("Keep this data directory")
		production.write("last", "n1", "n2")
		production.agree([]string{"before", "of production", "last"}, "n1", "n2")
	})
}

func TestMemberThatMetProductionIgnoresCopies(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		production, copied := withCopiedDisks(t)
		list := append(copied.first()[:2], production.first()[2])
		copied.seats["n1"].start(list)
		copied.seats["n2"].start(list)
		for _, name := range slices.Repeat([]string{"n1", "n2"}, 3) { // a later term than production's
			copied.lead(name)
			copied.write("of the copies", "n1", "n2")
		}
		copied.sim.Part("n3", "copy-n1", "copy-n2")
		production.start().write("of production")
		time.Sleep(2 * time.Second)
		copied.sim.Heal()
		time.Sleep(20 * time.Second)
		production.write("last")
		production.agree([]string{"before", "of production", "last"})
	})
}

// The directory of a member that was replaced has been admitted, but not for what its successor has done.
func TestReplacedDiskDoesNotReturn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := crashable(t, "n1", "n2", "n3").start()
		n2, n3 := c.seats["n2"], c.seats["n3"]
		c.lead("n1")
		c.write("before")
		replaced := n3.copyDirectory()
		c.replace(n3, func() {})
		time.Sleep(3 * time.Second)
		loseOnOlderDisk(c, replaced, (*seat).kill)
		n2.start(nil)
		n3.start(nil)
		c.wantNoLeader("n2", "n3")
		if !n2.says("was replaced by") || !n3.says("was replaced by") {
			t.Errorf("they say %+v and %+v", n2.status(), n3.status())
		}
	})
}

// Somebody starts a second n1, with an empty directory and production's list.
func TestStrayNodeDoesNotDisturbItsNamesake(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := crashable(t, "n1", "n2", "n3").start()
		c.lead("n1")
		c.write("before")
		time.Sleep(1500 * time.Millisecond)
		term := c.seats["n1"].status().Term
		stray := newCluster(t, "n1")
		stray.sim, stray.seats["n1"].peer = c.sim, "stray:7410"
		stray.seats["n1"].start(c.first())
		time.Sleep(20 * time.Second)
		if now := c.seats["n1"].status().Term; now != term {
			t.Errorf("the term has gone from %d to %d", term, now)
		}
		stray.seats["n1"].awaitStop("refuses node n1")
	})
}

// recoverOn gives a stopped seat a cluster and a history of its own, as package server does.
func (s *seat) recoverOn() {
	t := s.c.t
	t.Helper()
	log, err := raftlog.Open("raft", raftlog.Options{FS: s.fs, OnFatal: func(error) {}})
	if err != nil {
		t.Fatal(err)
	}
	machine := replicationtest.Open(s.disk)
	cluster, history := machine.Identity()
	index, term := machine.Applied()
	next := command.AppendItem(nil, &command.SetIdentity{Cluster: cluster, History: firn.NewID()})
	_, err = machine.Apply([]replication.Entry{{Index: index + 100, Term: term, Data: command.AppendEntry(nil, 0, next)}})
	_, _, flushed := machine.Flush()
	noted := replication.NoteRecovery(log, s.id, history)
	restarted := replication.Restart(log, index+100, term, replication.Server{ID: s.id, Peer: s.peer})
	if err := errors.Join(err, flushed, noted, restarted, log.Close()); err != nil {
		t.Fatal(err)
	}
}

func TestLosersOfARecovery(t *testing.T) {
	for _, end := range []string{"overruled", "the original returns"} {
		t.Run(end, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := crashable(t, "n1", "n2", "n3").start()
				n1, n2, n3 := c.seats["n1"], c.seats["n2"], c.seats["n3"]
				c.write("before")
				c.agree([]string{"before"})
				n1.kill()
				n2.kill()
				n3.stop(false)
				original := n3.copyDirectory()
				n3.recoverOn()
				n3.start(nil)
				c.write("recovered", "n3")
				c.sim.Part("n2", "n3") // it hears from n1
				wantRefusal := func() {
					t.Helper()
					c.lead("n2", "n1", "n2")
					node, _ := n1.now()
					if err := n2.propose("lost", 10); !strings.Contains(fmt.Sprint(err), "recovered on node n3") || node.CheckProgress() == nil {
						t.Fatalf("an append: %v; the follower's readiness: %v", err, node.CheckProgress())
					}
					if err := node.ReadIndex(t.Context()); !strings.Contains(fmt.Sprint(err), "recovered on node n3") {
						t.Fatalf("a linearizable read: %v", err)
					}
				}
				n1.start(nil)
				n2.start(nil)
				time.Sleep(3 * time.Second)
				wantRefusal()
				c.killAll()
				n1.start(nil)
				n2.start(nil)
				wantRefusal()

				if node, _ := n1.now(); end == "overruled" {
					if err := node.DismissRecovery(t.Context()); err != nil {
						t.Fatal(err)
					}
				} else {
					n3.use(original)
					n3.start(nil)
					time.Sleep(3 * time.Second)
					n3.stop(false)
				}
				c.write("after", "n1", "n2")
			})
		})
	}
}

func TestSnapshotsOfRemovedMembersElectNobody(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := crashable(t, "n1", "n2", "n3").start()
		c.lead("n1")
		c.write("before")
		snapshots := map[string]directory{"n2": c.seats["n2"].copyDirectory(), "n3": c.seats["n3"].copyDirectory()}
		for _, name := range []string{"n4", "n5"} {
			c.join(c.add(name))
			c.await(name+" votes", time.Minute, func() bool { return c.role(name) == replication.RoleVoter })
		}
		node, _ := c.seats["n1"].now()
		for name, snapshot := range snapshots {
			if err := node.Remove(t.Context(), name, replication.VoterChange{}); err != nil {
				t.Fatal(err)
			}
			c.seats[name].stop(false)
			c.seats[name].use(snapshot)
		}
		c.lead("n4", "n1", "n4", "n5")
		c.seats["n2"].start(nil)
		c.seats["n3"].start(nil)
		c.wantNoLeader("n2", "n3")
		c.seats["n4"].kill()
		c.write("after", "n1", "n5")
	})
}

func TestCopiesDoNotStopANodeThatStartsFirst(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		production, copied := withCopiedDisks(t)
		list := append(copied.first()[:2], production.first()[2])
		copied.seats["n1"].start(list)
		copied.seats["n2"].start(list)
		copied.write("of the copies", "n1", "n2")
		time.Sleep(10 * time.Second)
		copied.sim.Part("n3", "copy-n1", "copy-n2")
		production.start().write("of production")
		production.agree([]string{"before", "of production"})
		production.stop()
		copied.sim.Heal()
		production.seats["n3"].start(nil)
		time.Sleep(5 * time.Second)
		production.seats["n1"].start(nil)
		production.seats["n2"].start(nil)
		production.write("last")
		production.agree([]string{"before", "of production", "last"})
	})
}

func TestOlderDiskDoesNotWaitForARemovedVoter(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := crashable(t, "n1", "n2", "n3").start()
		c.lead("n2")
		older := c.seats["n3"].copyDirectory()
		node, _ := c.seats["n2"].now()
		if err := node.Remove(t.Context(), "n1", replication.VoterChange{}); err != nil {
			t.Fatal(err)
		}
		c.seats["n1"].stop(false)
		c.write("before", "n2", "n3")
		time.Sleep(2 * time.Second)
		c.seats["n3"].kill()
		time.Sleep(2 * time.Second)
		c.seats["n3"].use(older)
		c.seats["n3"].start(nil)
		c.write("after", "n2", "n3")
		c.agree([]string{"before", "after"}, "n2", "n3")
	})
}
