package apply

import (
	"encoding/json"
	"maps"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/erased"
	"github.com/firndb/firn/engine/internal/groups"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/testing/planted"
)

// erase evaluates a step of an erasure and writes it. Its event in $erasures comes last, so
// a restore that has this event has the whole step.
func (a *Applier) erase(micros int64, item *command.Erase) (command.Result, error) {
	replacements, err := a.evaluateErase(item)
	if err != nil {
		return command.Result{}, err
	}
	if err := groups.RemoveReasons(a.store.ApplyDB(), a.batch, item.Reasons); err != nil {
		return command.Result{}, err
	}
	ids := 0
	w := erasing{Applier: a, item: item, micros: micros, nextID: func() firn.ID { ids++; return firn.DeriveID(item.ID, ids) }}
	if len(item.Schedules) > 0 { // first, because it may refuse the step
		if err := a.schedules.Replace(scheduleLog{a, micros}, a.batch, item, w.nextID); err != nil {
			return command.Result{}, err
		}
	}
	for _, stream := range tombstonesOf(item) {
		if err := w.tombstone(stream); err != nil {
			return command.Result{}, err
		}
	}
	if err := w.notifyStreams(replacements); err != nil {
		return command.Result{}, err
	}
	system, err := a.state([]byte(firn.ErasuresStream))
	if err != nil {
		return command.Result{}, err
	}
	if err := a.systemEvent(system, micros, item.Actor, firn.Draft{ID: item.ID, Type: string(item.Type), Data: item.Data}); err != nil {
		return command.Result{}, err
	}
	if err := a.replace(replacements); err != nil {
		return command.Result{}, err
	}
	for _, s := range item.Schedules {
		a.onScheduleErased(s.Set, a.progress.Head)
	}
	a.revealed = a.revealed || item.Review
	if !item.Salt.IsZero() {
		a.salted, a.sealNow = true, true // only sealed layers are rewritten
	}
	return a.headResult(), a.outdateFindings(!item.Salt.IsZero())
}

func tombstonesOf(item *command.Erase) [][]byte {
	if len(item.Tombstone) == 0 {
		return item.Tombstones
	}
	return append([][]byte{item.Tombstone}, item.Tombstones...)
}

func erasesEvents(x *command.Entry) bool {
	return slices.ContainsFunc(x.Items, func(item command.Item) bool {
		step, ok := item.(*command.Erase)
		return ok && len(step.Events)+len(step.Reasons) > 0
	})
}

// applyErasure is applyBatch for an entry that erases events. The leader sees to it that they gain
// no tag by today's rules. A later entry may define a rule by which they do, and its index must then
// be built from the replacements on every node. So these are published at once, and the index of a
// deleted rule is dropped: before the entry, because a crash may keep it, and after it, because a
// slow reader may have extended that index meanwhile.
func (a *Applier) applyErasure(entries []Entry, parsed []command.Entry, results [][]command.Result) error {
	if err := a.store.TagIndex.DropUnused(a.definitions.Rules()); err != nil {
		return err
	}
	if err := a.applyBatch(entries, parsed, results); err != nil {
		return err
	}
	a.publish()
	return a.store.TagIndex.DropUnused(a.definitions.Rules())
}

// evaluateErase returns why a step is refused, or else its replacements.
func (a *Applier) evaluateErase(item *command.Erase) (all []erased.Replacement, err error) {
	switch {
	case a.version < command.VersionErasure:
		return nil, firn.Errorf(firn.ErrInvalid, "an erasure needs cluster version %d; upgrade and start every node first", command.VersionErasure)
	case len(item.Tombstones) > 0 && a.version < command.VersionTenantErasure:
		return nil, firn.Errorf(firn.ErrInvalid, "an erasure of several streams needs cluster version %d; upgrade and start every node first", command.VersionTenantErasure)
	case len(item.Reasons) > 0 && (a.version < command.VersionErasedReasons || len(item.Schedules) > 0):
		return nil, firn.Errorf(firn.ErrInvalid, "removing reasons needs cluster version %d, and a step without schedules", command.VersionErasedReasons)
	case item.ID.IsZero() || len(item.Type) == 0:
		return nil, firn.Errorf(firn.ErrInvalid, "a step of an erasure has no id or no type")
	case item.Defined != a.definitions.At:
		return nil, firn.Errorf(firn.ErrConflict, "a definition has changed at position %d, since the step of the erasure was computed", a.definitions.At)
	}
	if err := checkActor(item.Actor); err != nil {
		return nil, err
	}
	for _, stream := range tombstonesOf(item) {
		if err := a.checkChange(string(stream), item.ID, firn.Tombstone{}); err != nil {
			return nil, err
		}
		if item.Accepted {
			continue
		}
		if err := a.checkErasable(stream); err != nil {
			return nil, err
		}
	}
	for _, s := range item.Snapshots {
		if firn.CheckStreamName(string(s.Stream)) != nil || firn.IsSystem(string(s.Stream)) {
			return nil, firn.Errorf(firn.ErrInvalid, "an erasure removes the snapshots of %.64q, which cannot have any", s.Stream)
		}
	}
	system, err := a.state([]byte(firn.ErasuresStream))
	if err != nil {
		return nil, err
	}
	if err := system.meets(item.Unchanged); err != nil {
		return nil, err
	}
	for _, e := range item.Events {
		r, err := erased.New(string(e.Stream), slices.Clone(e.Record), 0)
		tooEarly := r.Stream == firn.SchedulesStream && a.version < command.VersionScheduleTraces
		if _, isMetadata := erased.OwnerOf(r.Stream); isMetadata {
			tooEarly = a.version < command.VersionTenantErasure
		}
		if err != nil || tooEarly || r.Node.Position > a.progress.Head {
			return nil, firn.Errorf(firn.ErrInvalid, "an erasure has a record for stream %.64q that replaces no event", e.Stream)
		}
		all = append(all, r)
	}
	return all, nil
}

// erasing writes what one step means for streams.
type erasing struct {
	*Applier
	item   *command.Erase
	micros int64
	nextID func() firn.ID
}

func (w *erasing) tombstone(stream []byte) error {
	s, err := w.state(stream)
	if err != nil {
		return err
	}
	if err := w.notify(s, firn.Erased{Erasure: w.item.Erasure}); err != nil || s.tombstoned() {
		return err
	}
	return w.writeSteps(s, w.micros, w.item.Actor, command.Step{ID: w.nextID(), Life: firn.Tombstone{}})
}

// notifyStreams records in each stream's life which of its events are replaced, and removes the
// snapshots that contain them.
func (w *erasing) notifyStreams(replacements []erased.Replacement) error {
	changed := map[string]firn.Erased{}
	for _, s := range w.item.Snapshots {
		changed[string(s.Stream)] = firn.Erased{Erasure: w.item.Erasure, Subject: string(w.item.Subject), Last: s.Last}
	}
	for i := range replacements {
		r := &replacements[i]
		e, known := changed[r.Stream]
		if !known {
			e = firn.Erased{Erasure: w.item.Erasure, Subject: string(w.item.Subject), First: r.Node.Revision}
		}
		e.First, e.Last = min(e.First, r.Node.Revision), max(e.Last, r.Node.Revision)
		changed[r.Stream] = e
	}
	delete(changed, firn.SchedulesStream) // a system stream has neither snapshots nor a life
	for _, name := range slices.Sorted(maps.Keys(changed)) {
		if owner, isMetadata := erased.OwnerOf(name); isMetadata { // an audit needs a record in the same step
			if err := w.tombstone([]byte(owner)); err != nil {
				return err
			}
			continue
		}
		s, err := w.state([]byte(name))
		if err != nil {
			return err
		}
		if s.tombstoned() { // it has no snapshots, and its followers have dropped it
			continue
		}
		if err := w.snapshots.DropFrom(name, changed[name].First); err != nil {
			return err
		}
		if err := w.notify(s, changed[name]); err != nil {
			return err
		}
	}
	return nil
}

// notify writes the event that followers get, and the stream's state of life at its position.
func (w *erasing) notify(s *streamState, what firn.Erased) error {
	system, err := w.state([]byte(keys.LifeStream(s.name)))
	if err != nil {
		return err
	}
	data, err := json.Marshal(what)
	if err != nil {
		return err
	}
	if err := w.systemEvent(system, w.micros, w.item.Actor, firn.Draft{ID: w.nextID(), Type: firn.TypeErased, Data: data}); err != nil {
		return err
	}
	w.progress.Totals.Changes++
	s.life = s.life.Erase(w.progress.Head, s.next)
	return w.setLife(s.name, s.life)
}

// replace stores replacements as those of the step at the head.
func (a *Applier) replace(replacements []erased.Replacement) error {
	if len(replacements) == 0 {
		return nil
	}
	if a.replaced == nil {
		a.replaced = map[firn.Position][]byte{}
	}
	positions := make([]firn.Position, len(replacements))
	for i, r := range replacements {
		r.Step, positions[i] = a.progress.Head, r.Node.Position
		if err := a.set(r.Key(), r.Value()); err != nil {
			return err
		}
		a.replaced[r.Node.Position] = r.Record
	}
	a.erased, a.erasedAt = a.erased.With(positions), a.progress.Head
	return nil
}

// updateErased gives an event its current record, if it was erased.
func (a *Applier) updateErased(found *lookup.Event) (err error) {
	p := found.Node.Position
	if found.Stored == nil || !a.erased.Has(p) || planted.Is(planted.ConditionSeesErased) {
		return nil
	}
	stored, inBatch := a.replaced[p]
	if !inBatch {
		l := a.reader()
		defer l.Close()
		if stored, err = erased.Current(l, l.State.LayerAt(p), found.Stream, found.Stored); err != nil {
			return err
		}
	}
	found.Stored = stored
	found.Node, found.Client, err = record.ParseNode(found.Stream, stored)
	return err
}
