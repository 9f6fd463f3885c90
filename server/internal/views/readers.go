package views

import (
	"context"
	"sync"

	"golang.org/x/sync/semaphore"
)

// queriesMax is how many queries run at once on a node. Others wait.
const queriesMax = 8

// readers has the connections of queries.
type readers struct {
	slots *semaphore.Weighted // a query has one; the writer takes all to replace the file

	mu   sync.Mutex
	idle []*reader
}

func newReaders() readers { return readers{slots: semaphore.NewWeighted(queriesMax)} }

// exclusively waits for the running queries, closes all connections, and calls use.
func (p *readers) exclusively(use func()) {
	_ = p.slots.Acquire(context.Background(), queriesMax) // queries have a time limit
	defer p.slots.Release(queriesMax)
	for r := p.pop(); r != nil; r = p.pop() {
		r.close()
	}
	use()
}

func (p *readers) pop() *reader {
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.idle) == 0 {
		return nil
	}
	r := p.idle[len(p.idle)-1]
	p.idle = p.idle[:len(p.idle)-1]
	return r
}

func (p *readers) push(r *reader) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.idle = append(p.idle, r)
}
