package verify

import (
	"context"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/record"
)

// definitions checks each version of a definition against the event that
// records it, and that each such event has a version (13).
func (v *verifier) definitions(ctx context.Context) error {
	if len(v.report.Faults) > 0 {
		return nil // events cannot be found by position then
	}
	l := v.reader()
	defer l.Close()
	var before keys.Definition
	found := uint64(0)
	err := v.each(ctx, []byte{keys.PrefixDefined}, []byte{keys.PrefixDefined + 1}, func(key, value []byte) error {
		found++
		d, err := keys.ParseDefinition(key, value)
		if err != nil {
			return v.fault(13, key, "", 0, "invalid definition version: %v", err)
		}
		next := uint64(1)
		if before.Class == d.Class && before.Name == d.Name {
			next = before.Version + 1
		}
		before = d
		if d.Version != next {
			if err := v.fault(13, key, "", d.Position, "the %s %s has version %d, expected %d", d.Class, d.Name, d.Version, next); err != nil {
				return err
			}
		}
		return v.definition(l, key, &d)
	})
	if err != nil {
		return err
	}
	events, err := l.NextAt(firn.DefinitionsStream, v.state.Progress.Head)
	if err != nil {
		return v.unreadable([]byte{keys.PrefixDefined}, err)
	}
	if events != found {
		return v.fault(13, []byte{keys.PrefixDefined}, firn.DefinitionsStream, 0, "%d events record versions of definitions, and there are %d", events, found)
	}
	return nil
}

// definition checks one version against its event.
func (v *verifier) definition(l *lookup.Reader, key []byte, d *keys.Definition) error {
	if d.Position == 0 || d.Position > v.state.Progress.Head {
		return v.fault(13, key, "", d.Position, "a version of a definition at a position that is not there")
	}
	found, err := v.systemEvent(l, firn.DefinitionsStream, d.Position)
	if err != nil {
		return v.unreadable(key, err)
	}
	draft, err := record.ParseDraft(found.Client)
	if err != nil {
		return err
	}
	typ, data := d.Event()
	same := found.Stream == firn.DefinitionsStream && string(draft.Type) == typ && string(draft.Data) == string(data) &&
		found.Node.Time == record.Micros(d.Time) && string(found.Node.Actor) == d.Actor
	if err := keys.CheckDefinition(d.Class, d.Name, d.Body); err != nil || !same {
		return v.fault(13, key, found.Stream, d.Position, "the event at the position does not record version %d of the %s %s", d.Version, d.Class, d.Name)
	}
	return nil
}
