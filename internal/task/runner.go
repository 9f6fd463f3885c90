package task

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/firndb/firn/internal/sleep"
)

const (
	retryDefault = time.Second
	retryMin     = time.Millisecond // a failing task cannot spin, whatever wakes it
	warnEvery    = time.Minute      // while a task keeps failing

	errorRunesMax = 1000 // in a status; the log has the whole error
)

// Runner runs the tasks of one node, and knows their status.
type Runner struct {
	logger *slog.Logger

	mu      sync.Mutex
	running map[*Task]Status
}

// Status describes a task that has started and not ended. Nodes of different releases send it
// to each other as JSON.
type Status struct {
	Name      string    `json:"name"`
	Scope     Scope     `json:"scope"`
	Failures  int       `json:"failures"`   // in a row; 0: the task works
	LastError string    `json:"last_error"` // is kept after the task has recovered; "": it has never failed
	FailedAt  time.Time `json:"failed_at"`  // of LastError
}

// NewRunner returns a runner without tasks.
func NewRunner(logger *slog.Logger) *Runner {
	return &Runner{logger: logger, running: make(map[*Task]Status)}
}

// Run runs each task on its own goroutine, until it is done or ctx ends. It returns when all of
// them are closed. Calls may overlap.
func (r *Runner) Run(ctx context.Context, scope Scope, tasks ...Task) {
	var running sync.WaitGroup
	for _, t := range tasks {
		running.Go(func() { r.run(ctx, scope, &t) })
	}
	running.Wait()
}

// Status returns the tasks, sorted by scope and name.
func (r *Runner) Status() []Status {
	return r.list(func(Status) bool { return true })
}

// Failing is like Status, without the tasks that work.
func (r *Runner) Failing() []Status {
	return r.list(func(s Status) bool { return s.Failures > 0 })
}

func (r *Runner) list(wanted func(Status) bool) (tasks []Status) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, s := range r.running {
		if wanted(s) {
			tasks = append(tasks, s)
		}
	}
	slices.SortFunc(tasks, func(a, b Status) int {
		return cmp.Or(cmp.Compare(a.Scope, b.Scope), cmp.Compare(a.Name, b.Name))
	})
	return tasks
}

func (r *Runner) run(ctx context.Context, scope Scope, t *Task) {
	status := Status{Name: t.Name, Scope: scope}
	r.publish(t, status)
	defer r.remove(t)
	if t.Close != nil {
		defer t.Close()
	}
	var warned time.Time
	for next := After(t.Delay); !next.done; {
		var err error
		next, err = t.stepWhenDue(ctx, next)
		if ctx.Err() != nil {
			return
		}
		switch {
		case err != nil:
			status.Failures++
			status.LastError, status.FailedAt = fmt.Sprintf("%.*s", errorRunesMax, err), time.Now()
			r.publish(t, status)
			if status.Failures == 1 || time.Since(warned) >= warnEvery {
				warned = time.Now()
				r.logFailure(ctx, t, err, status.Failures)
			}
			next = t.retry(next, status.Failures)
		case next.skipped:
			continue
		case status.Failures > 0 && !next.done: // a task may also end because it gives up
			r.logger.Info("a background task has recovered", "task", t.Name, "failures", status.Failures)
			status.Failures = 0
			r.publish(t, status)
		}
		if t.Report != nil {
			t.Report(err)
		}
	}
}

func (r *Runner) logFailure(ctx context.Context, t *Task, err error, failures int) {
	level := slog.LevelWarn
	if t.Level != nil {
		level = t.Level.Level()
	}
	message := cmp.Or(t.Warning, "a background task has failed")
	r.logger.Log(ctx, level, message, "error", err, "task", t.Name, "failures", failures)
}

func (r *Runner) publish(t *Task, status Status) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.running[t] = status
}

func (r *Runner) remove(t *Task) {
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.running, t)
}

func (t *Task) stepWhenDue(ctx context.Context, due Next) (Next, error) {
	if err := due.wait(ctx); err != nil {
		return Next{}, err
	}
	if err := ctx.Err(); err != nil {
		return Next{}, err
	}
	return t.Step(ctx)
}

// retry returns when to repeat a step that has failed and asked for next.
func (t *Task) retry(next Next, failures int) Next {
	switch {
	case t.Retry != sleep.Backoff{}:
		next = next.OrAfter(t.Retry.Pause(failures))
	case !next.timed:
		next = next.OrAfter(retryDefault)
	}
	next.done = false
	return next.NotBefore(retryMin)
}
