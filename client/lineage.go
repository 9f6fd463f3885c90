package client

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/ancestry"
)

// lineage chooses among the histories of one cluster. A restore begins a new history under the same
// cluster id, and the old nodes may still run. docs/internals/formats/history.md has the rules, and
// scenarios/vectors/histories.json has the cases that all clients must pass.
//
// A value is never changed once it is shared. It knows neither connections nor a clock.
type lineage struct {
	own      firn.ID   // the history in use; zero: none has been shown
	seen     []firn.ID // includes own
	conflict string    // why changes are refused; "": they are not
	warned   []string  // the sets of histories that were reported since own was chosen
}

// sighting is the history that an address has shown.
type sighting struct {
	address string
	history firn.ID
}

// isReplaced reports whether a descendant of the history has been seen.
func (l lineage) isReplaced(history firn.ID) bool {
	return slices.ContainsFunc(l.seen, func(later firn.ID) bool { return ancestry.Descends(later, history) })
}

// isNews reports whether an address that shows this history may change the choice by itself.
func (l lineage) isNews(history firn.ID) bool {
	explained := slices.Contains(l.seen, history) && (l.conflict != "" || l.isReplaced(history))
	return history != l.own && !explained
}

// decide returns the choice after a survey, and a warning or "". An address that is down shows nothing.
func (l lineage) decide(given []string, shown []sighting) (next lineage, warning string) {
	present := distinct(shown)
	if len(present) == 0 {
		return l, ""
	}
	next = lineage{own: l.own, seen: slices.Clone(l.seen), warned: l.warned}
	isMissing := func(address string) bool { return !slices.Contains(shown, sighting{address, present[0]}) }
	if len(present) == 1 && !slices.ContainsFunc(given, isMissing) { // the restore was undone, if there was one
		next.seen = slices.DeleteFunc(next.seen, func(later firn.ID) bool { return ancestry.Descends(later, present[0]) })
	}
	for _, history := range present {
		if !slices.Contains(next.seen, history) {
			next.seen = append(next.seen, history)
		}
	}
	var votes []firn.ID
	for _, s := range shown {
		if !next.isReplaced(s.history) {
			votes = append(votes, s.history)
		}
	}
	if len(votes) > 0 && !slices.Contains(votes, l.own) {
		next.own, _ = mostFrequent(votes)
		next.warned = nil
	}

	places := describe(shown)
	switch {
	case slices.ContainsFunc(votes, func(history firn.ID) bool { return history != next.own }):
		next.conflict = fmt.Sprintf("two histories of the cluster answer, and neither is known to descend from the other: %s. "+
			"The client refuses changes, and reads from history %v. Stop the nodes of the history that must not continue", places, next.own)
		warning = next.conflict
	case len(votes) == 0:
		warning = fmt.Sprintf("only nodes from before a restore or recovery answer: %s. The client waits for history %v. "+
			"Start its nodes, or restart the client to go back", places, next.own)
	case len(present) > 1:
		warning = fmt.Sprintf("two histories of the cluster answer: %s. The client uses history %v, because a restore or recovery has "+
			"replaced the other. Stop the other's nodes, since they may still take appends", places, next.own)
	case next.own != l.own && slices.Contains(l.seen, next.own):
		return next, fmt.Sprintf("history %v no longer answers, so the client switches to %s", l.own, places)
	default:
		return next, ""
	}
	others := slices.DeleteFunc(present, func(history firn.ID) bool { return history == next.own })
	slices.SortFunc(others, func(a, b firn.ID) int { return slices.Compare(a[:], b[:]) })
	set := fmt.Sprint(others)
	if slices.Contains(next.warned, set) {
		return next, ""
	}
	next.warned = append(slices.Clip(next.warned), set)
	return next, warning
}

// refusal says why a node of another history is not used.
func (l lineage) refusal(history firn.ID) error {
	text := fmt.Sprintf("it has history %v, and the client uses history %v", history, l.own)
	if l.isReplaced(history) {
		text += "; a restore or recovery has replaced the node's history. Start the restored nodes, or restart the client to go back"
	}
	return errors.New(text)
}

// distinct returns each history once, in the order of the addresses.
func distinct(shown []sighting) (histories []firn.ID) {
	for _, s := range shown {
		if !slices.Contains(histories, s.history) {
			histories = append(histories, s.history)
		}
	}
	return histories
}

func describe(shown []sighting) string {
	var parts []string
	for _, history := range distinct(shown) {
		var addresses []string
		for _, s := range shown {
			if s.history == history {
				addresses = append(addresses, s.address)
			}
		}
		parts = append(parts, fmt.Sprintf("history %v at %s", history, strings.Join(addresses, ", ")))
	}
	return strings.Join(parts, "; ")
}
