package console

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
)

// delivery is the state of one event in one group.
type delivery struct {
	jsonapi.EventStatus
	*jsonapi.StreamGroup
	in *outstanding
}

var deliveryTones = map[firn.DeliveryState]string{
	firn.DeliveryParked: "bad", firn.DeliveryRetrying: "warn", firn.DeliveryWaiting: "warn",
	firn.DeliveryInFlight: "info", firn.DeliveryPending: "info", firn.DeliveryHandled: "good",
}

// Tone is the CSS class that colours the state.
func (d delivery) Tone() string { return deliveryTones[d.State] }

// Label names the state.
func (d delivery) Label() string { return strings.ReplaceAll(string(d.State), "_", " ") }

func (d delivery) isFailing() bool {
	return d.State == firn.DeliveryParked || d.State == firn.DeliveryRetrying
}

// Explanation says why the event is in its state, or what happens to it next.
func (d delivery) Explanation(now time.Time) string {
	when, failures := "", ""
	if !d.Time.IsZero() {
		when = " " + fromNow(d.Time, now)
	}
	if d.Failures > 0 {
		failures = ", after " + count(d.Failures, "failed attempt")
	}
	switch d.State {
	case firn.DeliveryParked:
		return "Parked" + when + failures + ". It stays parked until it is replayed or dropped."
	case firn.DeliveryDropped:
		return "Dropped" + when + failures + "."
	case firn.DeliveryRetrying:
		if d.Time.Before(now) {
			when = ""
		}
		return "The next attempt is due" + when + failures + "."
	case firn.DeliveryInFlight:
		return "A consumer is working on it" + failures + "."
	case firn.DeliveryWaiting:
		return "Waits for " + d.awaited() + "."
	case firn.DeliveryPending:
		return "Waits for a consumer."
	case firn.DeliveryPassed:
		return "The group is past this event, and may never have delivered it."
	}
	return ""
}

func (d delivery) awaited() string {
	if d.WaitsFor == nil {
		return "an earlier event"
	}
	for _, e := range d.Events {
		if e.Revision == *d.WaitsFor && e.Type != "" {
			return fmt.Sprintf("%s (revision %d)", e.Type, e.Revision)
		}
	}
	return fmt.Sprint("revision ", *d.WaitsFor)
}

// waitsForRetry reports whether the awaited event is known not to be parked. Nothing overtakes such an event.
func (d delivery) waitsForRetry() bool {
	return d.WaitsFor != nil && slices.ContainsFunc(d.Events, func(e jsonapi.EventStatus) bool {
		return e.Revision == *d.WaitsFor && e.State != firn.DeliveryParked
	})
}

// repair is a button that leads to a confirmation.
type repair struct {
	Label, Link string
	Primary     bool
}

// Repairs returns what the viewer may do with the event.
func (d delivery) Repairs() []repair {
	target, isHidden := params{"group": d.Group, "back": d.in.back}, d.ID.IsZero()
	redeliver := link("redeliver", target, params{"ids": d.ID, "streams": d.in.Stream})
	switch {
	case !d.MayConsume:
		return nil
	case d.State == firn.DeliveryParked:
		return []repair{
			{Label: "Replay…", Link: link("parked", target, params{"do": "replay", "position": d.Position}), Primary: true},
			{Label: "Drop…", Link: link("parked", target, params{"do": "drop", "position": d.Position})},
		}
	case isHidden, d.State == firn.DeliveryPending, d.State == firn.DeliveryInFlight, d.waitsForRetry():
		return nil
	case d.State.Unhandled():
		return []repair{{Label: "Deliver now…", Link: redeliver}}
	}
	return []repair{{Label: "Deliver again…", Link: redeliver}}
}
