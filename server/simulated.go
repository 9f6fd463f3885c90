package server

import (
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn/backup/bucket"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/internal/diskfs"
	"github.com/firndb/firn/internal/testclock"
	"github.com/firndb/firn/replication/peer"
)

// Surroundings replace the disk, the network and the clock of a node, for
// tests. With them a whole cluster runs on simulated machines in virtual time,
// and its disks can lose power. Zero means the real ones.
type Surroundings struct {
	FS      vfs.FS           // the file system of the data directory
	Peers   peer.Network     // how nodes reach each other; default Config.Peers
	Clients peer.Network     // how clients reach this node, and how this node reaches a cluster to join
	Now     func() time.Time // the wall clock, which gives events their time

	// Elapsed measures time, from any beginning; see [replication.Options]. A jump of
	// the wall clock is noticed by it.
	Elapsed func() time.Duration

	// TrustsClock is set by firn up; see [replication.Options].
	TrustsClock bool

	// TestClock is the clock of firn up --test-clock, which all nodes share. It excludes Now and a bucket.
	TestClock *testclock.Clock

	Bucket bucket.Bucket // of the continuous backup; default: the one of Config.Bucket

	Store engine.Settings // settings for a store that is created here; the same on all nodes

	// Knows is the highest cluster version that the node claims to support, to
	// test upgrades. Below command.VersionMin it does not serve. Default: that of this release.
	Knows uint64

	// LogFile is the size in bytes of the files of the Raft log. A disk in memory
	// copies a whole file at each sync. Default: that of package raftlog.
	LogFile uint64

	// Called before each write to the Raft log, and before entries are applied, to
	// simulate a disk that is slow or hangs. (In virtual time a file system must
	// not sleep: time stops while others wait for a lock that it holds.)
	BeforeWrite, BeforeApply func()

	// OwnCores gives the node's states and queries a scheduler of their own. Virtual time stops
	// while they wait for that of the process.
	OwnCores bool

	// Stall is how long these may hang before the node stops. Default: that of [replication.Timing].
	Stall time.Duration

	// BeforeStore holds up Raft itself, which does not wait for a leader's writes.
	BeforeStore func()
}

// withDefaults fills in the real disk, network and clock.
func (s Surroundings) withDefaults(c *Config) Surroundings {
	if s.FS == nil {
		s.FS = diskfs.Private
	}
	if s.Peers == nil {
		s.Peers = c.Peers
	}
	if s.Clients == nil {
		s.Clients = peer.TCP{}
	}
	if s.Now == nil {
		s.Now = time.Now
	}
	if s.BeforeApply == nil {
		s.BeforeApply = func() {}
	}
	return s
}

// storeNow returns the store's time.
func (n *Node) storeNow() time.Time { return n.env.Now().Add(n.env.TestClock.Ahead()) }
