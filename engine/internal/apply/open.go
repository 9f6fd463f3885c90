package apply

import (
	"errors"

	"github.com/cespare/xxhash/v2"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/archive"
	"github.com/firndb/firn/engine/internal/erased"
	"github.com/firndb/firn/engine/internal/groups"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/layers"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/engine/internal/schedules"
	"github.com/firndb/firn/engine/internal/store"
	"github.com/firndb/firn/engine/internal/window"
	"github.com/firndb/firn/internal/testing/planted"
)

// Options configure an [Applier].
type Options struct {
	Settings   keys.Settings // for a new store
	CacheBytes int64         // for the states of streams
	FactsBytes int64         // for [lookup.Facts]

	// OnScheduleErased is called when the step of an erasure replaces the writes of a schedule, before
	// that is committed. It gets the positions of the schedule and of the step.
	OnScheduleErased func(set, step firn.Position)
}

// Open reads the state of a store and publishes it. It changes nothing. ahead reports that a crash
// has left events after the head.
func Open(s *store.Local, o Options) (a *Applier, ahead bool, err error) {
	a = &Applier{
		store: s, settings: o.Settings, onScheduleErased: o.OnScheduleErased,
		progress: keys.Progress{First: 1},
		sum:      xxhash.New(),
		ids:      make(map[firn.ID]struct{}),
		names:    make(map[string]struct{}),
		cleared:  make(map[command.Question]firn.Position),
		ended:    make(map[string]uint64),
	}
	a.ResetCaches(o.CacheBytes)
	if err := a.load(); err != nil {
		return nil, false, err
	}
	if ahead, err = a.loadTail(); err != nil {
		return nil, false, err
	}
	if err := pebbledb.CheckFlushed(s.FS, s.DataDir, a.progress.Index); err != nil {
		return nil, false, err
	}
	a.facts = lookup.NewFacts(o.FactsBytes)
	if err := a.loadLives(); err != nil {
		return nil, false, err
	}
	a.loosenedAt = a.progress.Head
	a.publish()
	return a, ahead, nil
}

// loadLives summarises the s keys. A store with a corrupt one opens without the summary, so that only
// the reads fail that need the key. One that is only inspected does not pay for it.
func (a *Applier) loadLives() error {
	if a.store.ReadOnly {
		return nil
	}
	lives, err := lookup.LoadLives(a.store.DB, a.progress.Totals.Changes)
	if err == nil {
		a.lives = lives
	} else if !errors.Is(pebbledb.WrapDamage(err), firn.ErrDamaged) {
		return err
	}
	return nil
}

// load sets the applier to the state that the store's keys describe.
func (a *Applier) load() error {
	for _, key := range []struct {
		name  string
		parse func(key, value []byte) error
	}{
		{keys.MetaApplied, func(_, value []byte) (err error) { a.progress, err = keys.ParseProgress(value); return err }},
		{keys.MetaSettings, func(_, value []byte) (err error) {
			a.settings, err = keys.ParseSettings(value)
			a.stored = true
			return err
		}},
		{keys.MetaIdentity, func(_, value []byte) (err error) { a.identity, err = keys.ParseIdentity(value); return err }},
		{keys.MetaScavenged, func(key, value []byte) (err error) { a.scavenges, err = keys.ParseScavenges(key, value); return err }},
		{keys.MetaBucket, func(key, value []byte) (err error) { a.bucket, err = keys.ParseBucketRecord(key, value); return err }},
		{keys.MetaLoosenings, func(key, value []byte) (err error) { a.loosenings, err = keys.ParseNumber(key, value); return err }},
		{keys.MetaVersion, func(key, value []byte) (err error) { a.version, err = keys.ParseNumber(key, value); return err }},
	} {
		value, err := pebbledb.Get(a.store.DB, keys.Meta(key.name))
		if err == nil && value != nil {
			err = key.parse(keys.Meta(key.name), value)
		}
		if err != nil {
			return err
		}
	}
	if a.progress.Index > 0 && !a.stored {
		return firn.Errorf(firn.ErrDamaged, "the store has applied entries up to index %d but holds no settings; restore this node from another replica or a backup", a.progress.Index)
	}
	if planted.Is(planted.AppliedTwice) && a.progress.Index > 1 { // the last entry is applied again
		a.progress.Index--
	}
	if planted.Is(planted.PositionReused) && a.progress.Head >= a.progress.First { // the last position is assigned again
		a.progress.Head--
	}
	a.window = window.New(a.settings.Window)
	if err := a.loadLayers(); err != nil {
		return err
	}
	var err error
	if a.definitions, err = lookup.ReadDefinitions(a.store.DB); err != nil {
		return err
	}
	if a.erased, err = erased.Load(a.store.DB, a.progress.Head); err != nil {
		return err
	}
	if a.groups.All, err = groups.Load(a.store.DB, a.definitions.Of(command.ClassGroup)); err != nil {
		return err
	}
	if err := a.loadArchive(); err != nil {
		return err
	}
	if a.schedules, err = schedules.Load(a.store.DB, a.store.ApplyDB()); err != nil {
		return err
	}
	return a.window.Fill(a.store.DB, a.store.Failure, a.sealed, a.progress.Head)
}

func (a *Applier) loadArchive() (err error) {
	if a.archive, err = archive.Load(a.store.DB); err != nil {
		return err
	}
	if dropped := a.store.Dropped(); dropped > a.archive.Boundary || int(a.archive.Boundary) > len(a.sealed) {
		return firn.Errorf(firn.ErrDamaged, "%d layers are sealed, %d archived and %d dropped; restore this node from another replica or a backup", len(a.sealed), a.archive.Boundary, dropped)
	}
	return nil
}

// loadLayers reads the descriptions of the sealed layers.
func (a *Applier) loadLayers() error {
	it, err := pebbledb.PrefixIter(a.store.DB, keys.PrefixLayer)
	if err != nil {
		return err
	}
	defer it.Close()
	next := firn.Position(1)
	for it.First(); it.Valid(); it.Next() {
		value, err := it.ValueAndErr()
		if err != nil {
			return err
		}
		s, _, _, err := keys.ParseLayer(it.Key(), value)
		if err != nil {
			return err
		}
		if s.Number != uint32(len(a.sealed)) || s.First != next {
			return firn.Errorf(firn.ErrDamaged, "layer %d begins at position %d, but after layer %d comes position %d; restore this node from another replica or a backup",
				s.Number, s.First, len(a.sealed)-1, next)
		}
		next = s.Last + 1
		a.sealed = append(a.sealed, s)
	}
	if err := it.Error(); err != nil {
		return err
	}
	if a.progress.Layer != uint32(len(a.sealed)) || a.progress.First != next {
		return firn.Errorf(firn.ErrDamaged, "the open layer should be number %d from position %d on, but there are %d sealed ones up to position %d; restore this node from another replica or a backup",
			a.progress.Layer, a.progress.First, len(a.sealed), next-1)
	}
	return nil
}

// loadTail reads the open layer. ahead reports that a crash has left later events.
func (a *Applier) loadTail() (ahead bool, err error) {
	v, ahead, err := layers.ReadOpen(a.store.DB, a.progress.Layer, a.progress.First, int(a.progress.Head-a.progress.First+1))
	if err != nil {
		return false, err
	}
	if a.tail, err = layers.TailOf(v); err != nil {
		return false, err
	}
	for _, entry := range a.tail.IDs {
		if entry.Kind() == keys.IDInStream {
			a.window.Add(entry.Hash, a.tail.First+firn.Position(entry.Place()))
		}
	}
	if planted.Is(planted.DedupForgotten) { // appends from before the start are not recognised
		a.window = window.New(a.settings.Window)
	}
	return ahead, nil
}
