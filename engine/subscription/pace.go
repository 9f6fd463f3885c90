package subscription

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
)

// pace times the checkpoints of a subscription at the head. An idle subscription is woken once for each
// checkpoint, and not at all while the store is idle too.
type pace struct {
	slot  slot
	timer *time.Timer
	turn  <-chan time.Time // that the subscription waits for; nil: none was chosen

	isDue  bool // its turn has come since anything was sent
	isIdle bool // it has had a turn since its last event
}

// slot is a share of an engine's subscriptions. The slots take turns. Those of a slot wake together,
// which is much cheaper than waking a thread for each, and still thousands of checkpoints never hold up
// appends all at once.
type slot struct {
	engine *engine.Engine
	pause  time.Duration
	offset time.Duration
}

const (
	slots         = 16
	slotNeighbors = 32 // so many subscriptions in a row share a slot, and often a connection and its write
)

var paces atomic.Int64 // how many were made

func newPace(e *engine.Engine, pause time.Duration) pace {
	n := paces.Add(1) / slotNeighbors % slots
	return pace{slot: slot{e, pause, pause / 2 / slots * time.Duration(n)}}
}

// nextTurn returns a channel that is ready within a pause after the head has passed sent, or earlier.
// The caller reports that with tookTurn.
func (p *pace) nextTurn(sent firn.Position) <-chan time.Time {
	if p.turn == nil && p.isIdle { // for others, the next append would often wake a goroutine in vain
		p.turn = p.slot.turnAfterAppend(sent)
	}
	if p.turn == nil {
		if p.timer == nil {
			p.timer = time.NewTimer(0)
		}
		p.timer.Reset(p.slot.untilTurn())
		p.turn = p.timer.C
	}
	p.isDue = false
	return p.turn
}

func (p *pace) tookTurn() { p.turn, p.isDue, p.isIdle = nil, true, true }

// restart is called when the subscriber learns its position.
func (p *pace) restart() { p.turn, p.isDue, p.isIdle = nil, false, p.isDue }

// untilTurn returns the time until the slot's last turn within a pause. That is at least half a pause.
func (s slot) untilTurn() time.Duration {
	return s.pause - (time.Duration(time.Now().UnixNano())-s.offset)%max(s.pause/2, 1)
}

// resting has the next turns of the slots that wait for an append. An entry lasts until then, or until
// the engine is closed.
var resting = struct {
	sync.Mutex
	turns map[slot]chan time.Time
}{turns: map[slot]chan time.Time{}}

// turnAfterAppend returns a channel that is closed at the slot's turn after the next append. It returns
// nil if the head has passed the position already.
func (s slot) turnAfterAppend(at firn.Position) <-chan time.Time {
	resting.Lock()
	defer resting.Unlock()
	if head, _ := s.engine.Head(); head > at {
		return nil
	}
	if turn, ok := resting.turns[s]; ok {
		return turn
	}
	turn := make(chan time.Time)
	resting.turns[s] = turn
	go func() {
		err := s.engine.WaitHead(context.Background(), at)
		resting.Lock()
		defer resting.Unlock()
		delete(resting.turns, s)
		if err == nil { // a closed engine wakes its followers itself
			time.AfterFunc(s.untilTurn(), func() { close(turn) })
		}
	}()
	return turn
}
