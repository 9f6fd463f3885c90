package constraints

import (
	"context"
	"errors"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/internal/archivewait"
)

// A read of the archive may wait for longer than a client does, which then cannot know whether its
// append was stored. So appends get their answer earlier, and the load continues without them.
const (
	bucketPatience        = 2 * time.Second
	failingBucketPatience = 100 * time.Millisecond // while [Checker.LacksBucket]
	bucketMemory          = time.Minute
)

// bucketReads is the part of a stream that describes its current load. It is guarded by Checker.mu.
type bucketReads struct {
	usesBucket bool
	slowReads  int32 // that have outlasted the patience, and still wait
}

func errSlowBucket(stream string) error {
	err := firn.Errorf(firn.ErrUnavailable, "the archive: the bucket does not answer, and the constraints of the stream %q need its archived events; nothing was stored, try again, and see firn bucket status", stream)
	err.Archive = true
	return err
}

// watchBucket returns the context for a stream's load.
func (c *Checker) watchBucket(s *stream) context.Context {
	return archivewait.WithHook(c.ctx, func() (func(), error) {
		timer := time.AfterFunc(c.beginBucketRead(s), func() { answerAll(c.countSlowRead(s, 1)) })
		return func() {
			if !timer.Stop() {
				answerAll(c.countSlowRead(s, -1))
			}
		}, nil
	})
}

func (c *Checker) beginBucketRead(s *stream) (patience time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	s.usesBucket = true
	if time.Since(c.bucketFailedAt) < bucketMemory {
		return failingBucketPatience
	}
	return bucketPatience
}

// countSlowRead returns the requests that fail. The end of a read may be counted before its beginning.
func (c *Checker) countSlowRead(s *stream, change int32) []*request {
	c.mu.Lock()
	defer c.mu.Unlock()
	if s.slowReads += change; s.slowReads <= 0 || len(s.parked) == 0 {
		return nil
	}
	parked := s.parked
	s.parked, c.bucketFailedAt = nil, time.Now()
	return c.failAll(parked, errSlowBucket(s.name))
}

// noteBucket is called with the error of a load that has ended. It needs Checker.mu.
func (c *Checker) noteBucket(s *stream, err error) {
	switch {
	case engine.FromArchive(err) && errors.Is(err, firn.ErrUnavailable):
		c.bucketFailedAt = time.Now()
	case s.usesBucket && err == nil:
		c.bucketFailedAt = time.Time{}
	}
	s.usesBucket = false
}

// LacksBucket reports whether appends were lately unavailable, because their states need the bucket.
func (c *Checker) LacksBucket() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return time.Since(c.bucketFailedAt) < bucketMemory
}
