// Package audit collects what a node writes to [firn.AuditStream]. Recording never waits
// for a disk or another node, and takes bounded memory.
package audit

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"sync"
	"time"

	"github.com/firndb/firn"
)

// The types of the events.
const (
	SignedIn = "SignedIn"
	Refused  = "Refused"
	Read     = "Read"
	Operated = "Operated" // a change that no other stream records with its user
	Dropped  = "Dropped"  // entries of the type in Detail exceeded the limit
)

// entriesMax is how many different entries of one type a batch takes. Each type has its
// own limit, so that a flood of refusals does not hide a read.
const entriesMax = 100

// Entry is something that a caller did.
type Entry struct {
	Type    string `json:"-"`
	User    string `json:"user,omitempty"`
	Address string `json:"address,omitempty"`
	Door    string `json:"door,omitempty"`
	Detail  string `json:"detail,omitempty"`
}

// event is an entry, and those after it that differ only in the port.
type event struct {
	Entry
	Node  string `json:"node"`
	Count uint64 `json:"count"`
	first time.Time
}

// Recorder collects the entries of one node.
type Recorder struct {
	node string

	mu       sync.Mutex
	events   []*event
	byKey    map[Entry]*event
	byType   map[string]int
	polls    polls
	draining bool

	unwritten []firn.Draft // only used by Flush
}

// NewRecorder returns the recorder of a node.
func NewRecorder(node string) *Recorder {
	return &Recorder{node: node, byKey: map[Entry]*event{}, byType: map[string]int{}, polls: polls{}}
}

// Record adds an entry to the next batch. It is safe for concurrent use.
func (r *Recorder) Record(e Entry, now time.Time) {
	e.Detail = fmt.Sprintf("%.600s", e.Detail)
	key := e
	key.Address, _, _ = net.SplitHostPort(e.Address)
	r.mu.Lock()
	defer r.mu.Unlock()
	if p := r.polls[key]; p != nil {
		if p.waiting == nil {
			p.waiting = &event{Entry: e, Node: r.node, first: now}
		}
		p.waiting.Count++
		return
	}
	if r.byKey[key] == nil && r.byType[e.Type] >= entriesMax {
		e = Entry{Type: Dropped, Detail: e.Type}
		key = e
	}
	if r.byKey[key] == nil {
		r.byKey[key] = &event{Entry: e, Node: r.node, first: now}
		r.events = append(r.events, r.byKey[key])
		r.byType[e.Type]++
	}
	r.byKey[key].Count++
}

// Drain makes the next batch include the repeated reads that would still wait.
func (r *Recorder) Drain() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.draining = true
}

// Flush writes what was recorded. After an error, the next call first repeats the same
// events with the same ids, so none is stored twice. Only one goroutine may call it.
func (r *Recorder) Flush(ctx context.Context, write func(context.Context, []firn.Draft) error) error {
	if len(r.unwritten) > 0 {
		if err := write(ctx, r.unwritten); err != nil {
			return err
		}
	}
	if r.unwritten = r.take(); len(r.unwritten) > 0 {
		if err := write(ctx, r.unwritten); err != nil {
			return err
		}
	}
	r.unwritten = nil
	return nil
}

func (r *Recorder) take() (drafts []firn.Draft) {
	r.mu.Lock()
	events := append(r.events, r.polls.due(r.draining)...)
	for key := range r.byKey {
		if key.Type == Read && len(r.polls) < pollsMax {
			r.polls[key] = &poll{writes: 1}
		}
	}
	r.events, r.draining = nil, false
	clear(r.byKey)
	clear(r.byType)
	r.mu.Unlock()
	for _, e := range events {
		data, _ := json.Marshal(e) // strings and a number
		drafts = append(drafts, firn.Draft{ID: firn.NewID(), Type: e.Type, Data: data, Occurred: e.first.Truncate(time.Microsecond)})
	}
	return drafts
}
