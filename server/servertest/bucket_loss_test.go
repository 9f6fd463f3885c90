//go:build integration

package servertest_test

import (
	"math/rand/v2"
	"os"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup/bucket/buckettest"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server/servertest"
)

// lossMax is how long before the loss of all nodes an event may be acknowledged, and yet be lost.
const lossMax = 3 * time.Second

func TestAllNodesLost(t *testing.T) {
	buckettest.UseTestKeys(t)
	loseAllNodes(t, buckettest.Serve(t, buckettest.FakeS3(t)), false)
}

// loseAllNodes kills three nodes under load, deletes their directories, and restores the cluster
// from its bucket. Only at full size does it judge times.
func loseAllNodes(t *testing.T, endpoint string, fullSize bool, flags ...string) {
	for name, story := range map[string]func(*bucketCluster){
		"under-load": func(c *bucketCluster) {
			c.front.away.Store(false)
		},
		"leader-killed-during-a-base": func(c *bucketCluster) {
			c.work(10 * time.Second) // so that the base has something to copy
			c.front.holdFile.Store(2)
			c.front.away.Store(false)
			testenv.Await(c.t, "a base has begun", func() bool { return c.front.files.Load() >= 2 })
			c.Kill(c.Leader(c.t.Context(), c.Dial()))
			if c.front.bases.Load() > 0 {
				c.t.Fatal("the base was finished before its leader was killed")
			}
		},
		"bucket-away": func(c *bucketCluster) {
			c.front.away.Store(false)
			c.awaitBackup()
			c.front.away.Store(true)
			c.work(time.Minute)
			c.front.away.Store(false)
		},
	} {
		t.Run(name, func(t *testing.T) {
			if !fullSize {
				t.Parallel()
			}
			c := startBucketCluster(t, endpoint, "s3://firn/"+name, fullSize, flags)
			story(c)
			uploaded := c.awaitBackup()
			c.work(5*time.Second + time.Duration(rand.New(rand.NewPCG(testenv.Seed(t), 0)).Int64N(int64(time.Second))))
			c.KillAll()
			killed := time.Now()
			c.writers.stop()
			c.compare(c.restore(), uploaded, killed)
		})
	}
}

// bucketCluster is three processes under load. Their bucket is away at first.
type bucketCluster struct {
	*servertest.Processes
	t        *testing.T
	fullSize bool
	url      string
	flags    []string // with which the bucket is reached
	front    *bucketFront
	writers  *pacedWriters
}

func startBucketCluster(t *testing.T, endpoint, url string, fullSize bool, flags []string) *bucketCluster {
	c := &bucketCluster{t: t, fullSize: fullSize, url: url, front: newBucketFront(t, endpoint)}
	c.front.away.Store(true)
	c.flags = append([]string{"--bucket-endpoint", c.front.endpoint}, flags...)
	serve, rate := append([]string{"--bucket", url}, c.flags...), 20000
	if !fullSize {
		serve, rate = append(serve, "--bucket-every", "50ms"), 2000
	}
	c.Processes = servertest.Spawn(t, 3, serve...)
	c.writers = startWriters(t, c.Dial(), 32, 10, rate)
	return c
}

// work returns once more appends are acknowledged; at full size, only after some time.
func (c *bucketCluster) work(atFullSize time.Duration) {
	if c.fullSize {
		time.Sleep(atFullSize)
	}
	before := len(c.writers.all())
	testenv.Await(c.t, "appends are acknowledged", func() bool { return len(c.writers.all()) > before+50 })
}

// awaitBackup returns the position of a new append, once the bucket has a base and the log up to it.
func (c *bucketCluster) awaitBackup() firn.Position {
	testenv.Await(c.t, "the bucket has a base", func() bool { return c.front.bases.Load() > 0 })
	for { // a long backlog takes several rounds
		c.work(0)
		all := c.writers.all()
		newest := all[len(all)-1]
		testenv.Await(c.t, "the log is uploaded", func() bool { _, stored := c.front.storedAt(newest.position); return stored })
		if !c.fullSize || time.Since(newest.at) < lossMax {
			return newest.position
		}
	}
}

// restore deletes all directories, and returns the log of a cluster that is restored in their place.
func (c *bucketCluster) restore() []firn.Event {
	for i := range 3 {
		if err := os.RemoveAll(c.Dir(i)); err != nil {
			c.t.Fatal(err)
		}
	}
	began := time.Now()
	ran := servertest.Firn(c.t, "", append([]string{"restore", c.url, "--to", c.Dir(0)}, c.flags...)...)
	if ran.Status != 0 {
		c.t.Fatalf("firn restore: %+v", ran)
	}
	c.t.Logf("bucket: the restore took %v", time.Since(began).Round(time.Millisecond))
	c.RunAlone(0)
	c.AwaitServing(0)
	nodes := []string{c.Address(0)}
	for i := 1; i < 3 && !c.fullSize; i++ { // three logs of that size take gigabytes to compare
		c.Rejoin(i, c.Address(0))
		c.AwaitServing(i)
		nodes = append(nodes, c.Address(i))
	}
	db := c.Dial()
	log := servertest.Agree(c.t, db, nodes...)
	if _, err := db.Append(c.t.Context(), firn.To("after-1", firn.None, firn.Draft{Type: "Restored"})); err != nil {
		c.t.Errorf("the restored cluster takes no append: %v", err)
	}
	return log
}

// compare checks that the log has each acknowledged event at its position, up to its end.
func (c *bucketCluster) compare(log []firn.Event, uploaded firn.Position, killed time.Time) {
	for len(log) > 0 && log[len(log)-1].Type != "Placed" { // the new cluster's own events
		log = log[:len(log)-1]
	}
	var lost time.Duration
	for _, a := range c.writers.all() {
		if int(a.position) > len(log) {
			lost = max(lost, killed.Sub(a.at))
			continue
		}
		for i, e := range log[int(a.position)-len(a.ids) : a.position] {
			if e.ID != a.ids[i] {
				c.t.Fatalf("position %d has the event %v, and %v was acknowledged there", e.Position, e.ID, a.ids[i])
			}
		}
	}
	c.t.Logf("bucket: %d events are restored; the last %v are lost", len(log), lost.Round(time.Millisecond))
	if len(log) < int(uploaded) {
		c.t.Errorf("the restored log ends at %d, and position %d was uploaded", len(log), uploaded)
	}
	if c.fullSize && lost > lossMax {
		c.t.Errorf("an event is lost that was acknowledged %v before the nodes were killed", lost)
	}
}
