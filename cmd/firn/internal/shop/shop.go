// Package shop fills a store with the generated shop of firn up --example.
package shop

import (
	"context"
	_ "embed" // the definitions are files, as a user would write them
	"errors"
	"fmt"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
)

var (
	//go:embed upcaster.yaml
	upcasterSource []byte
	//go:embed fold.yaml
	foldSource []byte
	//go:embed view.yaml
	viewSource []byte
	//go:embed order_lines.yaml
	linesSource []byte
	//go:embed customers.yaml
	customersSource []byte
)

const group = "invoices"

// Fill fills an empty store with a shop whose past ends now. Each step can be repeated, so
// another call completes one that was interrupted.
func Fill(ctx context.Context, db *client.Client, now time.Time) error {
	p := generate()
	opened, err := p.record(ctx, db, now.Add(-age))
	if err != nil {
		return fmt.Errorf("its events: %w", err)
	}
	if err := define(ctx, db); err != nil {
		return fmt.Errorf("its definitions: %w", err)
	}
	if err := p.schedule(ctx, db, opened); err != nil {
		return fmt.Errorf("its deadlines: %w", err)
	}
	if err := p.invoice(ctx, db); err != nil {
		return fmt.Errorf("its group: %w", err)
	}
	return waitForViews(ctx, db)
}

// record appends all events atomically, unless they are stored, and returns the first one's time.
// It is the first step, because no event can be recorded with a time before that of another.
func (p *past) record(ctx context.Context, db *client.Client, opened time.Time) (time.Time, error) {
	for first, err := range db.Read(ctx, firn.Query{Stream: p.events[0].stream, Limit: 1}) {
		if !errors.Is(err, firn.ErrNotFound) {
			return first.Time, err
		}
	}
	var times []time.Time
	var writes []firn.Write
	for _, e := range p.events {
		times, writes = append(times, opened.Add(e.at)), append(writes, firn.To(e.stream, firn.Any, e.draft))
	}
	_, err := db.AppendHistory(ctx, times, writes...)
	return opened, err
}

func define(ctx context.Context, db *client.Client) error {
	for _, d := range []firn.Definition{
		{Class: firn.UpcasterDefinition, Name: "order-shape", Source: upcasterSource},
		{Class: firn.FoldDefinition, Name: "order", Source: foldSource},
		{Class: firn.ViewDefinition, Name: "orders", Source: viewSource},
		{Class: firn.ViewDefinition, Name: "order_lines", Source: linesSource},
		{Class: firn.ViewDefinition, Name: "customers", Source: customersSource},
	} {
		_, err := db.DefinitionVersions(ctx, d.Class, d.Name)
		if errors.Is(err, firn.ErrNotFound) {
			_, err = db.Define(ctx, d.Class, d.Name, d.Source, firn.None)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// schedule sets the deadlines of all unpaid orders atomically, unless they are set.
func (p *past) schedule(ctx context.Context, db *client.Client, opened time.Time) error {
	var writes []firn.Write
	for _, d := range p.deadlines {
		writes = append(writes, firn.ScheduleAt(d.stream+"/payment", opened.Add(d.due),
			firn.To(d.stream, firn.Any, firn.Draft{Type: "PaymentOverdue", Data: []byte("{}")}),
			firn.UnlessHas(d.stream, "OrderPaid", "OrderCancelled")))
	}
	_, err := db.Schedule(ctx, writes[0].Schedule.Key)
	if errors.Is(err, firn.ErrNotFound) {
		_, err = db.Append(ctx, writes...)
	}
	return err
}

// invoice creates the group, and consumes all payments. It parks the last one.
func (p *past) invoice(ctx context.Context, db *client.Client) error {
	_, err := db.CreateGroup(ctx, firn.Group{Name: group, Category: "order", Types: []string{"OrderPaid"}})
	if err != nil && !errors.Is(err, firn.ErrAlreadyExists) {
		return err
	}
	var parked firn.ID
	for _, e := range p.events {
		if e.draft.Type == "OrderPaid" {
			parked = e.draft.ID
		}
	}
	head, _, err := db.Head(ctx, firn.Consistency{})
	if err != nil {
		return err
	}
	consumer, err := db.Consume(ctx, group, 0)
	if err != nil {
		return err
	}
	defer consumer.Close()

	work, ctx := errgroup.WithContext(ctx)
	errPassed := errors.New("the group has passed all events") // ends the deliveries
	work.Go(func() error {
		if _, err := db.WaitGroup(ctx, group, head); err != nil {
			return err
		}
		return errPassed
	})
	work.Go(func() error {
		for d, err := range consumer.Deliveries(ctx) {
			if err != nil {
				return err
			}
			answer := firn.Settlement{Token: d.Token, Outcome: firn.Ack}
			if d.Event.ID == parked {
				answer.Outcome, answer.Reason = firn.Park, "the customer has no billing address"
			}
			work.Go(func() error { // concurrent answers share a sync
				if err := consumer.Settle(ctx, answer); !errors.Is(err, firn.ErrStale) {
					return err
				}
				return nil // the event is delivered again
			})
		}
		return nil
	})
	if err := work.Wait(); !errors.Is(err, errPassed) {
		return err
	}
	return nil
}

// waitForViews returns once the first query of a user would be answered.
func waitForViews(ctx context.Context, db *client.Client) error {
	const patience, pause = time.Minute, 50 * time.Millisecond
	for begun := time.Now(); ; time.Sleep(pause) {
		_, err := db.SQL(ctx, firn.SQLQuery{SQL: "SELECT 1 FROM orders, order_lines, customers LIMIT 1"})
		if building := errors.Is(err, firn.ErrUnavailable); !building || time.Since(begun) > patience {
			return err
		}
	}
}
