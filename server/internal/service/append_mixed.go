package service

import (
	"slices"
	"sync"
	"sync/atomic"

	"github.com/firndb/firn/engine/command"
)

// An append reaches the log through the checker if it has events for a stream with constraints, and
// otherwise directly. Each path keeps a stream's order. A mixed append takes the first path, and also has
// streams or schedule keys for which other appends take the second. This file keeps a caller's order there.

// mixedAppends knows the mixed appends that have no result yet.
type mixedAppends struct {
	count atomic.Int64

	mu  sync.Mutex
	all map[pipeline]*mixedGroup
}

type mixedGroup struct {
	count int
	ended chan struct{} // closed when count is 0
}

// kind reports whether the append goes through the checker, and whether it is mixed.
func (a pendingAppend) kind() (isChecked, isMixed bool) {
	protections, _ := a.replica.Engine.Protections()
	if len(protections) == 0 {
		return false, false
	}
	hasPlain := false
	for i := range a.writes {
		switch w := &a.writes[i]; {
		case len(w.Records) > 0 && protections.Constrains(string(w.Stream)):
			isChecked = true
		case w.Condition == nil:
			hasPlain = true
		}
	}
	return isChecked, isChecked && hasPlain
}

// earlierOnOtherPath returns what the append has to wait for. A mixed one follows other mixed ones only
// for schedule keys: for a stream that they share, such as a journal, each would need a round trip.
func (a pendingAppend) earlierOnOtherPath() []<-chan struct{} {
	isChecked, isMixed := a.kind()
	mixed := &a.service.mixed
	switch {
	case isMixed:
		keys := slices.DeleteFunc(slices.Clone(a.writes), func(w command.Write) bool { return w.Schedule == nil })
		earlier := mixed.endsOf(pipelinesOf(a.ctx, keys))
		if queued := a.replica.Log.Queue.Left(a.ctx); queued != nil {
			return append(earlier, queued)
		}
		return earlier
	case isChecked || mixed.count.Load() == 0:
		return nil
	}
	return mixed.endsOf(pipelinesOf(a.ctx, a.writes))
}

func (a pendingAppend) submit(item command.Item) {
	if _, isMixed := a.kind(); isMixed {
		a.submitMixed(item)
	} else {
		a.replica.checker.ProposeThen(a.ctx, item, a.end)
	}
}

func (a pendingAppend) submitMixed(item command.Item) {
	pipelines := pipelinesOf(a.ctx, a.writes)
	a.service.mixed.begin(pipelines)
	a.replica.checker.ProposeThen(a.ctx, item, func(result command.Result, err error) {
		a.service.mixed.end(pipelines)
		a.end(result, err)
	})
}

func (m *mixedAppends) endsOf(pipelines []pipeline) (ends []<-chan struct{}) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, p := range pipelines {
		if group := m.all[p]; group != nil {
			ends = append(ends, group.ended)
		}
	}
	return ends
}

func (m *mixedAppends) begin(pipelines []pipeline) {
	m.count.Add(1)
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.all == nil {
		m.all = map[pipeline]*mixedGroup{}
	}
	for _, p := range pipelines {
		if m.all[p] == nil {
			m.all[p] = &mixedGroup{ended: make(chan struct{})}
		}
		m.all[p].count++
	}
}

func (m *mixedAppends) end(pipelines []pipeline) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, p := range pipelines {
		group := m.all[p]
		if group.count--; group.count == 0 {
			close(group.ended)
			delete(m.all, p)
		}
	}
	m.count.Add(-1)
}
