// Package reasons has the reasons that apply stores for a schedule that is skipped or has failed. They
// are a FORMAT, as package fixedtext explains. Ids are in their canonical form, and conditions count from 1.
package reasons

import "fmt"

// Parts of [Conflict].
const (
	ExpectedNone   = "no stream"
	ExpectedExists = "a live stream"
	ActualNone     = "there is no such stream"
)

// ExpectedRevision is a part of [Conflict].
func ExpectedRevision(revision uint64) string { return fmt.Sprintf("revision %d", revision) }

// ActualRevision is a part of [Conflict].
func ActualRevision(revision uint64) string { return fmt.Sprintf("it is at revision %d", revision) }

// ActualDeleted is a part of [Conflict].
func ActualDeleted(revision uint64) string {
	return fmt.Sprintf("it was deleted at revision %d", revision)
}

// Conflict says that a write's expectation was not met.
func Conflict(stream, expected, actual string) string {
	return fmt.Sprintf("stream %s: expected %s, but %s", quoted(stream), expected, actual)
}

// ConditionFailed says that a visible event matches a condition.
func ConditionFailed(condition, position uint64, eventType, stream string, revision uint64, id string) string {
	return fmt.Sprintf("condition %d failed: the event at position %d matches it (type %s, stream %s, revision %d, id %s); read again and decide again",
		condition, position, quoted(eventType), quoted(stream), revision, id)
}

// MatchedSinceSet says that an event has matched a condition, although it may no longer.
func MatchedSinceSet(condition, position uint64) string {
	return fmt.Sprintf("condition %d failed: the event at position %d has matched it since the schedule was set", condition, position)
}

// DeletedSinceSet says that one of the schedule's streams was deleted.
func DeletedSinceSet(stream string, position uint64) string {
	return fmt.Sprintf("the stream %s was deleted at position %d, after the schedule was set", quoted(stream), position)
}

// Tombstoned says that one of the schedule's streams was tombstoned.
func Tombstoned(stream string, position uint64) string {
	return fmt.Sprintf("the stream %s was tombstoned at position %d; its name is out of use for good, choose another", quoted(stream), position)
}

// IDReused says that another event has the id of one of the schedule's events.
func IDReused(stream, id string, position uint64) string {
	return fmt.Sprintf("stream %s holds the id %s at position %d with other content; a new event needs a new id", quoted(stream), id, position)
}

// AllStored says that the schedule's events are stored already.
func AllStored(position uint64) string {
	return fmt.Sprintf("another append has stored the schedule's events, up to position %d", position)
}

// SomeStored says that some of the schedule's events are stored already.
func SomeStored(stored, events uint64, firstID string) string {
	return fmt.Sprintf("%d of the append's %d events are already stored (the first is %s); repeat an append whole, or leave them out", stored, events, firstID)
}

// StoredOutOfOrder says that the schedule's events are stored already, in another order.
func StoredOutOfOrder(events uint64, firstID string) string {
	return fmt.Sprintf("the append's %d events are all stored (the first is %s), but not one behind the other in this order; repeat an append as it was", events, firstID)
}

// StoredAndDeleted says that one of the schedule's events was stored, and deleted with its stream.
func StoredAndDeleted(id, stream string, stored, deleted uint64) string {
	return fmt.Sprintf("the event %s is stored in stream %s at position %d already, and the stream was deleted at position %d; with new ids it can begin again, unless it was tombstoned",
		id, quoted(stream), stored, deleted)
}

// EventsScavenged says that the schedule's events are not in the store.
const EventsScavenged = "a scavenge had erased the schedule's events from the backup that was restored; set it again"

// Refused is the reason for any other refusal, since cluster version 6. kind is as in JSON.
func Refused(kind string) string {
	return fmt.Sprintf("the schedule's events were refused (%s); check them, and set the schedule again", kind)
}
