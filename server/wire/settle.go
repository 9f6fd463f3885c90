package wire

import "github.com/firndb/firn"

// Settle answers deliveries of a Consume call on the same connection. The
// answer is Counted, once a majority has synced the outcomes, with the number
// of void tokens. Outcomes for void tokens change nothing.
//
//	[consume call uint, answers: array of [epoch uint, number uint, outcome uint, delay duration, reason str,
//	 stay bool if true], asks due bool if true]
type Settle struct {
	Consume uint64 // id of the Consume call
	Answers []firn.Settlement

	// AsksDue, in a Settle without answers, asks for StillDue. Earlier releases
	// answer with Counted.
	AsksDue bool
}

// FeatureRequeue says that a node understands [firn.Settlement].Stay.
const FeatureRequeue = "requeue"

// SettlementsMax is the most answers in one Settle.
const SettlementsMax = 1 << 14

func (*Settle) Kind() Kind { return KindSettle }

func (m *Settle) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *Settle) fields(c *codec) {
	later := c.beginWith(2, oneIf(m.AsksDue))
	c.uint(&m.Consume)
	list(c, &m.Answers, SettlementsMax, func(a *firn.Settlement) {
		later := c.beginWith(5, oneIf(a.Stay))
		c.token(&a.Token)
		oneOf(c, &a.Outcome, firn.Ack, firn.GiveBack, "outcomes")
		c.duration(&a.Delay)
		c.string(&a.Reason)
		if later > 0 {
			c.bool(&a.Stay)
			later--
		}
		c.end(later)
	})
	if later > 0 {
		c.bool(&m.AsksDue)
		later--
	}
	c.end(later)
}

// StillDue has the unanswered deliveries of a consumer that it may still start: their
// lease runs, and their event is visible.
//
//	[array of [epoch uint, number uint]]
type StillDue struct{ Tokens []firn.Token }

// dueMax is more than a group lets one consumer hold.
const dueMax = 1 << 16

func (*StillDue) Kind() Kind { return KindStillDue }

func (m *StillDue) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *StillDue) fields(c *codec) {
	later := c.begin(1)
	list(c, &m.Tokens, dueMax, func(t *firn.Token) {
		later := c.begin(2)
		c.token(t)
		c.end(later)
	})
	c.end(later)
}

// Counted answers Settle, Unpark and WaitGroup.
//
//	[count uint]
type Counted struct{ Count uint64 }

func (*Counted) Kind() Kind { return KindCounted }

func (m *Counted) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *Counted) fields(c *codec) {
	later := c.begin(1)
	c.uint(&m.Count)
	c.end(later)
}
