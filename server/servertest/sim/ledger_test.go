//go:build integration

package sim

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/testing/check"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server"
)

const (
	ledgerAccounts = 4
	ledgerFunds    = 20 // of each account; so little that many debits are refused
	ledgerTellers  = 8
	ledgerFor      = 12 * time.Second
	ledgerExtraMax = 40 // further runs, for cases that have not occurred
)

// ledgerFaults change leaders, or let their entries and answers arrive late.
var ledgerFaults = []Kind{Partition, OneWay, Delay, Reset, Pause, Crash, PowerCut, LateSync, SlowDisk, SlowApply, Hang, Hidden, Transfer, Transfer}

// ledgerCases must all occur, or the test has shown too little.
var ledgerCases = []string{
	"stored", "refused", "refused at a later event", "recovered from below the limit", "stored without a constraint",
	"conflict of an account", "conflict of the journal", "failed condition",
	"stored by an attempt of unknown outcome", "stored once by concurrent attempts", "repeated", "repeated although it would be refused",
	"hold captured", "hold captured too late", "hold expired", "schedule fired", "schedule failed", "schedule skipped",
	"accounts changed", "amounts changed", "names changed", "aliases changed", "leader changed",
	"unbalanced", "schedule unbalanced", "balanced across folds",
	"value taken", "value taken before a new leader", "value taken in the same append", "schedule found its value taken",
	"value claimed", "value claimed by a schedule", "value claimed after a delete", "value changed", "value released", "values swapped",
	"stored duplicate kept", "repeated although its value is taken",
}

// TestLedger runs FIRN_LEDGER clusters with consecutive seeds, in which clients move money between a
// few accounts, and compete for a few unique names. It runs further ones until every case has occurred.
func TestLedger(t *testing.T) {
	t.Parallel()
	seed, runs, cases := testenv.Seed(t), testenv.Count(t, "FIRN_LEDGER", 1), map[string]int{}
	missing := func() []string {
		return slices.DeleteFunc(slices.Clone(ledgerCases), func(name string) bool { return cases[name] > 0 })
	}
	n := 0
	for ; n < runs || len(missing()) > 0; n, seed = n+1, seed+1 {
		if n == runs+ledgerExtraMax {
			t.Fatalf("in %d runs these cases have not occurred: %q", n, missing())
		}
		b := runBank(t, seed)
		if err := errors.Join(b.faults...); err != nil {
			t.Fatalf("seed %d:\n%v\nrun it again: FIRN_SEED=%d go test -tags integration -count=1 -run '^TestLedger$' ./server/servertest/sim\n%s",
				seed, err, seed, b.trace.keep(seed, err))
		}
		cases = sum(cases, b.cases)
	}
	var counts []string
	for _, name := range slices.Sorted(maps.Keys(cases)) {
		counts = append(counts, fmt.Sprintf("%d %s", cases[name], name))
	}
	t.Logf("cases in %d ledgers: %s", n, strings.Join(counts, ", "))
}

// bank is a simulated cluster with accounts, and all that its clients have asked and were told.
type bank struct {
	*cluster
	clock      atomic.Int64  // orders calls and answers, which virtual time does not
	newest     atomic.Uint64 // a position that was acknowledged lately
	lastLeader atomic.Pointer[seat]

	// Guarded by cluster.mu.
	bookings     []*booking
	changes      []*termsChange
	deletions    map[firn.ID]deletion
	acknowledged books // roughly what is stored, by which tellers find swaps and stored duplicates
	cases        map[string]int
}

func runBank(t *testing.T, seed uint64) *bank {
	b := &bank{deletions: map[firn.ID]deletion{}, cases: map[string]int{}}
	InBubble(t, func(*testing.T) {
		b.cluster = newCluster(seed, Options{For: ledgerFor, Groups: 1, Clients: ledgerTellers, TCP: true, Faults: ledgerFaults})
		defer b.stop()
		if err := b.run(); err != nil {
			b.fault(Alive, "%v", err)
		}
	})
	b.trace.ended = true
	if !b.settled {
		return b
	}
	var replicas []check.Replica
	for _, s := range b.nodes() {
		r, err := s.replica()
		if err != nil {
			b.fault(check.Replicas, "node %s: %v", s.id, err)
			return b
		}
		replicas = append(replicas, r)
	}
	if err := check.Same(replicas); err != nil {
		b.faultOf(err)
	}
	if err := b.audit(replicas[0].Log); err != nil {
		b.faultOf(err)
	}
	return b
}

func (b *bank) occurred(name string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.cases[name]++
}

func (b *bank) run() error {
	if err := b.start(); err != nil {
		return err
	}
	tellers := make([]*teller, ledgerTellers)
	for i := range tellers {
		tellers[i] = b.newTeller(i)
		if i%2 == 1 { // a node proposes appends from the network in another way than those of its own process
			db, err := b.dial(fmt.Sprint("client", i))
			if err != nil {
				return err
			}
			defer db.Close()
			tellers[i].client = db
		}
	}
	if err := b.deploy(terms{limited: true, scale: 1, nameTerms: nameTerms{unique: true}}, "vault", "accounts", "amounts", "names", "aliases"); err != nil {
		return err
	}
	if err := tellers[1].fund(); err != nil {
		return err
	}
	var clients sync.WaitGroup
	for _, t := range tellers {
		clients.Go(t.run)
	}
	clients.Go(b.changeTerms)
	b.hurtOften(time.Now().Add(b.o.For))
	b.mend()
	err := b.await()
	b.enough.Store(true)
	clients.Wait()
	if err != nil {
		return err
	}
	b.wait(10 * time.Second) // for attempts whose callers have given up
	if err := b.awaitSchedules(); err != nil {
		return err
	}
	b.settle()
	return nil
}

// hurtOften is like hurt with shorter pauses, because changes of leaders matter most here.
func (b *bank) hurtOften(until time.Time) {
	random, t := rand.New(rand.NewPCG(b.seed, 1)), b.newTeller(ledgerTellers)
	for n := 0; time.Now().Before(until); n++ {
		b.wait(time.Duration(random.IntN(2000)) * time.Millisecond)
		if n%2 == 0 {
			t.handOver()
		}
		mend := b.strike(pick(random, b.o.Faults), random)
		b.wait(time.Duration(100+random.IntN(2500)) * time.Millisecond)
		mend()
	}
}

func (b *bank) awaitSchedules() error {
	for giveUp := time.Now().Add(recovery); ; b.wait(time.Second) {
		status, err := b.operator.ScheduleStatus(b.over)
		if err == nil && status.Pending == 0 {
			return nil
		}
		if time.Now().After(giveUp) {
			return errors.Join(fmt.Errorf("%d schedules are pending %v after the last was set", status.Pending, recovery), err)
		}
	}
}

// terms are what the folds and the upcasters say. Each changes the states of a category, or its constraints.
type terms struct {
	limited bool // the accounts have the constraint and the conserved quantity
	limit   int  // below which no event may lower what is available
	gift    int  // the initial balance
	scale   int  // by which the upcaster multiplies every amount of an account
	nameTerms
}

// termsChange is a deployment. Its sources have its number, by which the audit finds it in the log.
type termsChange struct {
	terms
	called, answered int64 // by bank.clock; answered is never unless it was acknowledged
}

const (
	ledgerFold = `# change %d of accounts
fold: account
category: account
permanent: true
initial: {balance: %d, held: 0}
on:
  Credited: .balance += $event.data.amount
  Debited: .balance -= $event.data.amount
  Held: .held += $event.data.amount
  Released: .held -= $event.data.amount
  "*": fail
`
	ledgerConstraint = `constraints:
  no-overdraft: .balance - .held >= %d or .balance - .held > $before.balance - $before.held
conserved: {money: .balance - %d}
`
	ledgerVault = `fold: vault
category: vault
permanent: true
initial: {paid: 0}
on:
  Credited: .paid -= $event.data.amount
  Debited: .paid += $event.data.amount
conserved: {money: -.paid}
`
	ledgerUpcaster = `# change %d of amounts
upcaster: amounts
category: account
steps:
  - {type: Credited, from: 1, to: 2, jq: ".amount *= %[2]d"}
  - {type: Debited, from: 1, to: 2, jq: ".amount *= %[2]d"}
  - {type: Held, from: 1, to: 2, jq: ".amount *= %[2]d"}
  - {type: Released, from: 1, to: 2, jq: ".amount *= %[2]d"}
`
)

// definitions returns one part of the terms, for the change with a number.
func (t terms) definitions(part string, number int) []firn.Definition {
	switch part {
	case "accounts":
		source := fmt.Appendf(nil, ledgerFold, number, t.gift)
		if t.limited {
			source = fmt.Appendf(source, ledgerConstraint, t.limit, t.gift)
		}
		return []firn.Definition{{Class: firn.FoldDefinition, Name: accountCategory, Source: source}}
	case "amounts":
		return []firn.Definition{{Class: firn.UpcasterDefinition, Name: "amounts", Source: fmt.Appendf(nil, ledgerUpcaster, number, t.scale)}}
	case "names":
		return []firn.Definition{t.fold(number, memberCategory), t.fold(number, shopCategory)}
	case "aliases":
		return []firn.Definition{t.upcaster(number)}
	}
	return []firn.Definition{{Class: firn.FoldDefinition, Name: "vault", Source: []byte(ledgerVault)}}
}

// with returns the terms after one part of others was deployed.
func (t terms) with(part string, next terms) terms {
	switch part {
	case "accounts":
		t.limited, t.limit, t.gift = next.limited, next.limit, next.gift
	case "amounts":
		t.scale = next.scale
	case "names":
		t.unique, t.ignoresCase = next.unique, next.ignoresCase
	case "aliases":
		t.merges = next.merges
	}
	return t
}

func (b *bank) changeTerms() {
	random := rand.New(rand.NewPCG(b.seed, 2))
	for !b.enough.Load() {
		b.wait(time.Duration(random.IntN(2000)) * time.Millisecond)
		next := terms{limited: random.IntN(6) > 0, limit: -10 * random.IntN(3), gift: 15 * random.IntN(2), scale: 1 + random.IntN(3)}
		current := b.believed().terms
		next.nameTerms = nameTerms{unique: random.IntN(8) > 0, ignoresCase: !current.ignoresCase, merges: !current.merges}
		parts := slices.Concat(
			pick(random, [][]string{{"accounts"}, {"accounts"}, {"amounts"}, {"accounts", "amounts"}}),
			pick(random, [][]string{nil, {"names"}, {"aliases"}, {"names", "aliases"}}),
		)
		if err := b.deploy(next, parts...); errors.Is(err, firn.ErrInvalid) {
			b.fault(unexpected, "a deployment: %v", err)
		}
	}
}

func (b *bank) deploy(next terms, parts ...string) error {
	change := &termsChange{terms: next, called: b.clock.Add(1), answered: never}
	b.mu.Lock()
	number := len(b.changes)
	b.changes = append(b.changes, change)
	b.mu.Unlock()
	d := firn.Deployment{Weaken: true}
	for _, part := range parts {
		d.Definitions = append(d.Definitions, next.definitions(part, number)...)
	}
	ctx, cancel := context.WithTimeout(b.over, 5*time.Second)
	defer cancel()
	var err error
	if d.Planned, _, err = b.operator.Head(ctx, firn.Consistency{}); err != nil {
		return err
	}
	b.awaitBeat()
	if _, err = b.operator.Deploy(ctx, d); err == nil {
		change.answered = b.clock.Add(1)
		b.mu.Lock()
		for _, part := range parts {
			b.acknowledged.terms = b.acknowledged.terms.with(part, next)
		}
		b.mu.Unlock()
	}
	b.trace.add("change %d of %v to %+v: %v", number, parts, next, err)
	return err
}

// ledgerBeat makes clients call at the same moments, so that their appends share rounds.
const ledgerBeat = 50 * time.Millisecond

func (b *bank) awaitBeat() { b.wait(ledgerBeat - time.Since(b.trace.began)%ledgerBeat) }

// appendAt appends at a node's own store.
func (b *bank) appendAt(ctx context.Context, s *seat, writes []firn.Write) (told firn.Appended, err error) {
	err = s.call(ctx, func(ctx context.Context, db server.Store) (err error) {
		told, err = db.Append(ctx, writes...)
		return err
	})
	if err == nil {
		if before := b.lastLeader.Swap(s); before != nil && before != s {
			b.occurred("leader changed")
		}
	}
	return told, err
}
