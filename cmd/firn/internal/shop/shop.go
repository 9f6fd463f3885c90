// Package shop fills a store with the generated shop of firn up --example, and keeps it busy
// for --live.
package shop

import (
	"context"
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/internal/deploy"
	"github.com/firndb/firn/internal/sleep"
	"github.com/firndb/firn/server"
)

// embedded has the directory definitions, as a user would keep it for firn apply and firn test.
//
//go:embed definitions
var embedded embed.FS

// WriteDefinitions copies that directory into another one, and returns its path. An earlier copy
// stays as it is, because the user may have changed it.
func WriteDefinitions(dir string) (string, error) {
	path := filepath.Join(dir, "definitions")
	if _, err := os.Stat(path); !errors.Is(err, fs.ErrNotExist) {
		return path, err
	}
	return path, os.CopyFS(dir, embedded)
}

const (
	group      = "invoices"
	parkReason = "the customer has no billing address"
)

// Fill fills an empty store with a shop whose past ends now. Each step can be repeated, so
// another call completes one that was interrupted. It retries by itself after a change of leader.
func Fill(ctx context.Context, db *client.Client, now time.Time) error {
	const triesMax, pause = 20, 500 * time.Millisecond
	for tries := 1; ; tries++ {
		err := fillOnce(ctx, db, now)
		if !isTransient(err) || tries == triesMax {
			return err
		}
		if err := sleep.For(ctx, pause); err != nil {
			return err
		}
	}
}

func isTransient(err error) bool {
	e, ok := errors.AsType[*firn.Error](err)
	if !ok || e.Kind == firn.ErrNoSpace {
		return false
	}
	// A write with an unknown outcome can commit after the next try has looked for it.
	committedLate := e.Kind == firn.ErrConflict || e.Kind == firn.ErrAlreadyExists
	return committedLate || e.Kind == firn.ErrUnknown || e.Retry() != firn.RetryNo
}

func fillOnce(ctx context.Context, db *client.Client, now time.Time) error {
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
		return fmt.Errorf("its invoices: %w", err)
	}
	if err := failShipment(ctx, db); err != nil {
		return fmt.Errorf("its stuck order: %w", err)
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
	var files []deploy.File
	err := fs.WalkDir(embedded, ".", func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		text, err := embedded.ReadFile(path)
		files = append(files, deploy.File{Path: path, Text: text})
		return err
	})
	if err != nil {
		return err
	}
	set, err := deploy.Load(files, server.Parsers())
	if err != nil {
		return err
	}
	plan, err := deploy.NewPlan(ctx, db, set, deploy.Options{})
	if err == nil {
		_, err = plan.Apply(ctx, db, deploy.Acceptance{})
	}
	return err
}

// invoice consumes all payments, and parks the last one.
func (p *past) invoice(ctx context.Context, db *client.Client) error {
	paid := p.payments()
	parked := paid[len(paid)-1].draft.ID
	return catchUp(ctx, db, group, func(d *firn.Delivery) firn.Settlement {
		if d.Event.ID == parked {
			return firn.Settlement{Token: d.Token, Outcome: firn.Park, Reason: parkReason}
		}
		return firn.Settlement{Token: d.Token, Outcome: firn.Ack}
	})
}

// catchUp consumes a group until it has passed all stored events.
func catchUp(ctx context.Context, db *client.Client, group string, handle func(*firn.Delivery) firn.Settlement) error {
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
			answer := handle(&d)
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

// waitForViews returns once the first query of a user would be answered. It runs no query, because
// one that waits for a view is logged as slow.
func waitForViews(ctx context.Context, db *client.Client) error {
	const patience, pause = 5 * time.Minute, 50 * time.Millisecond
	for begun := time.Now(); ; time.Sleep(pause) {
		views, err := db.Views(ctx, firn.Consistency{})
		if err != nil {
			return err
		}
		i := slices.IndexFunc(views, func(v firn.View) bool { return v.Version == 0 })
		switch {
		case i < 0:
			return nil
		case views[i].Trouble != "":
			return firn.Errorf(firn.ErrUnavailable, "the view %s cannot be built: %s", views[i].Name, views[i].Trouble)
		case time.Since(begun) > patience:
			return fmt.Errorf("the view %s is not built after %v", views[i].Name, patience)
		}
	}
}
