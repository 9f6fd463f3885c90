//go:build integration && released

package promises

import (
	"fmt"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/internal/testing/testenv"
)

const walletFold = `fold: wallet
category: wallet
permanent: true
initial: {balance: 0}
on: {Moved: .balance += $event.data.amount}
constraints: {no-overdraft: .balance >= 0}
`

// fillVersion6 adds a permanent fold with a constraint, a recurring schedule that has fired once, and
// a group with a bypass type and a pending redelivery.
func fillVersion6(t *testing.T, db *client.Client, round string) {
	t.Helper()
	f, ctx := filler{db, t}, t.Context()
	if round == "1" {
		f.must(f.Define(ctx, firn.FoldDefinition, "wallet", []byte(walletFold), firn.None))
	}
	f.must(f.Append(ctx, moved("wallet-"+round, "0.10"), moved("wallet-"+round, "0.20")))

	const interval = 200 * 365 * 24 * time.Hour // later than all other schedules
	key := rentKey + round
	f.must(f.Append(ctx, firn.ScheduleEvery(key, interval, firn.To("rent-"+round, firn.Any, firn.Draft{Type: "Charged"}))))
	f.must(f.Append(ctx, firn.RescheduleIn(key, 0)))
	testenv.Await(t, "the first firing", func() bool {
		s, err := f.Schedule(ctx, key)
		return err == nil && s.Fired == 1
	})
	f.fillClaims(round)
}

// fillClaims leaves a stream whose parked event was bypassed, one whose event was dropped, and one
// that is to be delivered again.
func (f *filler) fillClaims(round string) {
	f.t.Helper()
	ctx, group := f.t.Context(), claimsGroup+round
	stuck, dropped, redone := group+"-stuck", group+"-dropped", group+"-redone"
	f.must(f.CreateGroup(ctx, firn.Group{Name: group, Category: group, BypassTypes: []string{"TimedOut"}}))
	c, err := f.Consume(ctx, group, 1)
	f.must(nil, err)
	for _, step := range []struct {
		write   firn.Write
		outcome firn.Outcome
	}{
		{firn.To(redone, firn.None, firn.Draft{Type: "Filed"}), firn.Ack},
		{firn.To(dropped, firn.None, firn.Draft{Type: "Filed"}), firn.Park},
		{firn.To(stuck, firn.None, firn.Draft{Type: "Filed"}, firn.Draft{Type: "Amended"}), firn.Park},
		{firn.To(stuck, firn.Any, firn.Draft{Type: "TimedOut"}), firn.Ack},
	} {
		f.must(f.Append(ctx, step.write))
		d := nextDelivery(f.t, c)
		if got, want := fmt.Sprint(d.Event.Stream, d.Event.Type), fmt.Sprint(step.write.Stream, step.write.Drafts[0].Type); got != want {
			f.t.Fatalf("the group %s delivers %s, want %s", group, got, want)
		}
		f.must(nil, c.Settle(ctx, firn.Settlement{Token: d.Token, Outcome: step.outcome, Reason: "no form"}))
	}
	f.must(nil, c.Close())
	f.must(f.Drop(ctx, group, firn.ParkedSelection{Stream: dropped}))
	f.must(f.Redeliver(ctx, group, firn.Redelivery{Streams: []string{redone}}))
}
