package apply

import (
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/record"
)

// define evaluates a change of a definition and writes it: the event that records
// it, and the definition's new version at the same position.
func (a *Applier) define(micros int64, item *command.Define) (command.Result, error) {
	name := string(item.Name)
	switch err := keys.CheckDefinition(item.Class, name, item.Body); {
	case a.version < command.VersionViews && (item.Class == 0 || item.Class >= command.ClassView): // as earlier releases answer
		return command.Result{}, firn.Errorf(firn.ErrInvalid, "a definition of class %d; the classes are 1 to %d", item.Class, command.ClassTags)
	case err != nil:
		return command.Result{}, err
	case item.ID.IsZero():
		return command.Result{}, firn.Errorf(firn.ErrInvalid, "a change of the %s %s has no id", item.Class, name)
	}
	if err := checkActor(item.Actor); err != nil {
		return command.Result{}, err
	}
	system, err := a.state([]byte(firn.DefinitionsStream))
	if err != nil {
		return command.Result{}, err
	}
	v := keys.Definition{
		Class: item.Class, Name: name, Position: a.progress.Head + 1, Time: record.Time(micros),
		Actor: string(item.Actor), Body: slices.Clone(item.Body),
	}
	if done, repeated, err := a.repeatedDefine(system, item.ID, v); repeated || err != nil {
		return done, err
	}
	if err := a.evaluateDefine(item.Expect, &v); err != nil {
		return command.Result{}, err
	}
	if v.Version, err = a.nextVersion(v.Class, v.Name); err != nil {
		return command.Result{}, err
	}
	definitions := a.definitions.With(v)
	if err := a.reviewBeforeRules(micros, v.Class, definitions); err != nil {
		return command.Result{}, err
	}
	typ, data := v.Event()
	if err := a.systemEvent(system, micros, item.Actor, firn.Draft{ID: item.ID, Type: typ, ContentType: firn.JSON, Data: data}); err != nil {
		return command.Result{}, err
	}
	if v.Class == command.ClassGroup {
		if err := a.groups.Define(a.batch, &v); err != nil {
			return command.Result{}, err
		}
	}
	a.definitions = definitions
	if lookup.ChangesRules(v.Class) {
		if err := a.outdateFindings(false); err != nil {
			return command.Result{}, err
		}
	}
	if len(v.Body) == 0 {
		a.ended[string(keys.AppendDefinedPrefix(nil, v.Class, v.Name))] = v.Version
	}
	a.key = keys.AppendDefinedKey(a.key[:0], v.Class, v.Name, v.Position)
	return command.Result{Appended: firn.Appended{Position: v.Position, Time: v.Time}, Version: v.Version}, a.set(a.key, v.Append(nil))
}

// evaluateDefine returns why a change is refused, or nil.
func (a *Applier) evaluateDefine(expect firn.Expectation, v *keys.Definition) error {
	i, found := a.definitions.Find(v.Class, v.Name)
	ends := len(v.Body) == 0
	if !found && (ends || expect != firn.Any && expect != firn.None) {
		return firn.Errorf(firn.ErrNotFound, "there is no %s %s", v.Class, v.Name)
	}
	bytes := a.definitions.Bytes + v.Size()
	if found {
		current := &a.definitions.List[i]
		bytes -= current.Size()
		if expect == firn.None {
			return firn.Errorf(firn.ErrAlreadyExists, "the %s %s is there already, of version %d", v.Class, v.Name, current.Version)
		}
		if want, exact := expect.Exact(); exact && uint64(want) != current.Version {
			return firn.Errorf(firn.ErrConflict, "the %s %s is at version %d, not %d; look at what has changed", v.Class, v.Name, current.Version, want)
		}
	}
	if v.Class == command.ClassGroup && !ends {
		if err := a.groups.CheckDefinition(v.Body, found); err != nil {
			return err
		}
	}
	if v.Class == command.ClassUser {
		if err := a.evaluateUser(v); err != nil {
			return err
		}
	}
	if !ends && bytes > keys.DefinedBytesMax {
		return firn.Errorf(firn.ErrTooLarge, "with the %s %s all definitions would have %d bytes; at most %d are allowed, delete what is not needed", v.Class, v.Name, bytes, keys.DefinedBytesMax)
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
