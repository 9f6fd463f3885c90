package raftlog

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"strings"
	"sync"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"
	"github.com/firndb/firn/internal/testing/testenv"
)

// The power fails again and again, at any operation on the disk, also while the log
// is being opened after the last time, and each time with none, half or all of what
// was not synced. What was acknowledged is there, however many losses ago, and with
// it at most the step that was under way.
//
// What the first crash has torn must not become valid after the second one: a log
// that cut such an end off and wrote over it once lost what it had acknowledged.
func TestPowerLossesInARow(t *testing.T) {
	for _, seed := range seeds(t) {
		t.Run(fmt.Sprintf("seed=%d", seed), func(t *testing.T) {
			defer func() {
				if t.Failed() {
					t.Logf("to run it again: go test ./replication/raftlog -run TestPowerLossesInARow -raftlog.seed=%d -raftlog.steps=%d", seed, *stepsFlag)
				}
			}()
			rng := rand.New(rand.NewPCG(seed, 4))
			disk := vfs.NewCrashableMem()
			before := &walk{t: t, rng: rng, model: model{entries: map[uint64]string{}, stable: map[string]string{}}}
			after, step := before, "the first start"
			opening, lost := 0, 0
			losses := testenv.Rounds(2, 5) * *stepsFlag
			for life := range losses {
				c := &cutter{disk: disk, rng: rand.New(rand.NewPCG(seed, uint64(life))), kept: 50 * rng.IntN(3), in: 1 + rng.IntN(12)}
				if rng.IntN(3) == 0 {
					c.in += rng.IntN(200)
				}
				l, err := openStrict(dir, Options{FS: errorfs.Wrap(disk, c), OnFatal: func(err error) { t.Error(err) }, SegmentBytes: 16 << 10})
				if err != nil {
					t.Fatalf("life %d, after a power loss during %s: %v", life, step, err)
				}
				switch got := contents(t, l); got {
				case after.model.String():
					before = after
				case before.model.String():
					after = before
					lost++
				default:
					t.Fatalf("life %d, after a power loss during %s: the log holds\n%s\nbefore it held\n%s\nafterwards it should hold\n%s", life, step, got, before.model, after.model)
				}
				if c.cut() != nil {
					opening++
				}
				for c.cut() == nil {
					after = before.clone()
					after.log = l
					var do func() error
					step, after.model, do = after.next()
					c.begin()
					must(t, do())
					if c.end() { // what is acknowledged before the power fails must be there
						before = after
					}
					if strings.HasPrefix(step, "reopen") {
						must(t, l.Close())
						l, err = openStrict(dir, Options{FS: errorfs.Wrap(disk, c), OnFatal: func(err error) { t.Error(err) }, SegmentBytes: 16 << 10})
						must(t, err)
					}
				}
				must(t, l.Close())
				disk = c.cut()
			}
			t.Logf("%d power losses, %d of them while opening; the step under way was lost %d times", losses, opening, lost)
		})
	}
}

func (w *walk) clone() *walk {
	c := *w
	c.model, c.terms = w.model.clone(), maps.Clone(w.terms)
	return &c
}

// cutter copies the disk before one of its operations.
type cutter struct {
	disk *vfs.MemFS
	rng  *rand.Rand // its own, since it is also asked on the keeper's goroutine
	kept int        // percent of what was not synced

	mu   sync.Mutex
	in   int // operations from now
	left *vfs.MemFS
	step bool // one is under way, and was when the power failed
}

func (c *cutter) begin() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.step = true
}

// end reports whether the step that was under way has ended before the power failed.
func (c *cutter) end() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.left == nil {
		c.step = false
	}
	return !c.step
}

func (*cutter) String() string { return "cutter" }

func (c *cutter) cut() *vfs.MemFS {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.left
}

func (c *cutter) MaybeError(op errorfs.Op) error {
	if op.Kind.ReadOrWrite() != errorfs.OpIsWrite {
		return nil
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.in--; c.in == 0 {
		c.left = c.disk.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: c.kept, RNG: c.rng})
	}
	return nil
}
