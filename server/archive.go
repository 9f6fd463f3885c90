package server

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup/bucket"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/server/wire"
)

// Archive says which layers of events leave the disks for the [Bucket]. It should be the same on
// all nodes. With neither After nor AboveBytes no layer moves, and archived ones stay readable.
type Archive struct {
	After      time.Duration // a layer moves once all its events are so old; 0: not for its age
	AboveBytes int64         // the oldest layers move while local events take more; 0: not for their size
	CacheBytes int64         // disk space for archived events that were read; default 1 GiB
	Off        bool          // all archived layers return to the disks
}

func (a *Archive) moves() bool { return a.After > 0 || a.AboveBytes > 0 }

func (a *Archive) check() (faults []error) {
	if a.After < 0 || a.AboveBytes < 0 || a.CacheBytes < 0 {
		faults = append(faults, fmt.Errorf("the archive's age (%v), size threshold (%d bytes) and cache (%d bytes) must not be negative", a.After, a.AboveBytes, a.CacheBytes))
	}
	if a.Off && a.moves() {
		faults = append(faults, errors.New("--archive-off cannot be combined with --archive-after or --archive-above"))
	}
	return faults
}

// archiveObjects returns what the engine reads archived layers from; nil if there is no bucket.
func (n *Node) archiveObjects() engine.Objects {
	b := n.bucketInUse().Bucket
	if b == nil {
		return nil
	}
	return objects{b, n.ctx}
}

// objects ends its requests when the node begins to stop. The node waits for its calls and tasks
// before it closes the engine, and must not wait for a bucket that does not answer.
type objects struct {
	bucket bucket.Bucket
	node   context.Context
}

func (o objects) GetRange(ctx context.Context, name string, offset, length int64) (io.ReadCloser, error) {
	ctx, cancel := context.WithCancel(ctx)
	forget := context.AfterFunc(o.node, cancel)
	end := func() { forget(); cancel() }
	body, err := o.bucket.GetRange(ctx, name, offset, length)
	if err != nil {
		end()
		return nil, err
	}
	return objectBody{body, end}, nil
}

type objectBody struct {
	io.ReadCloser
	end func()
}

func (b objectBody) Close() error {
	defer b.end()
	return b.ReadCloser.Close()
}

// archiveTroubleMax is how long a purge waits while the leader cannot rewrite archived layers.
const archiveTroubleMax = 10 * time.Second

// awaitArchive is [engine.Engine.AwaitArchive]. It gives up while the bucket is away, so that
// the caller of the purge gets an error.
func (r *replica) awaitArchive(ctx context.Context) error {
	for troubled := time.Duration(0); ; {
		limited, cancel := context.WithTimeout(ctx, time.Second)
		err := r.engine.AwaitArchive(limited)
		waits := err != nil && limited.Err() != nil && ctx.Err() == nil
		cancel()
		if !waits {
			return err
		}
		troubled += time.Second
		if r.backer != nil && archiveTrouble(new(r.backer.Status())) == "" {
			troubled = 0
		}
		if troubled >= archiveTroubleMax {
			return firn.Errorf(firn.ErrUnavailable, "archived layers cannot be rewritten in the bucket; see firn bucket status")
		}
	}
}

// VerifyArchive reads and checks every archived layer. Its faults are the bucket's, so they start
// no repair.
func (h host) VerifyArchive(ctx context.Context, progress func(done, total uint64)) (wire.Report, error) {
	r, err := h.current()
	if err != nil {
		return wire.Report{}, err
	}
	report, err := r.engine.VerifyArchive(ctx, progress)
	return wireReport(report), err
}
