package sim

import (
	"context"
	"errors"
	"io"
	"math/rand/v2"
	"strings"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn/internal/sleep"
)

// rotPause lies at least between two harms that take what a disk holds: the cluster
// survives one, not two, and the first must be whole again.
const rotPause = time.Minute

// spares reports whether the cluster can do without what a node holds. Damage where
// nobody reads would stay unnoticed until every node has some, and none a whole copy for
// the others.
func (c *cluster) spares(s *seat) bool {
	before := c.rotten.Load()
	return time.Since(c.rotted) >= rotPause && c.whole() && (before == nil || before == s || c.scrubbed(before))
}

// rot ends a node, as its process being killed does, and flips a bit in one of its
// files. It is to come back and to be whole again by itself.
func (c *cluster) rot(s *seat, random *rand.Rand) (mend func()) {
	if !c.spares(s) {
		return func() {}
	}
	s.excuse(rotPause) // where its log is damaged and the others have no leader either, it ends, and tries again
	if !s.crash(100, random) {
		return func() {}
	}
	c.rotted = time.Now()
	c.rotten.Store(s)
	_ = s.disk.mem.Remove(dataDir + "/engine/data/SCRUB") // so that a scrub is due; there may be none
	where, err := s.disk.flip(random)
	if err != nil {
		c.fault(Alive, "flip a bit: %v", err)
	}
	c.trace.add("a bit has flipped in %s of %s", where, s.id)
	c.struck(Rot)
	return func() { c.closing.Go(s.again) }
}

// whole reports whether every node is up and has its vote, and there is a leader.
func (c *cluster) whole() bool {
	ctx, cancel := context.WithTimeout(c.over, 500*time.Millisecond)
	defer cancel()
	status, err := c.operator.Status(ctx, c.nodes()[0].address())
	if err != nil || status.Leader == "" {
		return false
	}
	for _, n := range status.Nodes {
		if !n.Up || n.Role != "voter" || n.Damage != "" {
			return false
		}
	}
	return true
}

// scrubbed has a node read all that it holds, and reports whether it is whole. Where it
// is not, it knows by now, and mends itself.
func (c *cluster) scrubbed(s *seat) bool {
	ctx, cancel := context.WithTimeout(c.over, 5*time.Second)
	defer cancel()
	report, err := c.operator.Verify(ctx, s.address(), nil)
	return err == nil && len(report.Faults) == 0
}

// scrubAfter is how long after its start a node that has rotted reads all of its
// files, which it else does once a week.
const scrubAfter = time.Second

// scrub waits until that is done, and what was found is mended, and has each node
// check all that it holds.
func (c *cluster) scrub() {
	if c.rotted.IsZero() {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), recovery)
	defer cancel()
	c.wait(2 * scrubAfter)
	for _, s := range c.nodes() {
		for {
			report, err := c.operator.Verify(ctx, s.address(), nil)
			if l := s.now.Load(); err == nil && len(report.Faults) == 0 && l != nil && l.node.Damage() == nil {
				break
			}
			if sleep.For(ctx, time.Second) != nil {
				c.fault(Alive, "node %s is not whole again: %v, %v", s.id, err, report.Faults)
				return
			}
		}
	}
}

// flip flips a bit of a file: of the Raft log, or of the store.
func (d *disk) flip(random *rand.Rand) (name string, err error) {
	dir := []string{dataDir + "/raft", dataDir + "/engine/data"}[random.IntN(2)]
	names, err := d.mem.List(dir)
	if err != nil {
		return dir, err
	}
	random.Shuffle(len(names), func(i, j int) { names[i], names[j] = names[j], names[i] })
	for _, name := range names {
		name = dir + "/" + name
		if strings.HasPrefix(d.mem.PathBase(name), "OPTIONS") {
			continue // which nobody reads
		}
		f, err := d.mem.OpenReadWrite(name, vfs.WriteCategoryUnspecified)
		if err != nil {
			return name, err
		}
		b, err := io.ReadAll(f)
		if len(b) > 0 && err == nil {
			at := random.IntN(len(b))
			_, err = f.WriteAt([]byte{b[at] ^ 1<<random.IntN(8)}, int64(at))
			err = errors.Join(err, f.Sync())
		}
		if err = errors.Join(err, f.Close()); err != nil || len(b) > 0 {
			return name, err
		}
	}
	return dir, nil
}
