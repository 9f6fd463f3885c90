package trust

import (
	"fmt"
	"slices"

	"github.com/firndb/firn/internal/testing/planted"
)

// An image replaces all data of its receiver, so it must continue what the receiver has committed.
// The sender may have trimmed those entries, or have started from an image itself. So an image
// carries the starts of earlier terms, and the receiver keeps them for its own images.

// Image describes an image that is about to arrive.
type Image struct {
	From  string
	Last  EntryID
	Terms Terms // of the sender
}

// MayTakeImage reports whether the members have had their say about an image. One of them may
// have entries that its sender has trimmed.
func (v *View) MayTakeImage(from string) bool {
	hasAskedAll := v.hasAskedEverywhere() && v.Now.Sub(v.Met[from].Heard) <= v.Recent
	return hasAskedAll && len(v.conflicting()) == 0
}

// CheckImage returns an error if a node must stop instead of taking an image.
func (c Committed) CheckImage(self string, image Image) error {
	contradicts := func(s TermStart) bool {
		return c.Tip.Index > 1 && s.excludes(c.Tip.EntryID) || slices.ContainsFunc(c.Terms, s.differs)
	}
	isContradicted := slices.ContainsFunc(image.Terms, contradicts) && !planted.Is(planted.CommittedDropped)
	if !isContradicted && !c.Conflicts(Tip{EntryID: image.Last}, TermStart{}) {
		return nil
	}
	return errConflict(self, "the leader %s sent a copy of the store at index %d, term %d, which does not continue its entry %d of term %d",
		image.From, image.Last.Index, image.Last.Term, c.Tip.Index, c.Tip.Term)
}

// Unproven returns an incident if an image neither contradicts the committed entries, nor shows
// that it continues them. Its terms then do not reach back far enough.
func (c Committed) Unproven(self string, image Image) (_ Incident, found bool) {
	endsOurTerm := func(s TermStart) bool { return s.Before == c.Tip.Term && s.Index > c.Tip.Index }
	isComparable := c.Tip.Index <= 1 || image.Last.Index <= c.Tip.Index || image.Last.Term == c.Tip.Term
	if isComparable || slices.ContainsFunc(image.Terms, endsOurTerm) {
		return Incident{}, false
	}
	return Incident{Kind: KindImage, Node: self, Text: fmt.Sprintf(
		"node %s has accepted a full copy of the store from node %s, and could not check that it has the entries which %s had committed, up to index %d. "+
			"Nothing is lost unless another node ran on an older or copied disk while %s was away; if one did, compare the store with a backup",
		self, image.From, self, c.Tip.Index, self)}, true
}
