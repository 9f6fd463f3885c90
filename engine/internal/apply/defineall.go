package apply

import (
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/groups"
	"github.com/firndb/firn/engine/internal/keys"
)

// defineAll evaluates several changes of definitions, and only then writes them. They are a repetition
// if the id of the last one is known.
func (a *Applier) defineAll(micros int64, item *command.DefineAll) (command.Result, error) {
	if err := a.checkDefineAll(item); err != nil {
		return command.Result{}, err
	}
	system, err := a.state([]byte(firn.DefinitionsStream))
	if err != nil {
		return command.Result{}, err
	}
	id := item.Changes[len(item.Changes)-1].ID
	var hash uint64
	hash, a.hashBuf = keys.HashInStream(a.hashBuf, system.name, id)
	if h, err := a.inWindow(hash, system.name, id); h != nil || err != nil {
		return h.repetition(), err
	}
	if err := a.checkAsPlanned(item); err != nil {
		return command.Result{}, err
	}
	next, versions := a.definitions, make([]definitionVersion, len(item.Changes))
	for i := range item.Changes {
		a.step()
		v := newVersion(&item.Changes[i], a.progress.Head+1+firn.Position(i), micros)
		v.Applied = true
		if err := a.evaluateDefine(next, item.Changes[i].Expect, &v.Definition); err != nil {
			return command.Result{}, err
		}
		if v.Version, err = a.nextVersion(v.Class, v.Name); err != nil {
			return command.Result{}, err
		}
		next, versions[i] = next.With(v.Definition), v
	}
	if n := len(next.Of(command.ClassGroup)); n > groups.Max {
		return command.Result{}, firn.Errorf(firn.ErrTooLarge, "there would be %d consumer groups, and the limit is %d; delete unused groups", n, groups.Max)
	}
	err = a.writeVersions(system, micros, next, versions...)
	return a.headResult(), err
}

// checkDefineAll returns what is wrong with changes regardless of the definitions, or nil.
func (a *Applier) checkDefineAll(item *command.DefineAll) error {
	if a.version < command.VersionDeployments {
		return firn.Errorf(firn.ErrInvalid, "a deployment needs cluster version %d; upgrade and start every node first", command.VersionDeployments)
	}
	if n := len(item.Changes); n == 0 || n > firn.DeploymentChangesMax {
		return firn.Errorf(firn.ErrInvalid, "the deployment has %d changes; it must have 1 to %d", n, firn.DeploymentChangesMax)
	}
	named := map[string]bool{}
	for i := range item.Changes {
		change := &item.Changes[i]
		if err := a.checkDefine(change); err != nil {
			return err
		}
		if change.Class != command.ClassGroup && !slices.Contains(command.PlannedClasses(), change.Class) {
			return firn.Errorf(firn.ErrInvalid, "a deployment cannot change the %s %s", change.Class, change.Name)
		}
		key := string(keys.AppendDefinedPrefix(nil, change.Class, string(change.Name)))
		if named[key] {
			return firn.Errorf(firn.ErrInvalid, "a deployment changes the %s %s twice", change.Class, change.Name)
		}
		named[key] = true
	}
	return nil
}

// checkAsPlanned returns an ErrConflict if the definitions are not those that the proposer has seen.
func (a *Applier) checkAsPlanned(item *command.DefineAll) error {
	inForce := uint64(0)
	for _, class := range command.PlannedClasses() {
		for _, d := range a.definitions.Of(class) {
			if inForce++; d.Position > item.Planned {
				return firn.Errorf(firn.ErrConflict, "the %s %s has changed since the plan was made; nothing was done, plan again", d.Class, d.Name)
			}
		}
	}
	if inForce != item.InForce {
		return firn.Errorf(firn.ErrConflict, "a definition was deleted since the plan was made; nothing was done, plan again")
	}
	return nil
}
