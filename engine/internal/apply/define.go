package apply

import (
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/record"
)

// define evaluates a change of a definition and writes it.
func (a *Applier) define(micros int64, item *command.Define) (command.Result, error) {
	if lookup.DecidesAccess(item.Class) {
		a.accessIndex.Store(a.index)
	}
	if err := a.checkDefine(item); err != nil {
		return command.Result{}, err
	}
	system, err := a.state([]byte(firn.DefinitionsStream))
	if err != nil {
		return command.Result{}, err
	}
	v := newVersion(item, a.progress.Head+1, micros)
	if done, repeated, err := a.repeatedDefine(system, item.ID, v.Definition); repeated || err != nil {
		return done, err
	}
	if err := a.evaluateDefine(a.definitions, item.Expect, &v.Definition); err != nil {
		return command.Result{}, err
	}
	if v.Version, err = a.nextVersion(v.Class, v.Name); err != nil {
		return command.Result{}, err
	}
	err = a.writeVersions(system, micros, a.definitions.With(v.Definition), v)
	return command.Result{Appended: firn.Appended{Position: v.Position, Time: v.Time}, Version: v.Version}, err
}

// checkDefine returns what is wrong with a change regardless of the definitions, or nil.
func (a *Applier) checkDefine(item *command.Define) error {
	switch err := keys.CheckDefinition(item.Class, string(item.Name), item.Body); {
	case a.version < command.VersionViews && (item.Class == 0 || item.Class >= command.ClassView): // as earlier releases answer
		return firn.Errorf(firn.ErrInvalid, "%d is not a valid definition class; use 1 to %d", item.Class, command.ClassTags)
	case err != nil:
		return err
	case item.ID.IsZero():
		return firn.Errorf(firn.ErrInvalid, "a change of the %s %s has no id", item.Class, item.Name)
	}
	return checkActor(item.Actor)
}

// definitionVersion is a new version of a definition, with the id of the event that records it.
type definitionVersion struct {
	keys.Definition
	id firn.ID
}

func newVersion(item *command.Define, p firn.Position, micros int64) definitionVersion {
	return definitionVersion{id: item.ID, Definition: keys.Definition{
		Class: item.Class, Name: string(item.Name), Position: p, Time: record.Time(micros),
		Actor: string(item.Actor), Body: slices.Clone(item.Body),
	}}
}

// writeVersions puts the next definitions into force. It writes each new version at the position of the
// event that records it. The events form one append, so no cut separates them.
func (a *Applier) writeVersions(system *streamState, micros int64, next *lookup.Definitions, versions ...definitionVersion) error {
	changesRules := slices.ContainsFunc(versions, func(v definitionVersion) bool { return lookup.ChangesRules(v.Class) })
	if changesRules {
		if err := a.reviewBeforeRules(micros, next); err != nil {
			return err
		}
	}
	for i := range versions {
		node := record.Node{Time: micros, Index: uint32(i), Count: uint32(len(versions)), Actor: []byte(versions[i].Actor)}
		if err := a.recordVersion(system, &node, &versions[i]); err != nil {
			return err
		}
	}
	if a.definitions = next; changesRules {
		if err := a.outdateFindings(false); err != nil {
			return err
		}
	}
	for _, v := range versions { // last, because the hash chain covers the order of the writes
		if len(v.Body) == 0 {
			a.ended[string(keys.AppendDefinedPrefix(nil, v.Class, v.Name))] = v.Version
		}
		a.key = keys.AppendDefinedKey(a.key[:0], v.Class, v.Name, v.Position)
		if err := a.set(a.key, v.Append(nil)); err != nil {
			return err
		}
	}
	return nil
}

// recordVersion writes the event of a new version, and what that changes in a group.
func (a *Applier) recordVersion(system *streamState, node *record.Node, v *definitionVersion) error {
	typ, data := v.Event()
	if err := a.encodedEvent(system, node, record.AppendDraft(nil, &firn.Draft{ID: v.id, Type: typ, ContentType: firn.JSON, Data: data})); err != nil {
		return err
	}
	if v.Class != command.ClassGroup {
		return nil
	}
	return a.groups.Define(a.batch, &v.Definition)
}

// evaluateDefine returns why a change is refused, or nil.
func (a *Applier) evaluateDefine(defined *lookup.Definitions, expect firn.Expectation, v *keys.Definition) error {
	i, found := defined.Find(v.Class, v.Name)
	ends := len(v.Body) == 0
	if !found && (ends || expect != firn.Any && expect != firn.None) {
		return firn.Errorf(firn.ErrNotFound, "there is no %s %s", v.Class, v.Name)
	}
	bytes := defined.Bytes + v.Size()
	if found {
		current := &defined.List[i]
		bytes -= current.Size()
		if expect == firn.None {
			return firn.Errorf(firn.ErrAlreadyExists, "the %s %s already exists, at version %d", v.Class, v.Name, current.Version)
		}
		if want, exact := expect.Exact(); exact && uint64(want) != current.Version {
			return firn.Errorf(firn.ErrConflict, "the %s %s is at version %d, not %d; review the current version and try again", v.Class, v.Name, current.Version, want)
		}
	}
	if v.Class == command.ClassGroup && !ends {
		if err := a.groups.CheckDefinition(v.Body, found); err != nil {
			return err
		}
	}
	if v.Class == command.ClassFold && !ends {
		if err := a.checkRetention(v); err != nil {
			return err
		}
	}
	if v.Class == command.ClassUser {
		if err := a.evaluateUser(v); err != nil {
			return err
		}
	}
	if !ends && bytes > keys.DefinedBytesMax {
		return firn.Errorf(firn.ErrTooLarge, "the %s %s would bring all definitions to %d bytes, and the limit is %d; delete unused definitions", v.Class, v.Name, bytes, keys.DefinedBytesMax)
	}
	return nil
}

// repeatedDefine recognises a change that was made before.
func (a *Applier) repeatedDefine(system *streamState, id firn.ID, v keys.Definition) (done command.Result, repeated bool, err error) {
	var hash uint64
	hash, a.hashBuf = keys.HashInStream(a.hashBuf, system.name, id)
	h, err := a.inWindow(hash, system.name, id)
	if h == nil || err != nil {
		return done, false, err
	}
	d, err := record.ParseDraft(h.draft)
	if err != nil {
		return done, false, keys.DamagedRecord(&h.node, system.name, err)
	}
	v.Version, _ = keys.DefinitionVersionIn(d.Data)
	if typ, data := v.Event(); string(d.Type) != typ || string(d.Data) != string(data) {
		return done, false, reusedID(system.name, h)
	}
	return command.Result{Appended: firn.Appended{Position: h.node.Position, Time: record.Time(h.node.Time), Repeated: true}, Version: v.Version}, true, nil
}

// nextVersion returns the version number for a change. If a deleted definition
// is created again, its version numbers continue.
func (a *Applier) nextVersion(class command.Class, name string) (uint64, error) {
	if i, found := a.definitions.Find(class, name); found {
		return a.definitions.List[i].Version + 1, nil
	}
	prefix := keys.AppendDefinedPrefix(nil, class, name)
	if version, ok := a.ended[string(prefix)]; ok {
		return version + 1, nil
	}
	it, err := a.iterator()
	if err != nil {
		return 0, err
	}
	last, err := lookup.DefinitionAt(it, class, name, keys.MaxPosition)
	return last.Version + 1, err
}
