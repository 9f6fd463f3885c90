//go:build integration

package sim

import (
	"context"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/internal/testing/check"
)

const (
	accountCategory = "account"
	vaultStream     = "vault-1"   // has the accounts' conserved quantity in another fold, and no upcaster
	journalStream   = "journal-1" // has no constraints
	never           = math.MaxInt64
)

// booking is one append, and all attempts to make it.
type booking struct {
	writes   []firn.Write
	attempts []bookingAttempt // guarded by cluster.mu
}

type bookingAttempt struct {
	called, answered int64         // by bank.clock
	after            firn.Position // was acknowledged before the call
	told             firn.Appended
	err              error
}

// teller is one client. Its goroutine alone uses it.
type teller struct {
	*bank
	random *rand.Rand
	client *client.Client // nil: it calls the nodes' own stores

	at       int                         // the node that it believes to lead
	known    map[string]firn.Expectation // what it believes of the streams
	finished []*booking
}

func (b *bank) newTeller(number int) *teller {
	return &teller{bank: b, random: rand.New(rand.NewPCG(b.seed, uint64(100+number))), known: map[string]firn.Expectation{}}
}

func accountName(n int) string { return streamName(accountCategory, n) }

func posting(typ, stream string, amount int) firn.Write {
	return firn.To(stream, firn.Any, firn.Draft{ID: firn.NewID(), Type: typ, Data: fmt.Appendf(nil, `{"amount":%d}`, amount)})
}

func scheduled(in time.Duration, writes ...firn.Write) firn.Write {
	id := firn.NewID()
	w := firn.ScheduleIn(id.String(), in, writes...)
	w.Schedule.ID = id
	return w
}

func (t *teller) fund() error {
	writes := []firn.Write{posting("Debited", vaultStream, ledgerAccounts*ledgerFunds)}
	for n := range ledgerAccounts {
		writes = append(writes, posting("Credited", accountName(n), ledgerFunds))
	}
	return t.book(writes...)
}

func (t *teller) run() {
	for !t.enough.Load() {
		t.wait(time.Duration(t.random.IntN(80)) * time.Millisecond)
		if t.random.IntN(5) > 0 {
			t.awaitBeat()
		}
		if t.random.IntN(3) == 0 {
			t.nextNaming()
		} else {
			t.next()
		}
	}
}

// next makes a random booking. The audit looks at the answers.
func (t *teller) next() {
	writes := t.transfer()
	switch n := t.random.IntN(100); {
	case n < 20:
	case n < 30:
		writes = t.oddTransfer()
	case n < 40:
		writes = slices.Concat(writes, t.transfer(), t.transfer())
	case n < 50:
		writes[0].Expect = t.expectation(writes[0].Stream)
	case n < 62: // the leader expects this and the next to be stored, and builds on them
		note := posting("Noted", journalStream, 0)
		note.Expect = t.expectation(journalStream)
		writes = slices.Insert(writes, t.random.IntN(3), note)
	case n < 72:
		writes = append(writes, t.condition())
	case n < 78:
		t.hold()
		return
	case n < 86:
		if t.random.IntN(4) == 0 {
			writes = t.oddTransfer()
		}
		if t.random.IntN(3) == 0 { // a condition that fails already would be refused
			unreached := posting("Noted", journalStream, 0)
			unreached.Expect = firn.At(1 << 30)
			writes = append(writes, pick(t.random, []firn.Write{unreached, unreached, t.unlessClosing()}))
		}
		writes = []firn.Write{posting("Noted", journalStream, 0), scheduled(t.soon(), writes...)}
	case len(t.finished) > 0: // also of those that were refused, and may pass now
		_ = t.send(pick(t.random, t.finished[max(0, len(t.finished)-5):]))
		return
	}
	_ = t.book(writes...)
}

// transfer returns a debit and a credit, in either order.
func (t *teller) transfer() []firn.Write {
	accounts, amount := t.random.Perm(ledgerAccounts), 1+t.random.IntN(ledgerFunds)
	writes := []firn.Write{posting("Debited", accountName(accounts[0]), amount), posting("Credited", accountName(accounts[1]), amount)}
	if t.random.IntN(2) == 0 {
		slices.Reverse(writes)
	}
	return writes
}

// oddTransfer returns one that does not balance, or one with the vault, which balances only while
// the upcaster leaves amounts as they are.
func (t *teller) oddTransfer() []firn.Write {
	writes := t.transfer()
	switch t.random.IntN(5) {
	case 0:
		return writes[:1]
	case 1:
		writes[1] = t.transfer()[0]
	case 2:
		writes[1].Stream = "acount-1"
	default:
		writes[1].Stream = vaultStream
	}
	return writes
}

func (t *teller) expectation(stream string) firn.Expectation {
	if expect, ok := t.known[stream]; ok {
		return expect
	}
	return firn.None
}

// condition mostly fails, because every account was credited.
func (t *teller) condition() firn.Write {
	if t.random.IntN(3) == 0 {
		return t.unlessClosing()
	}
	return firn.UnlessHas(accountName(t.random.IntN(ledgerAccounts)), "Credited")
}

// unlessClosing holds, because no event has a tag.
func (t *teller) unlessClosing() firn.Write {
	return firn.Unless(firn.Match{{Types: []string{"Debited"}, Tags: []string{"closing"}}}).InStream(accountName(t.random.IntN(ledgerAccounts)))
}

// soon is often a time at which others are due too.
func (t *teller) soon() time.Duration { return time.Duration(1+t.random.IntN(6)) * ledgerBeat }

// hold reserves an amount until a schedule releases it, and may try to capture it at about that time.
func (t *teller) hold() {
	accounts, amount := t.random.Perm(ledgerAccounts), 1+t.random.IntN(ledgerFunds/2)
	from, to := accountName(accounts[0]), accountName(accounts[1])
	expiry := scheduled(t.soon(), posting("Released", from, amount))
	if t.book(posting("Held", from, amount), expiry) != nil || t.random.IntN(3) == 0 {
		return
	}
	t.wait(t.soon() - ledgerBeat)
	_ = t.book(posting("Released", from, amount), posting("Debited", from, amount), posting("Credited", to, amount),
		firn.CancelSchedule(expiry.Schedule.Key).RequirePending())
}

func (t *teller) book(writes ...firn.Write) error {
	b := &booking{writes: writes}
	t.mu.Lock()
	t.bookings = append(t.bookings, b)
	t.mu.Unlock()
	err := t.send(b)
	t.finished = append(t.finished, b)
	return err
}

// send makes attempts, at times two at once, until one gets a final answer or it gives up.
func (t *teller) send(b *booking) (err error) {
	for range 8 {
		var duplicate sync.WaitGroup
		s := t.nodes()[t.at%len(t.nodes())]
		if t.random.IntN(8) == 0 {
			duplicate.Go(func() { t.attempt(b, s, 3*time.Second) })
		}
		patience := 3 * time.Second
		if t.random.IntN(10) == 0 && len(t.finished) > 0 { // so that many outcomes are unknown
			patience = time.Duration(t.random.IntN(4000)) * time.Microsecond
		}
		a := t.attempt(b, s, patience)
		duplicate.Wait()
		t.learn(a)
		err = a.err
		if check.Settles(err) {
			break
		}
		t.wait(time.Duration(t.random.IntN(100)) * time.Millisecond)
	}
	return err
}

func (t *teller) attempt(b *booking, s *seat, patience time.Duration) bookingAttempt {
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	a := bookingAttempt{after: firn.Position(t.newest.Load()), called: t.clock.Add(1)}
	if t.client == nil {
		a.told, a.err = t.appendAt(ctx, s, b.writes)
	} else {
		a.told, a.err = t.client.Append(ctx, b.writes...)
		a.err = tooLong(a.err)
	}
	a.answered = t.clock.Add(1)
	if a.err == nil && !a.told.Repeated {
		t.newest.Store(uint64(a.told.Position))
	}
	t.trace.add("calls %d to %d: %s: position %d, repeated: %t, %v", a.called, a.answered, describeWrites(b.writes), a.told.Position, a.told.Repeated, a.err)
	t.mu.Lock()
	defer t.mu.Unlock()
	b.attempts = append(b.attempts, a)
	if a.err == nil && !a.told.Repeated {
		t.acknowledged.postAll(b.writes)
	}
	return a
}

// learn notes the revisions and the leader that an answer names.
func (t *teller) learn(a bookingAttempt) {
	for _, w := range a.told.Writes {
		t.known[w.Stream] = firn.At(w.LastRevision)
	}
	e, ok := errors.AsType[*firn.Error](a.err)
	switch {
	case !ok:
	case e.Conflict != nil:
		t.known[e.Conflict.Stream] = e.Conflict.Actual
	case !check.Settles(e):
		t.at = slices.IndexFunc(t.nodes(), func(s *seat) bool { return s.address() == e.Leader })
		if t.at < 0 {
			t.at = t.random.IntN(len(t.nodes()))
		}
	}
}

func describeWrites(writes []firn.Write) (text string) {
	for _, w := range writes {
		switch {
		case w.Schedule != nil:
			text += fmt.Sprintf("[schedule %s %s]", w.Schedule.Key, describeWrites(w.Schedule.Writes))
		case w.Condition != nil:
			text += fmt.Sprintf("[unless %s]", w.Condition.FailIfEventsMatch[0].Types[0])
		default:
			text += fmt.Sprintf("[%s@%v %s %s]", w.Stream, w.Expect, w.Drafts[0].Type, w.Drafts[0].Data)
		}
	}
	return text
}
