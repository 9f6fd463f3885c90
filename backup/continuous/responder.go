package continuous

import (
	"context"
	"errors"
	"sync"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/task"
)

// responder is every node's part in the archive. It moves layers, and answers the leader's requests.
type responder struct {
	*env
	requests func() requests

	mu                sync.Mutex
	answers           answers
	moveErr, probeErr error
}

func (r *responder) tasks() []task.Task {
	newTask := func(name string, work func(context.Context) error, result *error) task.Task {
		return task.Task{
			Name: name, Delay: r.tick(), Step: task.Every(r.tick(), work), Retry: r.retry(), Warning: "an archive operation failed on this node",
			Report: func(err error) {
				r.mu.Lock()
				defer r.mu.Unlock()
				*result = err
			},
		}
	}
	return []task.Task{
		// Replica task: Removes archived layers from the disk, or brings them back.
		// If it fails: The layers stay where they are.
		newTask("archive-move", r.moveLayers, &r.moveErr),
		// Replica task: Checks that this node can read the leader's bucket. If it fails: No further layers are archived.
		newTask("archive-probe", r.readProbe, &r.probeErr),
	}
}

func (r *responder) answered() answers {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.answers
}

// failure describes why a task's last step has failed; "" if none has.
func (r *responder) failure() string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return firstMessage(r.moveErr, r.probeErr)
}

// moveLayers drops archived layers or brings them back, and then settles what the leader asks for.
func (r *responder) moveLayers(ctx context.Context) error {
	if err := r.Engine.MoveLayers(ctx); err != nil {
		return err
	}
	asked, answered := r.requests(), r.answered()
	if applied, _ := r.Engine.Applied(); asked.Settle <= answered.Settled || applied < asked.Settle {
		return nil
	}
	if archive := r.Engine.Archive(); archive.Dropped > archive.Layers {
		return nil
	}
	if _, _, err := r.Engine.Flush(); err != nil {
		return err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.answers.Settled = asked.Settle
	return nil
}

func (r *responder) readProbe(ctx context.Context) error {
	asked, answered := r.requests(), r.answered()
	if asked.Probe == "" || asked.Probe == answered.Read {
		return nil
	}
	probe, err := r.Bucket.Get(ctx, asked.Probe) // which, unlike GetRange, notices a missing key
	if errors.Is(err, firn.ErrNotFound) {
		return firn.Errorf(firn.ErrUnavailable, "%v, which the leader has written; all nodes must reach the same bucket", err)
	} else if err != nil {
		return err
	}
	r.mu.Lock()
	r.answers.Read = asked.Probe
	r.mu.Unlock()
	return probe.Close()
}
