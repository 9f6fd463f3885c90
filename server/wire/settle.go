package wire

import "github.com/firndb/firn"

// Settle answers deliveries of a Consume call on the same connection. The
// answer is Counted, once a majority has synced the outcomes, with the number
// of void tokens. Outcomes for void tokens change nothing.
//
//	[consume call uint, answers array of answer; asks due bool; extend array of token; prefetch or nil]
//	answer = [epoch uint, number uint, outcome uint, delay duration, reason str; not now bool]
type Settle struct {
	Consume uint64 // id of the Consume call
	Answers []firn.Settlement

	// AsksDue, in a Settle without answers, asks for StillDue.
	AsksDue bool

	// Extend, in a Settle with nothing else, starts the leases of these deliveries again.
	Extend []firn.Token

	// Prefetch, in a Settle with nothing else, changes what the consumer buffers.
	Prefetch *Prefetch
}

// Prefetch lets a consumer hold more deliveries than [Consume].InFlight. The further ones are
// never retries or last attempts.
type Prefetch struct {
	Count   uint32
	Release []firn.Token `wire:"max=dueMax"` // not started; unlike after GiveBack, the consumer gets more deliveries
}

// SettlementsMax is the most answers in one Settle.
const SettlementsMax = 1 << 14

func (*Settle) Kind() Kind { return KindSettle }

func (m *Settle) fields(c *codec) {
	outer := c.begin(length(2, m.AsksDue, len(m.Extend) > 0, m.Prefetch != nil))
	c.uint(&m.Consume)
	list(c, &m.Answers, SettlementsMax, c.settlement)
	c.bool(&m.AsksDue)
	list(c, &m.Extend, dueMax, func(t *firn.Token) { c.tagged(t) })
	orNil(c, &m.Prefetch, func(p *Prefetch) { c.tagged(p) })
	c.end(outer)
}

// settlement writes NotNow as a retry with a further field.
func (c *codec) settlement(a *firn.Settlement) {
	outcome, notNow := a.Outcome, a.Outcome == firn.NotNow
	if notNow {
		outcome = firn.RetryLater
	}
	outer := c.begin(length(5, notNow))
	c.token(&a.Token)
	within(c, &outcome, firn.Ack, firn.GiveBack, "outcomes")
	c.duration(&a.Delay)
	c.string(&a.Reason)
	c.bool(&notNow)
	c.end(outer)
	if c.reading {
		if notNow && outcome == firn.RetryLater {
			outcome = firn.NotNow
		}
		a.Outcome = outcome
	}
}

// StillDue has the unanswered deliveries of a consumer that it may still start: their
// lease runs, and their event is visible.
type StillDue struct {
	Tokens []firn.Token `wire:"max=dueMax"`
}

// dueMax is more than a group lets one consumer hold.
const dueMax = 1 << 16

func (*StillDue) Kind() Kind { return KindStillDue }

// Counted answers Settle, Unpark and WaitGroup.
type Counted struct{ Count uint64 }

func (*Counted) Kind() Kind { return KindCounted }
