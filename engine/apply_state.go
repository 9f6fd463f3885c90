package engine

import (
	"context"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/record"
)

// Applied returns the index and term of the last applied entry, which may not
// be durable yet.
func (e *Engine) Applied() (index, term uint64) {
	s := e.store.State()
	return s.Progress.Index, s.Progress.Term
}

// Head returns the last position that readers can see, and its time. Both are
// zero for an empty store.
func (e *Engine) Head() (firn.Position, time.Time) {
	s := e.store.State()
	return s.Progress.Head, s.TimeOfHead()
}

// Window returns the number of positions within which a repeated append is
// recognised by its ids.
func (e *Engine) Window() uint64 { return e.store.State().Settings.Window }

// Identity returns the store's cluster and history. Both are zero until they
// are set.
func (e *Engine) Identity() (cluster, history [16]byte) {
	s := e.store.State()
	return s.Identity.Cluster, s.Identity.History
}

// ClusterVersion returns the version that decides which commands are allowed,
// or 0 if none is set yet.
func (e *Engine) ClusterVersion() uint64 { return e.store.State().Version }

// Knows returns the highest cluster version that this node supports.
func (e *Engine) Knows() uint64 { return e.store.Knows }

// Chain returns the index of the last applied entry, and the hash chain after
// it.
func (e *Engine) Chain() (index, hash uint64) {
	s := e.store.State()
	return s.Progress.Index, s.Progress.Chain
}

// ChainAt returns the hash chain after the last entry at or below an index. It
// knows the newest 4,096 multiples of 256 since the last scavenge.
func (e *Engine) ChainAt(index uint64) (hash uint64, ok bool) {
	if e.store.Enter() != nil {
		return 0, false
	}
	defer e.store.Leave()
	value, closer, err := e.store.DB.Get(keys.Chain(index))
	if err != nil {
		return 0, false
	}
	defer closer.Close()
	hash, err = keys.ParseChain(keys.Chain(index), value)
	return hash, err == nil
}

// Mark is the state of the store after an entry.
type Mark struct {
	Index, Chain uint64
	Position     firn.Position // of the last event
	Time         time.Time     // of that event
}

// Mark returns the state after the last applied entry.
func (e *Engine) Mark() Mark {
	p := &e.store.State().Progress
	return Mark{p.Index, p.Chain, p.Head, record.Time(p.Time)}
}

// Fork says that a restore or a recovery began a history after a position.
type Fork = keys.Fork

// Forks returns where the store has left earlier histories, by position. The caller must
// not change them. They are for clients whose checkpoints cannot carry a history.
func (e *Engine) Forks() []Fork { return e.store.State().Identity.Forks }

// BucketRecord is what a cluster remembers about its bucket.
type BucketRecord = keys.BucketRecord

// BucketRecord returns what [command.SetBucketRecord] has set last; zero if nothing.
func (e *Engine) BucketRecord() BucketRecord { return e.store.State().Bucket }

// WaitApplied waits until the entry with an index is applied.
func (e *Engine) WaitApplied(ctx context.Context, index uint64) error {
	return e.store.Wait(ctx, func(s *lookup.State) bool { return s.Progress.Index >= index })
}

// WaitHead waits until there is an event after a position.
func (e *Engine) WaitHead(ctx context.Context, after firn.Position) error {
	return e.store.Wait(ctx, func(s *lookup.State) bool { return s.Progress.Head > after })
}

// Moved returns a channel that is closed when the head has moved or the engine
// is closed. If there already is an event after the position, the channel is
// closed at once.
func (e *Engine) Moved(after firn.Position) <-chan struct{} {
	return e.store.Moved(after)
}
