package firn

import "fmt"

// DoomedByMatch returns [ScheduleResult].Doomed for a condition, by its index, that an event matches.
func DoomedByMatch(index int, event Position) string {
	return fmt.Sprintf(`the event at position %d already matches its condition %d; to ignore older events, give the condition an "after" position`, event, index+1)
}

// DoomedByRevision returns it for a stream that is past the revision that the schedule expects.
func DoomedByRevision(stream string, expected Expectation) string {
	return fmt.Sprintf("the stream %q already has too many events for the expected revision (%s); count those of the same append too", stream, expected)
}

// DoomedByDelete returns it for a retry or a takeover of a schedule whose stream was deleted.
func DoomedByDelete(at Position) string {
	return fmt.Sprintf("one of its streams was deleted at position %d; create a new schedule instead", at)
}
