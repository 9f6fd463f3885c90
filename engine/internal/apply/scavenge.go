package apply

import (
	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/record"
)

// A hidden event can still be read as of an earlier point, before it was
// deleted or expired, until a scavenge. A scavenge is a command that makes
// everything that is hidden at its position gone, for reads as of any point.
// The position and the time of the command decide which events are gone, so
// they are the same on every replica, whether or not it has already removed
// their bytes (see package rewrite).
//
// Of each stream, all events below one revision are gone. This revision never
// goes back. What a delete, a truncation or a tombstone hides at one scavenge
// is also hidden at the next. That is not so for limits, which may change
// between the two. So a change of a stream's limits records what is gone by
// then in the stream's state of life, and a scavenge before a change of any
// category's limits stays in the list.
//
// A scavenge may keep hidden events; see [command.Kept]. The revisions that it names were not
// gone before. An earlier cutoff could bring back what another scavenge has made gone, so that
// one stays in the list too.

// scavenge evaluates a scavenge and writes it. Everything before it is committed.
// The scavenge seals the open layer, so that all events that are gone can be
// removed. Ages are evaluated by the time own; 0 means the store's.
func (a *Applier) scavenge(micros, own int64, item *command.Scavenge, kept *command.Kept) (command.Result, error) {
	if item.ID.IsZero() {
		return command.Result{}, firn.Errorf(firn.ErrInvalid, "a scavenge has no id")
	}
	if err := checkActor(item.Actor); err != nil {
		return command.Result{}, err
	}
	system, err := a.state([]byte(firn.ScavengesStream))
	if err != nil {
		return command.Result{}, err
	}
	var hash uint64
	hash, a.hashBuf = keys.HashInStream(a.hashBuf, system.name, item.ID)
	if h, err := a.inWindow(hash, system.name, item.ID); h != nil || err != nil {
		return h.repetition(), err
	}
	ages := micros
	if own != 0 {
		ages = min(own, micros)
	}
	if last := len(a.scavenges) - 1; last >= 0 {
		ages = max(ages, a.scavenges[last].Time) // what is gone stays gone
	}
	if kept, err = a.keptAt(kept, ages); err != nil {
		return command.Result{}, err
	}
	a.scavenging = a.version >= command.VersionCleared
	defer func() { a.scavenging = false }()
	if err := a.beginReview(micros, a.progress.Head+1); err != nil {
		return command.Result{}, err
	}
	if err := a.systemEvent(system, micros, item.Actor, firn.Draft{ID: item.ID, Type: firn.TypeScavenged, ContentType: firn.JSON, Data: keys.ScavengedData(micros, ages, kept)}); err != nil {
		return command.Result{}, err
	}
	a.scavenges = keys.WithScavenge(a.scavenges, keys.Scavenge{Position: a.progress.Head, Time: ages, Shared: a.progress.Totals.Shared, Kept: kept})
	a.sealNow = true // events are removed from sealed layers only
	a.value = keys.AppendScavenges(a.value[:0], a.scavenges)
	return command.Result{Appended: firn.Appended{Position: a.progress.Head, Time: record.Time(micros)}}, a.set(keys.Meta(keys.MetaScavenged), a.value)
}

// keptAt checks the bound of a scavenge. It returns nil if that keeps nothing.
func (a *Applier) keptAt(kept *command.Kept, ages int64) (*command.Kept, error) {
	switch {
	case kept == nil:
		return nil, nil
	case a.version < command.VersionHolds || kept.Position > a.progress.Head:
		return nil, firn.Errorf(firn.ErrInvalid, "a scavenge that keeps events needs cluster version %d, and a cutoff before the head", command.VersionHolds)
	case kept.Position < a.scavengedAt(): // it may name revisions that are gone by now
		return nil, firn.Errorf(firn.ErrStale, "another scavenge has come first")
	case !kept.HasHolds() && kept.Position == a.progress.Head && kept.Micros >= ages:
		return nil, nil
	case kept.Position == a.progress.Head:
		return kept, nil
	}
	// An event after the cutoff may be older than that, and must not count as expired by then.
	l := a.reader()
	defer l.Close()
	next, err := l.TimeAt(kept.Position + 1)
	earlier := *kept
	earlier.Micros = min(kept.Micros, next)
	return &earlier, err
}

// beginHolds notes that the cluster reaches VersionHolds. What is hidden by then is never held.
func (a *Applier) beginHolds(micros int64) error {
	if a.progress.Head == 0 {
		return nil
	}
	a.holdsBegan = command.Cutoff{Position: a.progress.Head, Micros: micros}
	return a.set(keys.Meta(keys.MetaHolds), keys.AppendHoldsBegan(nil, a.holdsBegan))
}

// hasScavenge reports whether an entry contains a scavenge. What is gone is
// calculated from committed data, so such an entry gets a batch of its own.
func hasScavenge(x *command.Entry) bool {
	for _, item := range x.Items {
		switch item.(type) {
		case *command.Scavenge, *command.ScavengeAt:
			return true
		}
	}
	return false
}

// gone returns the revision below which all events of a stream are gone. The
// stream must be the one that the current item changes.
func (a *Applier) gone(stream string) (uint64, error) {
	if len(a.scavenges) == 0 {
		return 0, nil
	}
	s, err := a.peek(stream)
	if err != nil {
		return 0, err
	}
	l := a.reader()
	defer l.Close()
	if l.State.ScavengedAt() != a.store.State().ScavengedAt() {
		l.State.Lives = nil // it may have limits from the scavenge's own entry, and only committed ones count
	}
	return l.Gone(stream, s.life)
}
