package task

import (
	"context"
	"sync"
	"time"

	"github.com/firndb/firn"
)

// Raft is what following leadership needs of a replication.Node.
type Raft interface {
	Leadership() (term uint64, changed <-chan struct{}, err error)
	ReadIndex(ctx context.Context) error
}

const (
	readIndexRetry  = 50 * time.Millisecond
	leadershipCheck = time.Second // a node that fails stops leading without a signal
)

// WhileLeading returns a task that calls lead once for each term in which this node leads, after
// the node has applied everything that earlier leaders have acknowledged. Usually lead runs the
// tasks of scope [Term].
//
// The context of lead ends with the term. Its cause is then an error for clients, which names the
// new leader if one is known. Terms never overlap: the next one waits until lead has returned.
func WhileLeading(name string, raft Raft, lead func(ctx context.Context, term uint64)) Task {
	l := &leadership{raft: raft, lead: lead}
	return Task{Name: name, Step: l.step, Close: l.running.Wait, Warning: "this node was elected leader, but cannot start the leader's tasks yet"}
}

type leadership struct {
	raft Raft
	lead func(ctx context.Context, term uint64)

	term    uint64 // for which lead was called; 0: none
	cancel  context.CancelCauseFunc
	running sync.WaitGroup
}

func (l *leadership) step(ctx context.Context) (Next, error) {
	term, changed, notLeader := l.raft.Leadership()
	switch {
	case notLeader != nil:
		l.stepDown(notLeader)
	case term != l.term:
		l.stepDown(firn.Errorf(firn.ErrUnavailable, "leadership has changed; try again"))
		return On(changed).OrAfter(readIndexRetry), l.begin(ctx, term)
	}
	return On(changed).OrAfter(leadershipCheck), nil
}

func (l *leadership) begin(ctx context.Context, term uint64) error {
	err := l.raft.ReadIndex(ctx)
	current, _, notLeader := l.raft.Leadership()
	if notLeader != nil || current != term { // ReadIndex may have answered in another term
		return nil
	}
	if err != nil {
		return err
	}
	leading, cancel := context.WithCancelCause(ctx)
	l.term, l.cancel = term, cancel
	l.running.Go(func() { l.lead(leading, term) })
	return nil
}

func (l *leadership) stepDown(cause error) {
	if l.term == 0 {
		return
	}
	l.cancel(cause)
	l.running.Wait()
	l.term = 0
}
