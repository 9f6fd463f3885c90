// Package payouts is a saga that pays money out through a provider, or refunds it.
// docs/guides/sagas.md explains it.
package payouts

import (
	"context"
	"errors"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/client/typed"
)

// Status is what a [Provider] says about a payout.
type Status int

// Paid and Cancelled are final.
const (
	Pending Status = iota
	Paid
	Cancelled
)

// Provider moves the money. Once a key is paid or cancelled, every call with that key returns this status.
type Provider interface {
	Pay(ctx context.Context, key, account string, cents int64) (Status, error)
	Cancel(ctx context.Context, key string) (Status, error) // never Pending
}

// Saga is one instance of the service.
type Saga struct {
	DB       *client.Client
	Provider Provider
	Events   *typed.Set[Event]
	Version  int // of the events that it writes
}

// Request starts a payout. It fails with ErrConflict if that stream exists.
func (s Saga) Request(ctx context.Context, payout, account string, cents int64) error {
	drafts, err := s.Events.Drafts(newEvents(s.Version, account, cents))
	if err != nil {
		return err
	}
	requested, timedOut := drafts[0], drafts[1]
	_, err = s.DB.Append(ctx,
		firn.To(payout, firn.None, requested),
		firn.To(account, firn.Any, entry("Debited", cents)),
		firn.ScheduleIn(payout+"/timeout", 14*24*time.Hour,
			firn.To(payout, firn.Any, timedOut), firn.UnlessHas(payout, "PayoutPaid", "PayoutRefunded")))
	return err
}

// Handle is the handler of the group payouts.
func (s Saga) Handle(ctx context.Context, d firn.Delivery) error {
	data, err := s.Events.Decode(d.Event)
	if err != nil {
		return err
	}
	payout := d.Event.Stream
	account, cents := data.transfer()
	var status Status
	if d.Event.Type == "PayoutTimedOut" {
		status, err = s.Provider.Cancel(ctx, payout)
	} else {
		status, err = s.Provider.Pay(ctx, payout, account, cents)
	}
	if err != nil || status == Pending {
		return err
	}

	outcome := "PayoutPaid"
	writes := []firn.Write{firn.UnlessHas(payout, "PayoutPaid", "PayoutRefunded"), firn.CancelSchedule(payout + "/timeout")}
	if status == Cancelled {
		outcome = "PayoutRefunded"
		writes = append(writes, firn.To(account, firn.Any, entry("Credited", cents)))
	}
	_, err = s.DB.Append(ctx, append(writes, firn.To(payout, firn.Any, firn.Draft{Type: outcome}))...)
	if e, ok := errors.AsType[*firn.Error](err); ok && e.Condition != nil && e.Condition.Type == outcome {
		return nil // an earlier delivery has recorded it
	}
	return err
}
