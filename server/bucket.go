package server

import (
	"cmp"
	"context"
	"errors"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/hashicorp/raft"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup"
	"github.com/firndb/firn/backup/bucket"
	"github.com/firndb/firn/backup/continuous"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/replication"
	"github.com/firndb/firn/replication/raftlog"
	"github.com/firndb/firn/server/internal/erasure"
)

// Bucket configures the continuous backup to object storage. It should be the same on all nodes.
// Credentials come from the usual variables, files and roles of AWS.
type Bucket struct {
	URL      string // s3://BUCKET/PREFIX or file:///DIRECTORY; "": there is no such backup
	Endpoint string // the URL of a provider other than AWS
	KeyFile  string // of age identities, with which every object is encrypted; "": none is

	Every time.Duration // between two uploads of the log; default 1 s
	Keep  time.Duration // how far back a restore can reach; default 30 days

	// ProviderKeeps is how long the provider keeps an object that Firn deletes, by soft delete or a lock
	// that Firn cannot read. Negative: not at all; 0: not stated.
	ProviderKeeps time.Duration
}

func (b *Bucket) options() bucket.Options {
	return bucket.Options{URL: b.URL, Endpoint: b.Endpoint, KeyFile: b.KeyFile}
}

func (b *Bucket) provider() continuous.Provider {
	return continuous.Provider{Stated: b.ProviderKeeps != 0, Keeps: max(b.ProviderKeeps, 0)}
}

const (
	bucketEveryDefault = time.Second
	bucketEveryMin     = 10 * time.Millisecond
	bucketEveryMax     = time.Hour
	bucketKeepDefault  = 30 * 24 * time.Hour
	bucketKeepMin      = time.Minute

	baseRate = 64 << 20 // bytes a second that a base reads from the disk
)

// openBucket checks the bucket's settings. It does not use the network, so a node starts without it.
func (n *Node) openBucket() (err error) {
	c := &n.config.Bucket
	if c.URL == "" && *c != (Bucket{}) {
		return firn.Errorf(firn.ErrInvalid, "the bucket settings require a bucket; set its URL with --bucket")
	}
	if c.URL == "" && n.env.Bucket == nil && n.config.Archive != (Archive{}) {
		return firn.Errorf(firn.ErrInvalid, "the archive settings require a bucket; set its URL with --bucket")
	}
	c.Every, c.Keep = cmp.Or(c.Every, bucketEveryDefault), cmp.Or(c.Keep, bucketKeepDefault)
	switch {
	case c.Every < bucketEveryMin || c.Every > bucketEveryMax:
		return firn.Errorf(firn.ErrInvalid, "an upload interval of %v is out of range; set --bucket-every between %v and %v", c.Every, bucketEveryMin, bucketEveryMax)
	case c.Keep < bucketKeepMin:
		return firn.Errorf(firn.ErrInvalid, "a backup retention of %v is too short; --bucket-keep must be at least %v", c.Keep, bucketKeepMin)
	}
	n.opensBuckets = n.realDisk && n.env.Bucket == nil
	if c.URL == "" || n.env.Bucket != nil {
		return nil
	}
	if n.env.Bucket, err = bucket.Open(c.options()); err != nil || c.KeyFile == "" {
		return err
	}
	c.KeyFile, err = filepath.Abs(c.KeyFile) // it is saved for later starts
	return err
}

// newBacker returns the replica's part in the continuous backup; nil if it has none.
func (n *Node) newBacker(r *replica) *continuous.Backer {
	c, b := &n.config, n.bucketInUse()
	if b.Bucket == nil || r.lost != nil {
		return nil
	}
	o := continuous.Options{
		Bucket: b.Bucket, Endpoint: b.flags.Endpoint, Encrypted: b.flags.KeyFile != "", Every: b.flags.Every, Keep: b.flags.Keep, Provider: b.flags.provider(),
		Flags: n.flaggedBucket().settings(), IsUnchecked: n.isFoundingUnchecked,
		Node: c.ID, Release: Version(), Engine: r.engine, Now: n.env.Now, Logger: n.log, Tasks: n.tasks, CopiedAt: n.dir.copiedAt,
		ArchiveAfter: c.Archive.After, ArchiveAbove: c.Archive.AboveBytes, ArchiveOff: c.Archive.Off,
		BeforeArchive: n.service.SnapshotBeforeArchive, BlocksAppends: n.service.ConstraintsLackBucket,
		Erasures: (&erasure.Ledger{Engine: r.engine}).After,
	}
	o.Dir, _ = filepath.Abs(c.Dir) // without it a moved directory is not noticed
	if n.realDisk {
		o.TempDir = c.Dir
	}
	return continuous.New(o)
}

// bucketWait is how long a start waits for each answer of the bucket. One that is unreachable stops no node.
const bucketWait = 2 * time.Second

// startBacker precedes the replica's first call.
func (n *Node) startBacker(r *replica) {
	if history := n.identity().History; !history.IsZero() {
		ctx, cancel := context.WithTimeout(n.ctx, bucketWait)
		defer cancel()
		_ = r.backer.LookForReplacement(ctx, history) // the backer asks again, and reports the error
	}
	r.backer.Start(r.backedUp())
}

// checkBucketUnused returns an error if a new cluster must not be founded, because the bucket has the
// backups of an earlier one.
func (n *Node) checkBucketUnused() error {
	if n.env.Bucket == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(n.ctx, bucketWait)
	defer cancel()
	earlier, err := continuous.ClusterIn(ctx, n.env.Bucket)
	if n.isFoundingUnchecked = err != nil; earlier.IsZero() {
		return nil
	}
	return firn.Errorf(firn.ErrInvalid, "node %s starts no new cluster, because its directory %s has no data, and its --bucket has the backups of cluster %v. "+
		"Mount the node's volume. If that cluster still runs, replace the node (firn docs guides/operations). If it is lost, run firn restore into an empty directory. A new cluster needs its own prefix",
		n.config.ID, n.config.Dir, earlier)
}

// refusesItem lets only the entries pass that end a refusal; see [continuous.Gate].
func (r *replica) refusesItem(item []byte) error {
	if len(item) > 0 && command.Kind(item[0]) == command.KindSetBucketRecord {
		return nil
	}
	return r.gate.Check()
}

// backupHooks returns the backer for replication, which must not get a nil pointer in its interface.
func (r *replica) backupHooks() replication.Backup {
	if r.backer == nil {
		return nil
	}
	return r.backer
}

// backedUp is [continuous.Replica].
type backedUp struct {
	*replication.Node
	log    *raftlog.Log
	images *machine
}

func (r *replica) backedUp() backedUp { return backedUp{r.raft, r.log, r.images} }

func (r backedUp) Propose(ctx context.Context, item command.Item) error {
	result, err := r.Node.Propose(ctx, command.AppendItem(nil, item))
	if err == nil && result.Err != nil {
		return result.Err
	}
	return err
}

func (r backedUp) Members() (all []continuous.Member) {
	for _, m := range r.BackupMembers() {
		all = append(all, continuous.Member(m))
	}
	return all
}

func (r backedUp) Command(index uint64) (engine.Entry, bool, error) {
	e, err := r.log.Entry(index)
	if errors.Is(err, raft.ErrLogNotFound) {
		return engine.Entry{}, false, firn.Errorf(firn.ErrNotFound, "the Raft log does not have entry %d", index)
	} else if err != nil {
		return engine.Entry{}, false, err
	}
	return engine.Entry{Index: e.Index, Term: e.Term, Data: e.Data}, e.Type == raft.LogCommand, nil
}

func (r backedUp) Image(ctx context.Context, held map[backup.Sum]int64) (io.ReadCloser, error) {
	sums := make(map[[len(backup.Sum{})]byte]int64, len(held))
	for sum, bytes := range held {
		sums[sum] = bytes
	}
	return r.images.pacedImage(ctx, sums, baseRate, func(uint64) {})
}

// backupStatus returns the state of the continuous backup, nil if there is none, and when any
// member has last sent a whole backup to firn backup.
func (n *Node) backupStatus() (status *continuous.Status, single time.Time) {
	r, err := n.current()
	if err != nil {
		return nil, single
	}
	warnings := n.bucketSettingsWarnings(r)
	if r.backer != nil {
		status = new(r.backer.Status())
		advice := slices.DeleteFunc(append(warnings, status.Objection, status.Advice), func(s string) bool { return s == "" })
		status.Advice = strings.Join(advice, "; ")
	} else if len(warnings) > 0 {
		s, _ := continuous.Remembered(r.engine) // its error is among the warnings
		status = &continuous.Status{URL: s.URL, Keep: s.Keep, Trouble: strings.Join(warnings, "; ")}
	}
	return status, r.raft.LastBackup()
}

// purgeBucket is [continuous.Backer.Purged]; nil if there is no bucket.
func (n *Node) purgeBucket(ctx context.Context, drop bool, alive func()) (*continuous.Purged, error) {
	r, err := n.current()
	if err != nil {
		return nil, err
	}
	if r.backer == nil {
		return continuous.PurgedWithoutBucket(r.engine, drop)
	}
	return new(r.backer.Purged(ctx, drop, alive)), nil
}
