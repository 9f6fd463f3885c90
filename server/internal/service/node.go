package service

import (
	"context"
	"io"

	"github.com/firndb/firn"
	"github.com/firndb/firn/replication"
	"github.com/firndb/firn/server/internal/trends"
	"github.com/firndb/firn/server/wire"
)

// Node is the node that a service runs in. It answers the calls that concern its
// files or its cluster, also while the store is being repaired. The guard has checked
// the caller's rights.
type Node interface {
	Identity() Identity
	Status() (wire.ClusterStatus, error)
	Warnings() []string
	AccessWarnings(withDetails bool) []string
	Stats(ctx context.Context) (wire.Stats, error)
	Trends() []trends.Sample
	Verify(ctx context.Context, progress func(done, total uint64)) (wire.Report, error)
	DecideBucket(ctx context.Context, m *wire.BucketDecision, progress func(done, total uint64)) (wire.BucketEffects, error)
	VerifyArchive(ctx context.Context, progress func(done, total uint64)) (wire.Report, error)
	Backup(ctx context.Context, actor string, m *wire.Backup, read func(bytes uint64)) (size uint64, image io.ReadCloser, err error)
	Purge(ctx context.Context, through firn.Position, progress func(done, total uint64)) ([]wire.PurgedMember, error)

	// PurgeBucket says what the bucket still holds after a purge, nil if there is no bucket.
	// While it drops the backups, it calls alive about once a second.
	PurgeBucket(ctx context.Context, drop bool, alive func()) (_ *wire.PurgedBucket, url string, err error)

	// UploadErasures waits a few seconds at most until the bucket, if there is one, has all erasures.
	UploadErasures(ctx context.Context)

	// NameOtherHistories sets the histories in the bucket that may keep an erasure's values.
	NameOtherHistories(e *firn.Erasure)

	// Raft returns the Raft node, which knows and changes the members.
	Raft() (*replication.Node, error)

	// CheckMember returns an error for an id or a peer address that no node can have.
	CheckMember(id, peer string) error
}

// Identity describes a node for handshakes.
type Identity struct {
	Node             string // id of the node
	Cluster, History [16]byte
	Leader           string // client address of the leader; "": unknown
	Release          string // version of the software
}
