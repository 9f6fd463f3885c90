package upcaster

import (
	"maps"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/access"
)

// The remedy is part of a finding, so that it also reaches the clients that do not know the kind.
const (
	keptInEvent       = "no rule can erase an actor"
	keptUntilScavenge = "after the erasure, firn scavenge --purge removes these events with their actors, and all other hidden events in the store"
	keptInLifecycle   = "nothing removes an actor from a stream's lifecycle"
	keptUnchecked     = "System streams such as $schedules, $audit and $erasures can keep the actor too, even if a later check finds nothing"

	remedyAddress = "set subject in the issuers file to a claim with an opaque id, or to none. If the addresses are those of staff, set allow-email: true there instead"
	remedyValue   = "set subject in the issuers file to a claim whose value no rule replaces, or to none"
	remedyUser    = "call as a user whose name is not an email address"
)

func (s findingSet) countInActor(kind firn.FindingKind, e *firn.Event, kept, remedy string) {
	if isLifecycle(e) {
		kept = keptInLifecycle
	}
	detail := kept + ". " + keptUnchecked + ". For later events, " + remedy
	s.count(findingKey{kind: kind, typ: e.Type, path: "actor", detail: detail}, e)
}

func isLifecycle(e *firn.Event) bool { return strings.HasPrefix(e.Stream, firn.LifeStream("")) }

// remedyForValue covers each part that may have the value, since a repetition cannot tell which one does.
func remedyForValue(actor access.Actor) string {
	switch {
	case !hasAddress(actor.User):
		return remedyValue
	case actor.Subject() == "":
		return remedyUser
	}
	return remedyUser + ", and " + remedyValue
}

// hasAddress spares most of a tenant's many events the regular expression.
func hasAddress(name string) bool { return strings.Contains(name, "@") && access.HasEmailAddress(name) }

// callerNames returns the parts of an actor that may name a person. A tenant, or a user such as
// "customer", is shared by many, and would match values by chance.
func callerNames(text string) (names []string) {
	actor := access.ParseActor(text)
	if hasAddress(actor.User) {
		names = append(names, actor.User)
	}
	subject := actor.Subject()
	if subject != "" {
		names = append(names, subject)
	}
	if decoded := access.Unescape(subject); decoded != subject { // the provider has encoded it too
		names = append(names, decoded)
	}
	return names
}

// hasUnintendedAddress ignores the user's name, which an admin has chosen.
func hasUnintendedAddress(e *firn.Event, allowsEmail func(user string) bool) bool {
	actor := access.ParseActor(e.Actor)
	if allowsEmail != nil && allowsEmail(actor.User) {
		return false
	}
	subject := actor.Subject()
	return hasAddress(subject) || hasAddress(access.Unescape(subject))
}

// checkActor reports at most one finding for an event. A replaced value says more than an address,
// which may be a clerk's.
func (c *ErasureCheck) checkActor(e *firn.Event) {
	names := callerNames(e.Actor)
	if len(names) == 0 {
		return
	}
	hasValue := slices.ContainsFunc(names, c.Quotes)
	if hasValue || c.reported.includes(e) {
		c.findings.countInActor(firn.FindingValueInActor, e, keptInEvent, remedyForValue(access.ParseActor(e.Actor)))
	} else if hasUnintendedAddress(e, c.o.AllowsEmail) {
		c.findings.countInActor(firn.FindingAddressInActor, e, keptInEvent, remedyAddress)
	}
}

// Streams returns those in which Before has seen the subject's events, or a lifecycle event with an
// earlier finding. They are sorted.
func (c *ErasureCheck) Streams() []string { return slices.Sorted(maps.Keys(c.streams)) }

// Lifecycles checks the actors of all lifecycle events of the Streams. Call it once, after Before.
func (c *ErasureCheck) Lifecycles(events []firn.Event) {
	for i := range events {
		c.reported.observe(&events[i])
	}
	for i := range events {
		c.checkActor(&events[i])
	}
}

// reportedActors recognises the actors in which earlier erasures have found a value. The value is gone,
// and a finding has no actor, but the events at its positions do.
type reportedActors []reportedFinding

type reportedFinding struct {
	firn.ErasureFinding
	listed []string          // the actors at its positions
	events map[string]uint64 // that it may be about, by actor
}

func newReportedActors(earlier []firn.ErasureFinding) (all reportedActors) {
	for _, f := range earlier {
		if f.Kind == firn.FindingValueInActor {
			all = append(all, reportedFinding{ErasureFinding: f, events: map[string]uint64{}})
		}
	}
	return all
}

// observe must get all events before includes gets any.
func (r reportedActors) observe(e *firn.Event) {
	for i := range r {
		f := &r[i]
		if slices.Contains(f.Positions, e.Position) && !slices.Contains(f.listed, e.Actor) {
			f.listed = append(f.listed, e.Actor)
		}
		if mayBeAbout(&f.ErasureFinding, e) && len(f.events) < valuesMax {
			f.events[e.Actor]++
		}
	}
}

// includes errs on the side of a finding if the listed actors do not explain all of its events.
func (r reportedActors) includes(e *firn.Event) bool {
	for i := range r {
		f := &r[i]
		if slices.Contains(f.listed, e.Actor) {
			return true
		}
		var explained uint64
		for _, actor := range f.listed {
			explained += f.events[actor]
		}
		if explained < f.Events && mayBeAbout(&f.ErasureFinding, e) {
			return true
		}
	}
	return false
}

// StreamErasureCheck finds what the erasure of whole streams leaves: email addresses in actors. No
// rule says which of their values are personal, so it searches for none.
type StreamErasureCheck struct {
	findings    findingSet
	allowsEmail func(user string) bool
}

// NewStreamErasureCheck returns a check that has seen no event. For allowsEmail, see [ErasureCheckOptions].
func NewStreamErasureCheck(allowsEmail func(user string) bool) *StreamErasureCheck {
	return &StreamErasureCheck{findingSet{}, allowsEmail}
}

// Add takes an event of the streams or of their lifecycles. A scheduled event has the position 0.
func (c *StreamErasureCheck) Add(e *firn.Event) {
	if hasUnintendedAddress(e, c.allowsEmail) {
		c.findings.countInActor(firn.FindingAddressInActor, e, keptUntilScavenge, remedyAddress)
	}
}

// Findings returns the result.
func (c *StreamErasureCheck) Findings() []firn.ErasureFinding { return c.findings.list() }
