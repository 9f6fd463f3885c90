package wire

import "github.com/firndb/firn"

// Settle answers deliveries of a Consume call on the same connection. The
// answer is Counted, once a majority has synced the outcomes, with the number
// of void tokens. Outcomes for void tokens change nothing.
//
//	[consume call uint, answers array of answer, asks due bool, extend array of [epoch uint, number uint],
//	 prefetch]
//	answer = [epoch uint, number uint, outcome uint, delay duration, reason str, not now bool]
//	prefetch = [count uint, release array of [epoch uint, number uint]]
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
	Release []firn.Token // not started; unlike after GiveBack, the consumer gets more deliveries
}

// FeaturePrefetch says that a node understands [Settle].Prefetch.
const FeaturePrefetch = "prefetch"

// FeatureNotNow says that a node understands the outcome [firn.NotNow].
const FeatureNotNow = "not-now"

// FeatureExtend says that a node understands [Settle].Extend.
const FeatureExtend = "extend"

// SettlementsMax is the most answers in one Settle.
const SettlementsMax = 1 << 14

func (*Settle) Kind() Kind { return KindSettle }

func (m *Settle) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *Settle) fields(c *codec) {
	later := c.beginWith(2, max(oneIf(m.AsksDue), 2*oneIf(len(m.Extend) > 0), 3*oneIf(m.Prefetch != nil)))
	c.uint(&m.Consume)
	list(c, &m.Answers, SettlementsMax, c.settlement)
	if later > 0 {
		c.bool(&m.AsksDue)
		later--
	}
	if later > 0 {
		c.deliveryTokens(&m.Extend)
		later--
	}
	if later > 0 {
		if c.reading {
			m.Prefetch = new(Prefetch)
		}
		c.prefetch(m.Prefetch)
		later--
	}
	c.end(later)
}

// settlement writes NotNow as a retry with a further field.
func (c *codec) settlement(a *firn.Settlement) {
	outcome, notNow := a.Outcome, a.Outcome == firn.NotNow
	if notNow {
		outcome = firn.RetryLater
	}
	later := c.beginWith(5, oneIf(notNow))
	c.token(&a.Token)
	oneOf(c, &outcome, firn.Ack, firn.GiveBack, "outcomes")
	c.duration(&a.Delay)
	c.string(&a.Reason)
	if later > 0 {
		c.bool(&notNow)
		later--
	}
	c.end(later)
	if c.reading {
		if notNow && outcome == firn.RetryLater {
			outcome = firn.NotNow
		}
		a.Outcome = outcome
	}
}

func (c *codec) prefetch(p *Prefetch) {
	later := c.begin(2)
	c.uint32(&p.Count)
	c.deliveryTokens(&p.Release)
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
	c.deliveryTokens(&m.Tokens)
	c.end(later)
}

func (c *codec) deliveryTokens(tokens *[]firn.Token) {
	list(c, tokens, dueMax, func(t *firn.Token) {
		later := c.begin(2)
		c.token(t)
		c.end(later)
	})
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
