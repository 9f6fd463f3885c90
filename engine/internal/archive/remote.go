package archive

import (
	"context"
	"errors"
	"fmt"
	"io"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/semaphore"
	"golang.org/x/sync/singleflight"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/archivewait"
)

// Objects is the bucket of an archive.
type Objects interface {
	// GetRange reads a part of an object. The error is an ErrNotFound if there is no such object.
	GetRange(ctx context.Context, name string, offset, length int64) (io.ReadCloser, error)
}

// Cold reads have a limit of their own, so they cannot take all of a node's memory or connections.
const (
	requestsMax = 64
	largePages  = 16 // a request for more pages counts as largeWeight requests
	largeWeight = 12
	waitMax     = 10 * time.Second // for a turn
	requestMax  = 20 * time.Second // and perPageMax for each page
	perPageMax  = 100 * time.Millisecond
)

// remote gets pages from the bucket. A request may serve several readers, so it continues when
// one of them stops waiting.
type remote struct {
	objects Objects // nil: the node has no bucket
	patient bool    // see Options
	ctx     context.Context
	turns   *semaphore.Weighted
	shared  singleflight.Group

	requests, bytes, failures, losses atomic.Uint64

	mu      sync.Mutex
	streaks map[pageID]int // by the page after a request: its number of pages
}

// fetch returns the pages from first to before end, and checks them.
func (r *remote) fetch(caller context.Context, o *command.Object, first, end int) ([]byte, error) {
	endWait, err := archivewait.Begin(caller)
	if err != nil {
		return nil, err
	}
	defer endWait()
	fetched := r.shared.DoChan(fmt.Sprint(o.Name, " ", first, " ", end), func() (any, error) {
		b, err := r.request(o, first, end)
		for page := first; page < end && err == nil; page++ {
			if !isIntact(o, page, pageIn(b, page-first)) {
				err = damaged("page %d of the object %s is corrupt; put it back from a replica of the bucket, or restore a backup", page, o.Name)
			}
		}
		if err != nil {
			r.failures.Add(1)
		}
		if IsLoss(err) {
			r.losses.Add(1)
		}
		return b, err
	})
	select {
	case result := <-fetched:
		return result.Val.([]byte), result.Err
	case <-caller.Done():
		return nil, caller.Err()
	}
}

func pageIn(pages []byte, n int) []byte {
	return pages[n*PageBytes : min((n+1)*PageBytes, len(pages))]
}

func (r *remote) limit(d time.Duration) (context.Context, context.CancelFunc) {
	if r.patient {
		return context.WithCancel(r.ctx)
	}
	return context.WithTimeout(r.ctx, d)
}

func (r *remote) request(o *command.Object, first, end int) ([]byte, error) {
	if r.objects == nil {
		return nil, unavailable("this node has no bucket to read %s from; start it with the cluster's --bucket", o.Name)
	}
	weight := int64(1)
	if end-first > largePages {
		weight = largeWeight
	}
	waiting, cancel := r.limit(waitMax)
	defer cancel()
	if err := r.turns.Acquire(waiting, weight); err != nil {
		return nil, unavailable("too many reads are waiting for the bucket; try again later")
	}
	defer r.turns.Release(weight)

	ctx, cancel := r.limit(requestMax + time.Duration(end-first)*perPageMax)
	defer cancel()
	offset := int64(first) * PageBytes
	b := make([]byte, min(int64(end)*PageBytes, o.Bytes)-offset)
	r.requests.Add(1)
	body, err := r.objects.GetRange(ctx, o.Name, offset, int64(len(b)))
	if err == nil {
		_, err = io.ReadFull(body, b)
		_ = body.Close()
	}
	switch {
	case err == nil:
		r.bytes.Add(uint64(len(b)))
		return b, nil
	case errors.Is(err, firn.ErrNotFound):
		return nil, missing(o.Name)
	case errors.Is(err, firn.ErrDamaged), err == io.EOF, err == io.ErrUnexpectedEOF:
		return nil, damaged("the object %s is corrupt (%v); put it back from a replica of the bucket, or restore a backup", o.Name, err)
	}
	return nil, unavailable("cannot read %s: %v", o.Name, err)
}

const (
	streakGrowth   = 8
	streakPagesMax = 128
	streaksMax     = 1024
)

// extend returns where a request should end. It is larger if it continues an earlier one,
// since a long stream is read by one iterator after another.
func (r *remote) extend(o *command.Object, first, end int) int {
	r.mu.Lock()
	defer r.mu.Unlock()
	before := pageID{o.ID, first}
	end = min(max(end, first+min(streakGrowth*r.streaks[before], streakPagesMax)), pagesOf(o))
	if delete(r.streaks, before); len(r.streaks) >= streaksMax {
		clear(r.streaks)
	}
	r.streaks[pageID{o.ID, end}] = end - first
	return end
}
