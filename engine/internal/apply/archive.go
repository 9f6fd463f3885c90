package apply

import (
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/internal/testing/planted"
)

// applyArchive applies a command that changes which objects there are.
func (a *Applier) applyArchive(item command.Item) error {
	if a.version < command.VersionArchive {
		return firn.Errorf(firn.ErrInvalid, "an archive needs cluster version %d; upgrade and start every node first", command.VersionArchive)
	}
	switch item := item.(type) {
	case *command.Archive:
		if err := a.evaluateArchive(item); err != nil {
			return err
		}
		return a.setObject(item)
	case *command.ReleaseArchive:
		for ; a.archive.Layers > 0; a.archive.Layers-- {
			if err := a.retire(a.archive.Layers - 1); err != nil {
				return err
			}
		}
		return a.saveArchive()
	case *command.ForgetObjects:
		for _, name := range item.Names {
			if err := a.batch.Delete((&keys.Retired{Name: name}).Key()); err != nil {
				return err
			}
		}
	}
	return nil
}

// evaluateArchive returns why an object is refused, or nil.
func (a *Applier) evaluateArchive(item *command.Archive) error {
	refuse := func(why string) error {
		return firn.Errorf(firn.ErrConflict, "the object %.200q is not accepted for layer %d: %s", item.Object.Name, item.Layer, why)
	}
	o := &item.Object
	switch {
	case o.Name == "" || o.Name == item.Replaces || o.IndexAt < 0 || o.IndexAt >= o.Bytes || o.Through > a.progress.Head:
		return firn.Errorf(firn.ErrInvalid, "the object %.200q for layer %d is described wrongly", o.Name, item.Layer)
	case item.Term != a.term && !planted.Is(planted.ObjectOfEarlierTerm):
		return refuse("the leader has changed since it was written")
	case item.Layer > a.archive.Layers || int(item.Layer) >= len(a.sealed) || a.settings.InWindow(&a.sealed[item.Layer], a.progress.Head):
		return refuse("that layer is not due to be archived")
	case item.Layer < a.archive.Layers:
		if current := &a.archive.Objects[item.Layer]; current.Name != item.Replaces || o.Through < current.Through {
			return refuse("the layer's object was replaced since it was written")
		}
		return nil
	case item.Replaces != "":
		return refuse("the archive was released since it was written")
	}
	// A node may have moved an erasure into its own copy of the layer, and so forgotten it.
	erasures, err := a.state([]byte(firn.ErasuresStream))
	if err != nil {
		return err
	}
	if outdated := lookup.EndingBefore(erasures.next) != item.Erasures || a.scavengedAt() > o.Through; outdated && !planted.Is(planted.ObjectBeforeErasure) {
		return refuse("there was an erasure or a scavenge since it was written")
	}
	return nil
}

func (a *Applier) setObject(item *command.Archive) (err error) {
	state := &a.archive
	if item.Layer < state.Layers {
		err = a.retire(item.Layer)
	} else {
		state.Layers++
	}
	if item.Layer < state.Boundary {
		state.Objects = slices.Clone(state.Objects)
		state.Objects[item.Layer] = item.Object
	} else {
		state.Objects = append(state.Objects, item.Object)
		state.Boundary, state.Epoch = state.Layers, state.Epoch+1
	}
	if err != nil {
		return err
	}
	if err := a.set(keys.ObjectKey(item.Layer), keys.ObjectValue(&item.Object)); err != nil {
		return err
	}
	return a.saveArchive()
}

func (a *Applier) retire(layer uint32) error {
	r := keys.Retired{Name: a.archive.Objects[layer].Name, Layer: layer, Index: a.index}
	return a.set(r.Key(), r.Value())
}

func (a *Applier) saveArchive() error {
	if a.archive.Boundary == 0 {
		return nil
	}
	return a.set(keys.Meta(keys.MetaArchive), a.archive.Archive.Append(nil))
}

// outdateFindings is called when archived events may match a condition that they did not match
// before, or the reverse. purge says that the item at the head asks for a purge.
func (a *Applier) outdateFindings(purge bool) error {
	if a.archive.Boundary == 0 {
		return nil
	}
	if !planted.Is(planted.FindingsNeverStale) {
		a.archive.Epoch++
	}
	if purge {
		a.archive.Purged = a.progress.Head
	}
	return a.saveArchive()
}
