package firn

import (
	"fmt"
	"slices"
)

// FindingKind says what the check of an erasure has found. Later releases may add kinds.
type FindingKind string

// The kinds of an [ErasureFinding].
const (
	FindingUnchecked      FindingKind = "unchecked"       // a part of the check could not be made; Detail says why
	FindingValueRemains   FindingKind = "value_remains"   // a replaced value still occurs at Path
	FindingStillRead      FindingKind = "still_read"      // readers still get a stored value at the personal Path
	FindingUnfollowedStep FindingKind = "unfollowed_step" // personal paths cannot be followed through the step in Detail
	FindingUnmatchedPath  FindingKind = "unmatched_path"  // no event of Type has the rule's Path, or some cannot, as Detail says
	FindingUnchangedType  FindingKind = "unchanged_type"  // events of Type have nothing that their rules name
	FindingNoRule         FindingKind = "no_rule"         // no rule can be applied to events of Type
	FindingSimilarSubject FindingKind = "similar_subject" // events have the tag in Detail, another spelling of the subject
	FindingNoEvents       FindingKind = "no_events"       // the store has no event of the subject, but backups may
	FindingNewStreams     FindingKind = "new_streams"     // streams such as Detail were created under the prefixes meanwhile

	FindingReasonRemains FindingKind = "reason_remains" // consumers' reasons for failures stay at this cluster version

	// FindingDelivered: the consumer group in Detail may have delivered events, and does not deliver
	// erasures. Detail is empty if the caller may not see the group.
	FindingDelivered FindingKind = "delivered"

	FindingValueInActor   FindingKind = "value_in_actor"   // a replaced value occurs in actors; Detail says what to do
	FindingAddressInActor FindingKind = "address_in_actor" // actors have an email address; Detail says what to do
)

// ErasureFinding is a sign that an erasure has left personal data. It has no values.
type ErasureFinding struct {
	Kind FindingKind `json:"kind"`
	Type string      `json:"type,omitempty"` // as stored

	// Path is a place in an event, such as "/note", "metadata /imported/name" or "tag mail". A *
	// stands for an item of a list, or for a key that may be a value itself.
	Path   string `json:"path,omitempty"`
	Detail string `json:"detail,omitempty"`

	Events    uint64     `json:"events,omitempty"`    // stored or scheduled
	Positions []Position `json:"positions,omitempty"` // of the first 10 stored ones

	// Untagged says that the events lose the subject's tag, so a later erasure cannot reach them.
	Untagged bool `json:"untagged,omitempty" wire:"since=2"`
}

// leavesData is false for the findings that correct rules cause too, as with an optional field.
func (f ErasureFinding) leavesData() bool {
	switch f.Kind {
	case FindingUnmatchedPath:
		return f.Detail != ""
	case FindingUnchangedType, FindingUnchecked, FindingNoEvents, FindingDelivered:
		return false
	}
	return true
}

// Equal reports whether two findings are the same.
func (f ErasureFinding) Equal(g ErasureFinding) bool {
	samePlace := f.Type == g.Type && f.Path == g.Path && f.Detail == g.Detail
	return samePlace && f.Kind == g.Kind && f.Events == g.Events && slices.Equal(f.Positions, g.Positions)
}

// String says what was found, and what to do.
func (f ErasureFinding) String() string {
	events := fmt.Sprintf("%d events of the type %q", f.Events, f.Type)
	if f.Events == 1 {
		events = fmt.Sprintf("1 event of the type %q", f.Type)
	}
	if len(f.Positions) > 0 {
		events += fmt.Sprintf(" (see position %d)", f.Positions[0])
	}
	switch f.Kind {
	case FindingUnchecked:
		return fmt.Sprintf("the check is incomplete: %s; read the subject's events to see what is left", f.Detail)
	case FindingValueRemains:
		if f.Detail != "" {
			return f.Detail + "; read the subject's events to see what is left"
		}
		return fmt.Sprintf("a replaced value still occurs at %q in %s; add that path to a rule and erase again, or erase the stream", f.Path, events)
	case FindingValueInActor:
		return fmt.Sprintf("a replaced value still occurs in the actor of %s; %s", events, f.Detail)
	case FindingAddressInActor:
		return fmt.Sprintf("an email address remains in the actor of %s; %s", events, f.Detail)
	case FindingStillRead:
		return fmt.Sprintf("readers still get a value at %q in %s; add a rule with the path that it is stored at and erase again, or erase the stream", f.Path, events)
	case FindingUnfollowedStep:
		return fmt.Sprintf("personal paths cannot be followed to events of the type %q through %s; give that version a rule of its own, and erase again", f.Type, f.Detail)
	case FindingUnmatchedPath:
		if f.Detail != "" {
			return fmt.Sprintf("the path %q matched nothing in %s: %s; add a matching rule and erase again, or erase the stream", f.Path, events, f.Detail)
		}
		return fmt.Sprintf("the path %q matched nothing in %s; if it is misspelled, correct the rule and erase again", f.Path, events)
	case FindingUnchangedType:
		return fmt.Sprintf("nothing changed in %s, because no path of the rules matched in %s; correct them and erase again", events, f.Detail)
	case FindingNoRule:
		return fmt.Sprintf("no rule matches %s, so nothing is erased there; declare the type's personal fields, or that it has none, and erase again", events)
	case FindingSimilarSubject:
		return fmt.Sprintf("the similar subject %q is not erased in %s; if it is the same person, erase it too", f.Detail, events)
	case FindingNewStreams:
		return fmt.Sprintf("streams such as %q were created or scheduled during the erasure, and are not erased; stop the writers, and erase again", f.Detail)
	case FindingReasonRemains:
		return f.Detail
	case FindingDelivered:
		group := "a group that you may not see"
		if f.Detail != "" {
			group = fmt.Sprintf("the group %q", f.Detail)
		}
		return fmt.Sprintf("%s may have delivered %d of the events, and does not deliver erasures; erase its consumers' copies yourself, and set erasures: true", group, f.Events)
	case FindingNoEvents:
		return "the store has no events for the subject, but backups or the log may; check its spelling"
	}
	return fmt.Sprintf("%s: %s %q %s", f.Kind, events, f.Path, f.Detail)
}
