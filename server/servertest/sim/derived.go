package sim

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"strconv"
	"sync"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/testing/check"
	"github.com/firndb/firn/server"
)

// Invoices have no stored tags. A rule that is defined while faults strike derives one, and
// clerks number the invoices by it. If any node's read or condition missed a derived tag, a
// number would come twice.
const (
	invoiceType = "Invoiced"
	invoiceRule = `{upcaster: invoices, category: invoice, tags: [{type: Invoiced, key: series, value: stream}]}`
	clerks      = 3
	firstClerk  = 10_000 // its number among the clients
)

var invoices = firn.Match{{Tags: []string{"series:1"}}}

func (c *cluster) numberInvoices() {
	first := c.newClerk(0)
	if !first.insist("append the first invoice", func() error { return first.invoice(0) }) {
		return
	}
	c.wait(time.Duration(first.random.Int64N(int64(c.o.For)/2 + 1)))
	if !first.insist("define the rule for tags", first.defineRule) {
		return
	}
	var all sync.WaitGroup
	for i := range clerks {
		all.Go(func() {
			for u := c.newClerk(1 + i); u.insist("decide by a derived tag", u.nextInvoice) && !c.enough.Load(); {
				u.think()
			}
		})
	}
	all.Wait()
}

func (c *cluster) newClerk(i int) *user {
	return &user{g: &group{c: c}, number: firstClerk + i, random: rand.New(rand.NewPCG(c.seed, uint64(firstClerk+i)))}
}

// insist tries until it succeeds, which it must once the faults are mended.
func (u *user) insist(what string, try func() error) bool {
	c := u.g.c
	for hurt := time.Now(); c.over.Err() == nil; c.wait(c.o.Think) {
		err := try()
		switch {
		case err == nil:
			return true
		case !c.enough.Load():
			hurt = time.Now()
		case time.Since(hurt) > recovery:
			c.fault(Alive, "cannot %s %v after everything was mended: %v", what, recovery, err)
			return false
		}
		u.elsewhere(err)
	}
	return false
}

func (u *user) defineRule() error {
	ctx, cancel := context.WithTimeout(context.Background(), 3*time.Second)
	defer cancel()
	return u.seat().call(ctx, func(ctx context.Context, db server.Store) error {
		_, err := db.Define(ctx, firn.UpcasterDefinition, "invoices", []byte(invoiceRule), firn.Any)
		return err
	})
}

func (u *user) nextInvoice() error {
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
	defer cancel()
	last, mark := -1, firn.Mark{}
	err := u.on(ctx, u.anyone(), func(ctx context.Context, db firn.Store) error {
		for e, err := range db.Read(ctx, firn.Query{Match: invoices, Backwards: true, Limit: 1, Mark: &mark}) {
			if err == nil {
				last, err = strconv.Atoi(string(e.Data))
			}
			if err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	return u.invoice(last+1, firn.UnlessSince(invoices, mark))
}

// invoice appends one. The history knows only stored tags, so it is not told of the condition.
func (u *user) invoice(number int, condition ...firn.Write) error {
	write := firn.To("invoice-1", firn.Any, firn.Draft{ID: firn.NewID(), Type: invoiceType, Data: fmt.Append(nil, number)})
	op := u.g.c.history.Append(u.number, []firn.Write{write})
	told, err := u.settle(append(condition, write))
	if errors.As(err, new(*firn.ConditionError)) {
		err = firn.Errorf(firn.ErrConflict, "%v", err)
	}
	op.Appended(told, err)
	return err
}

func (c *cluster) checkInvoices(log []firn.Event) {
	for i := range log {
		if e := &log[i]; e.Type == invoiceType {
			if c.report.Invoices++; string(e.Data) != fmt.Sprint(e.Revision) {
				c.fault(check.Exclusive, "position %d: invoice %d has the number %s", e.Position, e.Revision, e.Data)
				return
			}
		}
	}
}
