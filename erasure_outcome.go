package firn

import (
	"fmt"
	"slices"
	"strings"
)

// errorFindingsMax is the number of findings that an error's message describes.
const errorFindingsMax = 10

// Incomplete reports whether personal data is known to remain, and nobody has accepted that.
func (e *Erasure) Incomplete() bool {
	return !e.Accepted && slices.ContainsFunc(e.Findings, ErasureFinding.leavesData)
}

// Err returns the failure of a finished erasure or of a dry run, or nil. It is an ErrIncomplete, or an
// ErrNotFound if only backups can have events of the subject, because a misspelled subject looks the same.
func (e *Erasure) Err() error {
	did, recorded := "the erasure of the %s has changed %s, but personal data remains", "is"
	if e.Finished.IsZero() {
		did, recorded = "nothing was erased: the erasure of the %s would change %s, but leave personal data", "would be"
	}
	if !e.Incomplete() {
		if e.Accepted || !e.has(FindingNoEvents) {
			return nil
		}
		return e.failure(ErrNotFound, "the store has no events for the %s; check the spelling. Backups may have some, so the erasure %s recorded, and a restore reapplies it", e.Target(), recorded)
	}
	sentences := []string{fmt.Sprintf(did, e.Target(), counted(e.Events, "event")+" and "+counted(e.Schedules, "schedule"))}
	for _, f := range e.Findings {
		if f.leavesData() && len(sentences) <= errorFindingsMax {
			sentences = append(sentences, "Finding: "+f.String())
		}
	}
	if e.losesTrack() {
		sentences = append(sentences, "The rules also remove the subject's tag from these events, after which only erasing their streams can reach them")
	}
	return e.failure(ErrIncomplete, "%s. To accept a false alarm, repeat the call with --accept-findings (accept_findings in the API)", strings.Join(sentences, ". "))
}

func (e *Erasure) has(kind FindingKind) bool {
	return slices.ContainsFunc(e.Findings, func(f ErasureFinding) bool { return f.Kind == kind })
}

func (e *Erasure) losesTrack() bool {
	return slices.ContainsFunc(e.Findings, func(f ErasureFinding) bool { return f.Untagged })
}

// Refusal returns why a store refuses the request that has this plan, or nil. more are further reasons that
// need Force. The error names all of them, so that nobody forces an erasure for one and overlooks another.
func (e *Erasure) Refusal(r *EraseRequest, more ...string) error {
	switch {
	case e.SharedEvents == 0:
	case e.Subject == "":
		more = append(more, fmt.Sprintf("it would cancel schedules that also have %s for other streams; schedule those separately first", counted(e.SharedEvents, "event")))
	default:
		more = append(more, fmt.Sprintf("other subjects with the same key would lose data in %s, stored or scheduled; let the rule choose the subject's own item, as in item: /guests/*/id, or give each role its own tag key", counted(e.SharedEvents, "event")))
	}
	needsForce := len(more) > 0 || len(e.NeedsForce) > 0 && !r.DryRun
	if needsForce && !r.Force {
		stream := ""
		if len(e.NeedsForce) > 0 {
			stream = slices.Min(e.NeedsForce)
			more = append(more, fmt.Sprintf("the values may be in a snapshot of %q that also covers hidden events, and the stream's state would lose those; a dry run lists all such streams", stream))
		}
		err := e.failure(ErrConflict, "nothing was erased: %s. Force the erasure to accept that", strings.Join(more, ". Also, "))
		err.Stream = stream
		return err
	}
	// A second erasure could not find what these leave.
	if e.Events > 0 && !r.DryRun && (e.losesTrack() || e.has(FindingReasonRemains)) {
		return e.Err()
	}
	return nil
}

func (e *Erasure) failure(kind Kind, format string, args ...any) *Error {
	err := Errorf(kind, format, args...)
	err.Erasure = new(*e)
	return err
}
