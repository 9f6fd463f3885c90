package firn

import "fmt"

// ViewGaps counts what makes a view incomplete.
type ViewGaps struct {
	Failed  uint64 // rows that a failing event has removed, and events whose key has failed
	Partial uint64 // rows with events of a stream whose beginning is hidden
	Keyless uint64 // events that have a rule, but are in no row because their key is null

	FirstKeyless string // names the first of these for people, as in "loan-1/1 @2 Returned"

	// FirstTruncated is set for a view with a key if events were truncated or have expired. It is the
	// stream of the earliest one. The rows that lack them are not known, so Partial may not count them.
	FirstTruncated string

	Outdated bool // see [WarnOutdatedView]
	Rounded  bool // see [WarnRoundedRows]
}

// Warnings returns a warning for each kind of gap.
func (g ViewGaps) Warnings(view string) (all []SQLWarning) {
	warn := func(kind SQLWarningKind, format string, args ...any) {
		all = append(all, SQLWarning{Kind: kind, Message: fmt.Sprintf(format, args...)})
	}
	if g.Failed > 0 {
		warn(WarnFailedRows, "the view %s leaves out %s; firn view failures %s says why", view, counted(g.Failed, "failed row"), view)
	}
	if g.Partial > 0 || g.FirstTruncated != "" {
		warn(WarnPartialRows, "the view %s %s. If its rules do not need those events, define it with partial: accept", view, g.removedEvents())
	}
	if g.Keyless > 0 {
		warn(WarnKeylessEvents, `the view %s leaves out %s with a rule but no key, first %s; give such events a key, or end the key with "// empty" to skip them`,
			view, counted(g.Keyless, "event"), g.FirstKeyless)
	}
	if g.Rounded {
		warn(WarnRoundedRows, "the view %s has rounded rows: a rule or an upcaster has lost digits, or a number is too long for its column; the column _rounded says which. "+
			"If that is intended, round in the rule, as in (.total / 3 | round(2))", view)
	}
	if g.Outdated {
		warn(WarnOutdatedView, "the view %s has the rows and counts of the previous release until this node has built it again; firn view list shows the progress", view)
	}
	return all
}

// removedEvents says which rows lack events that were removed.
func (g ViewGaps) removedEvents() string {
	marked := "has " + counted(g.Partial, "partial row") + ", folded without a stream's truncated, deleted or expired events; the column _partial says which"
	switch {
	case g.FirstTruncated == "":
		return marked
	case g.Partial == 0:
		return "lacks the truncated or expired events of some streams, first " + g.FirstTruncated + ", and the column _partial cannot say in which rows"
	}
	return marked + ". Other rows may lack the events of such streams too, first " + g.FirstTruncated
}

func counted(n uint64, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}
