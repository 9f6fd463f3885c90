package trends

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/firndb/firn/internal/task"
)

const (
	Interval = 5 * time.Second // between two samples
	Span     = time.Hour       // for which they are kept
)

// Recorder keeps the samples of one node.
type Recorder struct {
	now  func() time.Time
	read func(context.Context) Reading

	// Only the task uses these.
	last   Reading
	lastAt time.Time // zero: there was no reading yet

	mu      sync.Mutex
	samples []Sample // times ascend, and lie within one Span
}

// NewRecorder returns a recorder without samples. read must take much less than an Interval.
func NewRecorder(now func() time.Time, read func(context.Context) Reading) *Recorder {
	return &Recorder{now: now, read: read}
}

// Task takes the samples.
func (r *Recorder) Task() task.Task {
	// Node task: Samples throughput, latency and lag for the [console](../guides/console.md#the-last-hour).
	return task.Task{Name: "trends", Step: func(ctx context.Context) (task.Next, error) {
		return task.After(r.record(ctx)), nil
	}}
}

// record takes a reading, and returns the pause until the next is due.
func (r *Recorder) record(ctx context.Context) time.Duration {
	due := r.now().Round(Interval) // a timer may fire a little early by this clock
	reading := r.read(ctx)
	now := r.now()
	if !r.lastAt.IsZero() {
		sample := sampleBetween(&r.last, &reading, now.Sub(r.lastAt))
		sample.Time = due.UTC()
		r.add(sample)
	}
	r.last, r.lastAt = reading, now
	return min(due.Add(Interval).Sub(now), 2*Interval) // the clock may just have been set back
}

// add also drops samples that are in the future, after the clock was set back.
func (r *Recorder) add(s Sample) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for len(r.samples) > 0 && !r.samples[len(r.samples)-1].Time.Before(s.Time) {
		r.samples = r.samples[:len(r.samples)-1]
	}
	for len(r.samples) > 0 && s.Time.Sub(r.samples[0].Time) >= Span {
		r.samples = r.samples[1:]
	}
	r.samples = append(r.samples, s)
}

// Samples returns the samples, oldest first. The caller must not change what they point to.
func (r *Recorder) Samples() []Sample {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.samples)
}
