//go:build integration

package servertest_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/server/servertest"
)

func eventOfType(stream, typ string) firn.Write {
	return firn.To(stream, firn.Any, firn.Draft{ID: firn.NewID(), Type: typ})
}

func wantAccepted(t *testing.T, db *client.Client, writes ...firn.Write) firn.Appended {
	t.Helper()
	return succeeds(db.Append(t.Context(), writes...))(t)
}

func wantMisspelt(t *testing.T, db *client.Client, text string, writes ...firn.Write) {
	t.Helper()
	_, err := db.Append(t.Context(), writes...)
	if wantKind(t, text, err, firn.ErrInvalid); !strings.Contains(fmt.Sprint(err), text) {
		t.Errorf("the error lacks %s: %v", text, err)
	}
}

func TestAMisspeltTypeIsRefusedWhereverItIsNamed(t *testing.T) {
	t.Parallel()
	c := servertest.Start(t, 3)
	db := c.Dial()
	stored := wantAccepted(t, db, eventOfType("invoice-1", "InvoicePaid"))
	const hint = `no event has the type "InvoicePayed"; did you mean "InvoicePaid"?`
	remind, slip := eventOfType("invoice-2", "Reminded"), firn.Match{{Types: []string{"InvoicePayed"}}}
	unless := firn.UnlessHas("invoice-2", "InvoicePayed")
	wantMisspelt(t, db, "echo true | firn schema create - --type InvoicePayed --category invoice", remind, unless)
	for _, writes := range [][]firn.Write{
		{unless},
		{remind, firn.Unless(slip)},
		{remind, firn.Unless(slip).InCategory("invoice")},
		{remind, firn.Unless(slip).InPrefix("inv")},
		{remind, firn.UnlessHas(firn.NewID().String(), "InvoicePayed")},
		{firn.ScheduleIn("k", time.Hour, remind, unless)},
		{remind, {Command: &firn.Command{Last: &firn.Condition{FailIfEventsMatch: slip}}}},
		{remind, unless, {Command: &firn.Command{ID: remind.Drafts[0].ID, Target: firn.NewID()}}},
	} {
		wantMisspelt(t, db, hint, writes...)
	}
	_, err := db.AppendAt(t.Context(), time.Now(), remind, unless)
	wantKind(t, "a dated append", err, firn.ErrInvalid)
	for node := range 3 {
		answer, text := ask(t, "POST", "http://"+c.HTTP(node)+"/v1/append", "Content-Type: application/json",
			`{"events":[{"stream":"invoice-2","type":"Reminded","unless_has":["InvoicePayed"]}]}`)
		if answer.StatusCode != http.StatusBadRequest || !strings.Contains(text, "InvoicePaid") {
			t.Errorf("node %d: %s %s", node, answer.Status, text)
		}
	}
	if head, _, err := db.Head(t.Context(), firn.Consistency{}); head != stored.Position || err != nil {
		t.Errorf("the head has moved from %d to %d: %v", stored.Position, head, err)
	}
	wantMisspelt(t, db, `did you mean "OrderCancelled"`, eventOfType("order-1", "OrderCancelled"), firn.UnlessHas("order-1", "OrderCanceled"))
	wantMisspelt(t, db, "not as the list", firn.UnlessHas("order-1", "Placed,Shipped"))
}

func TestATypeWithoutEventsIsAccepted(t *testing.T) {
	t.Parallel()
	db := servertest.Start(t, 1).Dial()
	for stored, awaited := range map[string]string{"OrderPaid": "OrderUnpaid", "Locked": "Unlocked", "Step1": "Step2", "InvoiceSent": "InvoiceSeen", "Placed": "PlacedV2"} {
		wantAccepted(t, db, eventOfType("a-1", stored))
		wantAccepted(t, db, firn.UnlessHas("a-2", awaited))
	}
	wantAccepted(t, db, firn.UnlessHas("b-1", "OrderPayed"))
	wantAccepted(t, db, firn.UnlessHas("a-2", "OrderPayed", "OrderPaid"))
	wantAccepted(t, db, eventOfType("payment-1", "Closed"), firn.UnlessHas("a-2", "OrderClosed"))

	// Deleted events show that a type is right, and that no other is wrong.
	wantAccepted(t, db, eventOfType("c-1", "Tiled"), eventOfType("c-1", "Shippxd"), eventOfType("c-2", "Tilted"))
	succeeds(db.Change(t.Context(), "c-1", firn.Any, firn.Delete{}))(t)
	wantAccepted(t, db, firn.UnlessHas("c-3", "Tiled", "Shipped"))
}

func TestTheCheckOfTypesFollowsTheStore(t *testing.T) {
	t.Parallel()
	db := servertest.Start(t, 1).Dial()
	for category, declare := range map[string]func(){
		"event": func() { wantAccepted(t, db, eventOfType("event-9", "Tiled"), firn.UnlessHas("event-9", "Tiled")) },
		"schema": func() {
			define(t, db, firn.SchemaDefinition, "s", `{"type":"Tiled","version":1,"category":"schema","schema":true}`)
		},
		"rule": func() {
			define(t, db, firn.FoldDefinition, "f", `{fold: f, category: rule, on: {Tiled: merge, "*": ignore}}`)
		},
		"upcaster": func() {
			define(t, db, firn.UpcasterDefinition, "u", `{upcaster: u, category: upcaster, steps: [{type: Old, from: 1, to: 1, renameType: Tiled}]}`)
		},
	} {
		// In the first round the similar type is new to the store, and in the others only to the category.
		unless := firn.UnlessHas(category+"-1", "Tiled")
		wantAccepted(t, db, unless)
		wantAccepted(t, db, unless)
		wantAccepted(t, db, eventOfType(category+"-2", "Tilted"))
		wantMisspelt(t, db, `did you mean "Tilted"`, unless)
		declare()
		wantAccepted(t, db, unless)
	}
	unless := firn.UnlessHas("purse-1", "Frozen")
	wantAccepted(t, db, unless)
	define(t, db, firn.FoldDefinition, "purse", `{fold: purse, category: purse, on: {Debited: merge, "*": fail}}`)
	wantMisspelt(t, db, "the fold purse fails on it", unless)
	wantMisspelt(t, db, `did you mean "Debited"`, firn.UnlessHas("purse-1", "Debitted"))
	wantMisspelt(t, db, `did you mean "Tiled"`, firn.UnlessHas("upcaster-1", "Tield"))
}

func TestTheCheckOfTypesSparesWhatIsStored(t *testing.T) {
	t.Parallel()
	db := servertest.Start(t, 1).Dial()
	unless := firn.UnlessHas("invoice-1", "InvoicePayed")
	deadline := func(key string) firn.Write {
		w := firn.ScheduleIn(key, time.Hour, eventOfType("invoice-1", "Overdue"), unless)
		w.Schedule.ID = firn.NewID()
		return w
	}
	finished := func() firn.Write {
		w, past := deadline("finished"), time.Unix(1e9, 0)
		w.Schedule.In, w.Schedule.Due, w.Schedule.Recurrence = nil, past, firn.Recurrence{Every: time.Hour, Until: past}
		return w
	}
	attempts := [][]firn.Write{{eventOfType("invoice-1", "Reminded"), unless}, {deadline("cancelled")}, {deadline("pending")}, {finished()}}
	for _, writes := range attempts {
		wantAccepted(t, db, writes...)
	}
	wantAccepted(t, db, firn.CancelSchedule("cancelled"), eventOfType("invoice-2", "InvoicePaid"))
	for i, writes := range attempts {
		if done := wantAccepted(t, db, writes...); !done.Repeated {
			t.Errorf("attempt %d is not repeated: %+v", i, done)
		}
	}
	wantAccepted(t, db, deadline("pending"))
	bank{Client: db, t: t}.awaitSchedule("finished")
	wantAccepted(t, db, finished())
	wantMisspelt(t, db, "InvoicePaid", deadline("pending"), unless)
	wantMisspelt(t, db, "InvoicePaid", deadline("cancelled"))
	wantMisspelt(t, db, "InvoicePaid", deadline("new"))

	retry := deadline("cancelled")
	retry.Schedule.CausationID = succeeds(db.Schedule(t.Context(), "cancelled"))(t).ID.String()
	wantAccepted(t, db, retry)
}

func TestTheCheckOfTypesSeesWhatTheCallerMayRead(t *testing.T) {
	t.Parallel()
	c := servertest.Start(t, 1)
	if err := defineAdmin(t, c.Dial()); err != nil {
		t.Fatal(err)
	}
	boss := as(t, c.Address(0), "boss")
	define(t, boss, firn.FoldDefinition, "f", `{fold: f, category: secret, on: {Dismissed: merge}}`)
	ann := as(t, c.Address(0), userWith(t, boss, "ann", `{"allow":["read,append:order-ann-","read,append:ann/"],"deny":["all:order-ann-hr-"]}`))
	wantAccepted(t, boss, eventOfType("order-bob-1", "OrderCancelled"), eventOfType("order-ann-hr-1", "OrderCancelled"))
	unless := firn.UnlessHas("order-ann-1", "OrderCanceled")
	wantMisspelt(t, boss, "OrderCancelled", unless)
	wantAccepted(t, ann, unless)
	wantAccepted(t, ann, firn.UnlessHas("ann/1", "OrderCanceled", "Dismised"))
	wantMisspelt(t, boss, "Dismissed", firn.UnlessHas("ann/1", "Dismised"))

	wantAccepted(t, boss, eventOfType("order-ann-2", "OrderCancelled"), eventOfType("order-bob-1", "OrderCanceled"))
	wantMisspelt(t, ann, "OrderCancelled", unless)
	wantAccepted(t, boss, unless)
}

func TestTheCheckOfTypesSeesOldLayers(t *testing.T) {
	t.Parallel()
	const layerEvents = 512 // more than a layer's summary has types
	c := servertest.StartWithLayers(t, 1, layerEvents)
	db := c.Dial()
	var writes []firn.Write
	for i := range 4 * layerEvents {
		writes = append(writes, eventOfType("other-1", fmt.Sprint("T", i%400*(i/layerEvents%2))))
	}
	writes[3], writes[layerEvents+400] = eventOfType("order-1", "Shipped"), eventOfType("order-1", "Cancelled")
	for i := 0; i < len(writes); i += layerEvents {
		wantAccepted(t, db, writes[i:i+layerEvents]...)
	}
	c.Stop(0)
	c.Run(0)
	c.AwaitReady()
	db = c.Dial()
	wantMisspelt(t, db, `did you mean "Shipped"`, firn.UnlessHas("order-2", "Shippxd"))
	wantMisspelt(t, db, `did you mean "Cancelled"`, firn.UnlessHas("order-2", "Canceled"))
}
