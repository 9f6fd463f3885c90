//go:build integration

package sim

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/sleep"
)

// appender is the client of one node. Every node has one, also those that must take no appends.
type appender struct {
	site    *site
	life    *life
	to      *machine
	history int
	pause   time.Duration
}

func (c appender) run() {
	s := c.site
	for sleep.For(c.life.ctx, c.pause) == nil {
		if s.ledger.isPaused.Load() {
			continue
		}
		serial, began := int(s.ledger.serials.Add(1)), time.Now()
		data := fmt.Appendf(nil, `{"serial":%d,"padding":"%s"}`, serial, strings.Repeat("x", int(s.padding.Load())))
		ctx, cancel := context.WithTimeout(c.life.ctx, 2*time.Second)
		told, err := c.life.node.Store().Append(ctx, firn.To(fmt.Sprint("order-", serial%4), firn.Any, firn.Draft{Type: "Placed", Data: data}))
		cancel()
		if err == nil && c.life.ctx.Err() == nil { // nobody hears a node that has crashed
			s.ledger.add(ack{serial: serial, position: told.Position, history: c.history, by: c.to, began: began, at: time.Now()})
		}
	}
}

var serialField = regexp.MustCompile(`\{"serial":(\d+),`)

// serialsIn returns the events whose data is in an event, a record or a Raft entry.
func serialsIn(b []byte) (serials []int) {
	for _, match := range serialField.FindAllSubmatch(b, -1) {
		if serial, err := strconv.Atoi(string(match[1])); err == nil {
			serials = append(serials, serial)
		}
	}
	return serials
}

// ack is an acknowledged event.
type ack struct {
	serial    int
	position  firn.Position
	history   int
	by        *machine
	began, at time.Time
}

// ledger has what the clients were told.
type ledger struct {
	serials  atomic.Int64
	isPaused atomic.Bool // clients do not append

	mu   sync.Mutex
	acks []ack
}

func (l *ledger) add(a ack) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.acks = append(l.acks, a)
}

func (l *ledger) all() []ack {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Clone(l.acks)
}

func (l *ledger) forget(isExcused func(ack) bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.acks = slices.DeleteFunc(l.acks, isExcused)
}

// hasAck reports whether one of the machines has acknowledged an append that began after a moment.
func (l *ledger) hasAck(since time.Time, by []*machine) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.ContainsFunc(l.acks, func(a ack) bool { return a.began.After(since) && slices.Contains(by, a.by) })
}
