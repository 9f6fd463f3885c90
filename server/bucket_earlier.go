package server

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/firndb/firn/backup/bucket"
	"github.com/firndb/firn/backup/continuous"
)

// A change of flags that would end the cluster's backups has no effect until firn bucket confirm. So a
// node saves its bucket flags while they are the cluster's, and keeps using them if it is started with
// others. They are not replicated, because endpoints and key files differ between machines, and because
// a copy of the directory must not use them.

// savedBucket is the content of [bucketFile].
type savedBucket struct {
	Flags Bucket `json:"flags"`
	Index uint64 `json:"index"` // of the cluster's record; after a crash, the store may have an older one
	Place string `json:"place"` // see [Node.place]
}

// place differs between a node and its copies, as far as anything does. A clone of a whole machine has
// the directory's identity, but seldom the host's name and address too.
func (n *Node) place() string {
	host, _ := os.Hostname()
	dir, _ := filepath.Abs(n.config.Dir)
	return fmt.Sprintf("%s %s %s %d", host, n.config.Advertise.Peer, dir, n.dir.copiedAt.Unix())
}

// openedBucket is a bucket with the flags that lead to it.
type openedBucket struct {
	bucket.Bucket // nil: there is none
	flags         Bucket
}

func (b *openedBucket) settings() continuous.Settings {
	if b.Bucket == nil {
		return continuous.Settings{}
	}
	return continuous.Settings{URL: b.String(), Encrypted: b.flags.KeyFile != "", Keep: b.flags.Keep, Provider: b.flags.provider()}
}

// flaggedBucket returns the bucket of the node's flags.
func (n *Node) flaggedBucket() *openedBucket { return &openedBucket{n.env.Bucket, n.config.Bucket} }

// bucketInUse returns the bucket that the node backs up to, and reads archived layers from.
func (n *Node) bucketInUse() *openedBucket {
	if earlier := n.earlierBucket.Load(); earlier != nil {
		return earlier
	}
	return n.flaggedBucket()
}

// openEarlierBucket never fails the start: without its earlier flags, a node only lacks the bucket.
func (n *Node) openEarlierBucket() error {
	if !n.opensBuckets {
		return nil
	}
	var saved savedBucket
	text, err := os.ReadFile(n.dir.sub(bucketFile))
	if err == nil {
		err = json.Unmarshal(text, &saved)
	}
	if err != nil || saved.Place != n.place() {
		return nil
	}
	n.savedBucket = saved
	was := continuous.Settings{URL: saved.Flags.URL, Encrypted: saved.Flags.KeyFile != ""}
	if was.ContinuedBy(n.flaggedBucket().settings()) {
		return nil
	}
	earlier, err := bucket.Open(saved.Flags.options())
	if err != nil {
		n.log.Warn("the earlier flags for the bucket cannot be used", "error", err)
		return nil
	}
	n.log.Warn("the backup continues with the earlier flags, until firn bucket confirm", "url", was.URL)
	n.earlierBucket.Store(&openedBucket{earlier, saved.Flags})
	return nil
}

// followBucketSettings saves the node's flags if they are the cluster's. Once a change is confirmed, it
// forgets the earlier ones.
func (n *Node) followBucketSettings(r *replica) (err error) {
	index := r.engine.BucketRecord().Index
	s, err := continuous.Remembered(r.engine)
	if err != nil || !n.opensBuckets || index == 0 || index < n.savedBucket.Index {
		return err
	}
	next := savedBucket{Index: index, Place: n.place()}
	switch {
	case s.URL != "" && s.ContinuedBy(n.flaggedBucket().settings()):
		next.Flags = n.config.Bucket
		next.Flags.URL = s.URL
	case s.URL == n.savedBucket.Flags.URL:
		return nil
	}
	if n.earlierBucket.Swap(nil) != nil {
		defer n.reopen(r, partNone, errors.New("the change of the bucket is confirmed"))
	}
	if next.Flags == n.savedBucket.Flags {
		return nil
	}
	if err = n.dir.saveBucket(next); err == nil {
		n.savedBucket = next
	}
	return err
}

func (d *dataDir) saveBucket(s savedBucket) error {
	if s.Flags.URL == "" {
		return d.fs.RemoveAll(d.sub(bucketFile))
	}
	text, err := json.Marshal(s)
	if err != nil {
		return err
	}
	return d.replace(bucketFile, append(text, '\n'))
}
