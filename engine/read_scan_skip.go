package engine

import (
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/layers"
	"github.com/firndb/firn/engine/internal/lookup"
)

// skipHidden passes the next positions if they are known to have no visible event. It reports whether
// the scan has advanced.
func (src *scanSource) skipHidden(l *lookup.Reader) (bool, error) {
	if !src.skips(l.State) {
		return false, nil
	}
	hidden := src.skipper.knownEmpty(l.State, src.bound, src.left)
	if !hidden.IsEmpty() {
		src.claim(hidden)
		return true, nil
	}
	hidden, err := src.skipper.knownExpired(l, src.bound, src.left)
	if err != nil {
		return false, err
	}
	if hidden.IsEmpty() {
		return src.readSurvivor(l)
	}
	if src.scope.changes {
		return src.openChanges(l, hidden)
	}
	src.claim(hidden)
	return true, nil
}

// readSurvivor reads the next event if the skipper knows its stream, which saves listing its expired
// neighbours. Beyond a page, such events may be close together, and listing is cheaper.
func (src *scanSource) readSurvivor(l *lookup.Reader) (bool, error) {
	p := src.left.Start(src.backwards)
	stream := src.skipper.survivorAt(p)
	if stream == "" || src.survived == pageEvents || l.IsCold(l.State.LayerAt(p)) {
		return false, nil
	}
	found, err := l.StreamEventAt(stream, p)
	if err != nil {
		return false, err
	}
	src.survived++
	src.claim(lookup.Positions{From: p, To: p})
	src.addFetched(found)
	return true, nil
}

// skips reports whether the scan uses its skipper. A follower in the open layer has only a few
// events to pass.
func (src *scanSource) skips(s *lookup.State) bool {
	isLive := src.follows && src.left.To >= s.Tail.First
	return !isLive && maySkip(s, src.bound)
}

// changesPart limits openChanges to ranges of at least this part of a layer, and to changes of at most
// this part of its bytes.
const changesPart = 8

// openChanges starts to read only the changes of life in a range of a sealed layer, if that is
// cheaper than to list the range. A follower returns them even where all else has expired.
func (src *scanSource) openChanges(l *lookup.Reader, within lookup.Positions) (bool, error) {
	s, sealed := layers.Find(l.State.Sealed, within.From)
	if !sealed || src.manyChanges || within.Count() < s.Count()/changesPart {
		return false, nil
	}
	sum, err := readSummary(l, s)
	if err != nil {
		return false, err
	}
	if !mayHoldChanges(&sum, &src.scope) {
		src.claim(within)
		return true, nil
	}
	if l.InMemory(s.Number) != nil || !src.mayDecode() {
		return false, nil
	}
	heads := []string{"$"}
	if src.heads != nil && !slices.Contains(src.heads, "") {
		heads = slices.DeleteFunc(slices.Clone(src.heads), func(head string) bool { return !firn.IsSystem(head) })
	}
	v, err := layers.ReadPart(l.DB, s, heads, s.Bytes/changesPart)
	if v == nil {
		src.manyChanges = true
		return false, err
	}
	src.claim(within)
	src.open(v)
	return true, nil
}

// unread returns the positions that the scan has yet to pass.
func (src *scanSource) unread() lookup.Positions {
	left, v := src.left, src.view
	if v == nil || src.next < 0 || src.next >= len(v.Records) {
		return left
	}
	if p := v.Position(&v.Records[src.next]); src.backwards {
		left.To = max(left.To, p)
	} else {
		left.From = min(left.From, p)
	}
	return left
}
