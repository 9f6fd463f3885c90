package firn

import "fmt"

// DoomedByMatch returns [ScheduleResult].Doomed for a condition, by its index, that an event matches.
func DoomedByMatch(index int, event Position) string {
	return fmt.Sprintf(`the event at position %d already matches its condition %d; to ignore older events, give the condition an "after" position`, event, index+1)
}

// The other values of [ScheduleResult].Doomed.
const (
	DoomedByRevision = "a stream is already past the revision that it expects; count the events of the same append too"
	DoomedByDelete   = "one of its streams was deleted after it was first set; create a new schedule instead"
)
