package sim

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup/bucket/buckettest"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/internal/testing/check"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/wire"
)

// BucketAway is a fault of runs with [Options.Archive]. It counts if a call has met it.
const BucketAway Kind = "bucket away"

// Only events outside the window of repetitions are archived, so it is small. Beyond the window a
// retry may be stored again. Clients therefore pause while an unsettled append is retryReach events old.
const (
	archiveWindow      = 256
	archiveLayerEvents = 40
	retryReach         = archiveWindow / 2
)

// archive is the bucket of a run. Its calls take time, fail, lose their answers and come late.
// Leadership often changes while a layer is uploaded, read back or deleted.
type archive struct {
	c      *cluster
	bucket *buckettest.Memory

	mu        sync.Mutex
	random    *rand.Rand
	away      bool
	refused   int           // calls that have found it away
	calm      bool          // the faults have ended
	uploaded  string        // the newest layer, until it is read back
	asked     int           // events that clients have tried to append
	unsettled map[*user]int // asked, when their appends began
}

func newArchive(c *cluster) *archive {
	a := &archive{c: c, bucket: buckettest.NewMemory(time.Now), random: rand.New(rand.NewPCG(c.seed, 2)), unsettled: map[*user]int{}}
	a.bucket.SetFault(a.fault)
	return a
}

// configure gives a node the archive. Its cache has one page, so that reads need the bucket.
func (a *archive) configure(l *life, c *server.Config, in *server.Surroundings) {
	c.Bucket = server.Bucket{URL: a.bucket.String(), Keep: time.Minute}
	c.Archive = server.Archive{After: time.Second, CacheBytes: 1}
	in.Bucket, in.Store.Window = bucketOfLife{a.bucket, l}, archiveWindow
}

// bucketOfLife keeps a node that has crashed from changing the bucket. Its process still runs, and
// may take entries for committed that only its lost disk has.
type bucketOfLife struct {
	*buckettest.Memory
	life *life
}

func (b bucketOfLife) Put(ctx context.Context, name string, body io.ReaderAt, size int64) error {
	if b.life.ctx.Err() != nil {
		return errDown
	}
	return b.Memory.Put(ctx, name, body, size)
}

func (b bucketOfLife) Delete(ctx context.Context, names ...string) error {
	if b.life.ctx.Err() != nil {
		return errDown
	}
	return b.Memory.Delete(ctx, names...)
}

func (a *archive) fault(call, name string) error {
	a.mu.Lock()
	away, calm, luck := a.away, a.calm, a.random.IntN(100)
	step := strings.Contains(name, "/layers/") && (call != "get" || name == a.uploaded)
	if step && call == "put" {
		a.uploaded = name
	} else if step && call == "get" {
		a.uploaded = ""
	}
	if away {
		a.refused++
	}
	a.mu.Unlock()

	// Reading a layer takes no time: others may wait for it at a lock, and virtual time would stand still.
	instant := call == "get" && strings.Contains(name, "/layers/")
	if !instant {
		a.c.wait(time.Duration(1+luck/4) * time.Millisecond)
	}
	switch {
	case away:
		return errors.New("the bucket is away")
	case calm:
	case luck < 2:
		return errors.New("the bucket has failed")
	case luck < 4:
		return buckettest.ErrAnswerLost
	case luck < 5 && !instant:
		a.c.wait(3 * time.Second)
	case luck < 25 && step && instant:
		a.c.closing.Go(func() { a.handOn(call, name) })
	case luck < 25 && step:
		a.handOn(call, name)
	}
	return nil
}

func (a *archive) handOn(call, name string) {
	a.c.trace.add("leadership is handed on during %s %s", call, name)
	if a.c.operate((*client.Client).Transfer, "") == nil {
		a.c.struck(Transfer)
	}
}

// leave takes the bucket away until it is mended.
func (a *archive) leave() (mend func()) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.away, a.refused = true, 0
	return func() {
		a.mu.Lock()
		met := a.away && a.refused > 0
		a.away = false
		a.mu.Unlock()
		if met {
			a.c.struck(BucketAway)
		}
	}
}

func (a *archive) mend() {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.away, a.calm = false, true
}

// admit waits until a client may begin to append so many events, and returns what ends that.
func (a *archive) admit(u *user, events int) (settled func()) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for a.hasOldUnsettled() && a.c.over.Err() == nil {
		a.mu.Unlock()
		a.c.wait(50 * time.Millisecond)
		a.mu.Lock()
	}
	a.unsettled[u] = a.asked
	a.asked += events
	return func() {
		a.mu.Lock()
		defer a.mu.Unlock()
		delete(a.unsettled, u)
	}
}

func (a *archive) hasOldUnsettled() bool {
	for _, began := range a.unsettled {
		if a.asked-began > retryReach {
			return true
		}
	}
	return false
}

// admit is [archive.admit], in runs that have one.
func (u *user) admit(writes ...firn.Write) (settled func()) {
	if u.g.c.archive == nil {
		return func() {}
	}
	events := 0
	for _, w := range writes {
		events += len(w.Drafts)
	}
	return u.g.c.archive.admit(u, max(1, events))
}

// repeatLate repeats an append that may be archived. Where its place is known, it is recognised
// or refused, and never stored again.
func (u *user) repeatLate(op *check.Op) {
	writes := op.Asked.(*check.Append).Writes
	if slices.ContainsFunc(writes, func(w firn.Write) bool { _, exact := w.Expect.Exact(); return len(w.Drafts) > 0 && !exact }) {
		return
	}
	if told, err := u.attempt(u.seat(), 3*time.Second, writes); err == nil {
		if err := check.SameAnswer(op, told, nil); err != nil {
			u.g.c.faultOf(err)
		}
	}
}

// awaitMoved waits until all layers outside the window are archived, as they must be once the
// faults are mended.
func (a *archive) awaitMoved() {
	const local = archiveWindow + 3*archiveLayerEvents // a layer may have twice its size
	c := a.c
	for end := time.Now().Add(recovery); c.over.Err() == nil; c.wait(time.Second) {
		head, _, err := c.operator.Head(c.over, firn.Consistency{})
		var status wire.ClusterStatus
		if err == nil {
			status, err = c.operator.Status(c.over, "")
		}
		if err == nil && status.Bucket != nil && status.Bucket.Archive.Through+local >= head {
			return
		}
		if time.Now().After(end) {
			text, _ := json.Marshal(status.Bucket) // it has no value that JSON lacks
			c.fault(Alive, "%v after everything was mended the head is %d, and the bucket has %s (%v)", recovery, head, text, err)
			return
		}
	}
}

// check reads every object that a stopped node's store names, and counts the layers that it lacks.
func (a *archive) check(e *engine.Engine) error {
	report, err := e.VerifyArchive(context.Background(), func(_, _ uint64) {})
	if err == nil && len(report.Faults) > 0 {
		err = fmt.Errorf("the archive: %s", report.Faults[0].Text)
	}
	a.c.report.Archived = max(a.c.report.Archived, int(e.Archive().Dropped))
	return err
}
