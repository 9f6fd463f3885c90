package service

import (
	"cmp"
	"context"
	"io"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/audit"
	"github.com/firndb/firn/server/wire"
)

// Identity describes this node. It needs no caller.
func (g Guard) Identity() Identity { return g.s.options.Node.Identity() }

// Ready returns an error if this node cannot answer linearizable calls, or leads and
// cannot append. It needs no caller.
func (g Guard) Ready(ctx context.Context) error {
	_, _, err := g.s.Head(ctx, firn.Consistency{})
	if r := g.s.replica.Load(); r != nil && (err == nil || ctx.Err() != nil) {
		err = cmp.Or(r.Log.CheckProgress(), err)
	}
	return cmp.Or(g.s.checkMembership(), err)
}

// Warnings says what is wrong with this node and its store, though it may answer. It
// needs no caller.
func (g Guard) Warnings() []string {
	return append(g.s.options.Node.Warnings(), g.s.failingUniqueWarnings(false)...)
}

// Stats answers once this node has applied everything that was committed.
func (g Guard) Stats(ctx context.Context) (wire.Stats, error) {
	if _, err := g.identifyAt(ctx, &firn.Consistency{}); err != nil {
		return wire.Stats{}, err
	}
	if err := g.SeeFigures(ctx); err != nil {
		return wire.Stats{}, err
	}
	return g.s.options.Node.Stats(ctx)
}

// Verify checks this node's store and its Raft log. It returns faults in the report,
// not as an error.
func (g Guard) Verify(ctx context.Context, progress func(done, total uint64)) (wire.Report, error) {
	if _, err := g.require(ctx, firn.RightOperate, "verify a node", ""); err != nil {
		return wire.Report{}, err
	}
	return g.s.options.Node.Verify(ctx, progress)
}

// VerifyArchive checks every archived layer in the bucket. It returns faults in the report.
func (g Guard) VerifyArchive(ctx context.Context, progress func(done, total uint64)) (wire.Report, error) {
	if _, err := g.require(ctx, firn.RightOperate, "verify the archive", ""); err != nil {
		return wire.Report{}, err
	}
	return g.s.options.Node.VerifyArchive(ctx, progress)
}

// Backup returns an image of this node's store, and its size including omitted
// files. It has everything that was acknowledged before the call; with m.Local, what
// this node has applied. Close the image to free its disk space. read is called from
// another goroutine with the number of bytes read so far, also of omitted files.
func (g Guard) Backup(ctx context.Context, m *wire.Backup, read func(bytes uint64)) (size uint64, image io.ReadCloser, err error) {
	who, err := g.identifyAt(ctx, &firn.Consistency{Local: m.Local})
	if err == nil {
		err = g.refused(who, who.Require(firn.RightBackup, "take a backup", ""))
	}
	if err != nil {
		return 0, nil, err
	}
	g.audit(who, audit.Read, "backup")
	return g.s.options.Node.Backup(ctx, who.Name, m, read)
}

// Scavenge is [Service.Scavenge], or with dry [Service.Scavengeable].
func (g Guard) Scavenge(ctx context.Context, id firn.ID, dry bool, progress func(done, total uint64)) (wire.Scavenged, error) {
	if dry {
		if _, err := g.require(ctx, firn.RightOperate, "count what could be scavenged", ""); err != nil {
			return wire.Scavenged{}, err
		}
		return g.s.Scavengeable(ctx, progress)
	}
	who, err := g.require(ctx, firn.RightOperate, "scavenge", "")
	if err != nil {
		return wire.Scavenged{}, err
	}
	done, err := g.s.Scavenge(ctx, who.Name, id, progress)
	return done, g.auditAction(who, "scavenge", err)
}

// Purge scavenges, and then returns once every member has purged, except for those
// that it names. It calls progress with numbers of layers, then of members. A retry
// with the same id continues. With dropBackups it then replaces the backups in the bucket.
func (g Guard) Purge(ctx context.Context, id firn.ID, dropBackups bool, progress func(done, total uint64)) (wire.Purged, error) {
	if dropBackups {
		if err := g.checkHasBucket(ctx); err != nil {
			return wire.Purged{}, err
		}
	}
	done, err := g.Scavenge(ctx, id, false, progress)
	if err != nil {
		return wire.Purged{}, err
	}
	who, err := g.identify(ctx)
	if err != nil {
		return wire.Purged{}, err
	}
	action := "purge"
	if dropBackups {
		action = "purge and drop backups"
	}
	purged, err := g.s.purge(ctx, who.Name, done, dropBackups, progress)
	return purged, g.auditAction(who, action, err)
}

func (g Guard) checkHasBucket(ctx context.Context) error {
	if _, err := g.require(ctx, firn.RightOperate, "drop backups", ""); err != nil {
		return err
	}
	status, err := g.s.options.Node.Status()
	if err == nil && status.Bucket == nil {
		return firn.Errorf(firn.ErrInvalid, "there are no backups to drop, because the cluster has no --bucket; nothing was changed. Purge without dropping backups, and remove those taken by firn backup with its --keep 1")
	}
	return err
}

// DecideBucket carries out a person's decision about the continuous backup, on the leader.
func (g Guard) DecideBucket(ctx context.Context, m *wire.BucketDecision, progress func(done, total uint64)) (wire.BucketEffects, error) {
	action := "confirm the bucket's settings"
	if m.Is == wire.KindClaimBucket {
		action = "claim the bucket"
	}
	who, err := g.require(ctx, firn.RightOperate, action, "")
	if err != nil {
		return wire.BucketEffects{}, err
	}
	effects, err := g.s.options.Node.DecideBucket(ctx, m, progress)
	if m.DryRun {
		return effects, err
	}
	return effects, g.auditAction(who, action, err)
}
