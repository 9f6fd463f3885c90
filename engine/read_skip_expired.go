package engine

import (
	"bytes"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/lookup"
)

// expiredRange is the beginning of the log in which a scope has only expired events, except for those
// of a few streams.
type expiredRange struct {
	known     bool
	through   firn.Position
	survivors []survivor
}

// survivor is a stream that may have visible events in an expiredRange.
type survivor struct {
	stream string
	next   firn.Position // of its next visible event in the direction of the read; 0: not known yet
	ended  bool          // there is none
}

const (
	// scopeSeeksMax limits the categories, and the streams without a max age, of a scope that has an expiredRange.
	scopeSeeksMax = 64

	// A step of a read takes about as long as so many seeks.
	seeksPerStep = 8
)

// knownExpired returns the first positions of left, as far as their events in scope have expired. It
// says nothing about the changes of life that a scope may include.
//
// It looks up no more streams than the read has wasted steps, so it never costs much more than it saves.
func (k *skipper) knownExpired(l *lookup.Reader, b lookup.Bound, left lookup.Positions) (lookup.Positions, error) {
	if l.State.Progress.Totals.Shared == 0 {
		return noPositions, nil
	}
	x := &k.expired
	if !x.known {
		if err := x.find(l, b, k.selection.scope, k.wasted*seeksPerStep >= scopeSeeksMax); err != nil {
			return noPositions, err
		}
	}
	if left.Start(k.backwards) > x.through || len(x.survivors) > k.wasted+1 {
		return noPositions, nil
	}
	expired := left.Within(1, x.through)
	for i := range x.survivors {
		s := &x.survivors[i]
		if !s.ended && !left.Has(s.next) {
			next, err := l.VisibleWithin(s.stream, b, left, k.backwards)
			if err != nil {
				return noPositions, err
			}
			s.next, s.ended = next, next == 0
		}
		if expired.Has(s.next) {
			expired = expired.Before(s.next, k.backwards)
		}
	}
	return expired, nil
}

// survivorAt returns the stream of the visible event at a position, if knownExpired has found it, or "".
func (k *skipper) survivorAt(p firn.Position) string {
	for _, s := range k.expired.survivors {
		if s.next == p && p <= k.expired.through {
			return s.stream
		}
	}
	return ""
}

// find sets the range, unless it would have to search for the scope's categories and may not.
func (x *expiredRange) find(l *lookup.Reader, b lookup.Bound, s scope, maySearch bool) error {
	s.changes = false
	heads := s.heads()
	if heads == nil {
		heads = []string{""}
	}
	lacksCategory := func(head string) bool { return firn.Category(head) == "" }
	if !maySearch && slices.ContainsFunc(heads, lacksCategory) {
		return nil
	}
	search := expirySearch{l: l, bound: b, scope: &s, through: b.Position, seeksLeft: scopeSeeksMax}
	for _, head := range heads {
		if err := search.addHead(head); err != nil {
			return err
		}
	}
	x.known = true
	if search.anyExpired && search.seeksLeft >= 0 {
		x.through, x.survivors = search.through, search.survivors
	}
	return nil
}

// expirySearch joins the expiries of the categories in a scope.
type expirySearch struct {
	l     *lookup.Reader
	bound lookup.Bound
	scope *scope

	seeksLeft  int // below 0: it has given up
	anyExpired bool
	through    firn.Position
	survivors  []survivor
}

// addHead adds the streams whose names have a prefix.
func (x *expirySearch) addHead(head string) error {
	if category := firn.Category(head); category != "" {
		expired, err := x.addCategory(category)
		if !expired {
			x.seeksLeft = -1
		}
		return err
	}
	prefix := append([]byte{keys.PrefixIndex}, head...)
	for from := prefix; x.seeksLeft >= 0; x.seeksLeft-- {
		it, err := x.l.Iterator()
		if err != nil {
			return err
		}
		if !it.SeekGE(from) || !bytes.HasPrefix(it.Key(), prefix) {
			return it.Error()
		}
		name, _, ok := keys.ParseNamed(it.Key()[1:])
		if !ok {
			return keys.DamagedKey(it.Key())
		}
		covered, err := x.addStream(string(name))
		if err != nil {
			return err
		}
		from = keys.PrefixEnd(append([]byte{keys.PrefixIndex}, covered...))
	}
	return nil
}

// addStream adds a stream, if possible with others. It returns what their keys begin with.
func (x *expirySearch) addStream(name string) (covered string, err error) {
	if firn.IsSystem(name) && !x.scope.system {
		return "$", nil
	}
	if expired, err := x.addCategory(firn.Category(name)); expired || err != nil {
		return firn.Category(name) + "-", err
	}
	x.addSurvivor(name)
	return name + string(rune(keys.NameEnd)), nil
}

// addCategory adds a category if its beginning has expired.
func (x *expirySearch) addCategory(category string) (expired bool, err error) {
	expiry, err := x.l.Expiry(category, x.bound)
	if err != nil || expiry.Through == 0 {
		return false, err
	}
	x.anyExpired, x.through = true, min(x.through, expiry.Through)
	for _, stream := range expiry.Except {
		x.addSurvivor(stream)
	}
	return true, nil
}

func (x *expirySearch) addSurvivor(stream string) {
	if x.scope.wants(stream) {
		x.survivors = append(x.survivors, survivor{stream: stream})
	}
}
