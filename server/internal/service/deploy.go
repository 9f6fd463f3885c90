package service

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/group"
)

// Deploy makes all changes of a [firn.Deployment] or none, and returns the position from which they are
// in force. A retry with the same id changes nothing more.
func (g Guard) Deploy(ctx context.Context, id firn.ID, d firn.Deployment) (firn.Position, error) {
	authorize := func() (author, error) {
		who, err := g.require(ctx, firn.RightDefine, "deploy definitions", "")
		if err != nil {
			return author{}, err
		}
		return author{who.Name, who.Account}, nil
	}
	if _, err := authorize(); err != nil { // before it waits for others
		return 0, err
	}
	return g.s.deploy(ctx, id, &d, authorize)
}

// Deploy is like [Guard.Deploy].
func (s Store) Deploy(ctx context.Context, d firn.Deployment) (firn.Position, error) {
	return s.deploy(ctx, firn.NewID(), &d, func() (author, error) { return author{name: s.actor}, nil })
}

func (s *Service) deploy(ctx context.Context, id firn.ID, d *firn.Deployment, authorize func() (author, error)) (firn.Position, error) {
	if n := len(d.Definitions) + len(d.Groups); n == 0 || n > firn.DeploymentChangesMax {
		return 0, firn.Errorf(firn.ErrInvalid, "the deployment has %d changes; it must have 1 to %d", n, firn.DeploymentChangesMax)
	}
	if err := s.defining.lock(ctx); err != nil {
		return 0, err
	}
	defer s.defining.unlock()
	r, err := s.consistent(ctx, firn.Consistency{})
	if err != nil {
		return 0, err
	}
	by, err := authorize()
	if err != nil {
		return 0, err
	}
	for i := range d.Groups {
		if err := s.admitPace(ctx, r, &d.Groups[i]); err != nil {
			return 0, err
		}
	}
	item, err := s.definer.deploymentItem(ctx, r, d)
	if err != nil {
		return 0, err
	}
	if err := s.definer.checkTogether(ctx, r.Engine, by, false, item.Changes...); err != nil {
		return 0, err
	}
	bytes := 0
	for i := range item.Changes {
		change := &item.Changes[i]
		change.Actor, change.ID, bytes = []byte(by.name), changeID(id, i), bytes+len(change.Body)
	}
	if bytes > firn.AppendBytesMax {
		return 0, firn.Errorf(firn.ErrTooLarge, "the deployment is %d bytes; the limit is %d, so split it", bytes, firn.AppendBytesMax)
	}
	if d.DryRun {
		if err := checkRetention(r.Engine, item.Changes); err != nil {
			return 0, by.hideStream(err)
		}
		return 0, checkCounts(r.Engine, item.Changes)
	}
	if !d.Weaken { // the plan of an earlier release cannot see protections
		if err := checkWeakening(r.Engine, d.Definitions...); err != nil {
			return 0, err
		}
	}
	names := make([]string, len(d.Groups))
	for i := range d.Groups {
		names[i] = d.Groups[i].Name
	}
	s.checkpointGroups(ctx, names...)
	result, err := s.proposeSearched(ctx, item)
	return result.Appended.Position, withID(by.hideStream(err), id)
}

// checkCounts refuses in a dry run what apply would refuse: too many groups, or too many bytes of definitions.
func checkCounts(e *engine.Engine, changes []command.Define) error {
	after := &definitionsAfter{engine: e}
	for _, c := range changes {
		after.changes = append(after.changes, engine.Definition{Class: c.Class, Name: string(c.Name), Body: c.Body})
	}
	if n := len(after.of(command.ClassGroup)); n > engine.GroupsMax {
		return firn.Errorf(firn.ErrTooLarge, "there would be %d groups, but the limit is %d; delete unused ones", n, engine.GroupsMax)
	}
	return e.CheckDefinedBytes(after.changes)
}

// changeID returns the id of the event that records one change of a deployment.
func changeID(deployment firn.ID, change int) (id firn.ID) {
	sum := sha256.Sum256(binary.AppendUvarint(deployment[:], uint64(change)))
	copy(id[:], sum[:])
	return id
}

// deploymentItem checks each change by itself. The item lacks actors and ids.
func (df definer) deploymentItem(ctx context.Context, r *Replica, d *firn.Deployment) (*command.DefineAll, error) {
	if head, _ := r.Engine.Head(); d.Planned > head {
		return nil, firn.Errorf(firn.ErrConflict, "the plan was computed at position %d, but the store ends at %d; plan again", d.Planned, head)
	}
	item := &command.DefineAll{Planned: d.Planned}
	for _, class := range command.PlannedClasses() {
		planned, err := r.Engine.DefinitionsAt(class, d.Planned)
		if err != nil {
			return nil, err
		}
		item.InForce += uint64(len(planned))
	}
	groups, err := r.Engine.DefinitionsAt(command.ClassGroup, d.Planned)
	if err != nil {
		return nil, err
	}
	for i := range d.Definitions {
		given := &d.Definitions[i]
		change, err := df.deployedDefinition(ctx, r, given, groups)
		if err != nil {
			return nil, fmt.Errorf("the %s %.140s: %w", given.Class, given.Name, err)
		}
		item.Changes = append(item.Changes, change)
	}
	for _, given := range d.Groups {
		change, err := df.deployedGroup(ctx, r, group.WithDefaults(given), groups, d.Planned)
		if err != nil {
			return nil, err
		}
		item.Changes = append(item.Changes, change)
	}
	return item, nil
}

func (df definer) deployedDefinition(ctx context.Context, r *Replica, d *firn.Definition, groups []engine.Definition) (item command.Define, err error) {
	item = command.Define{Class: command.Class(d.Class), Name: []byte(d.Name), Expect: firn.Any}
	if d.Class == firn.GroupDefinition && len(d.Source) == 0 {
		_, item.Expect = plannedGroup(groups, d.Name)
		return item, nil
	}
	if !slices.Contains(command.PlannedClasses(), item.Class) {
		return item, firn.Errorf(firn.ErrInvalid, "the definitions in a deployment must be folds, views, upcasters or schemas")
	}
	change := definitionChange{class: d.Class, name: d.Name, deployed: true}
	if err := change.checkText(d.Source); err != nil {
		return item, err
	}
	item.Body, err = df.nextBody(ctx, r, &change, d.Source)
	return item, err
}

// deployedGroup goes by the groups as they were planned, so that a retry makes the same change.
func (df definer) deployedGroup(ctx context.Context, r *Replica, g firn.Group, groups []engine.Definition, planned firn.Position) (command.Define, error) {
	before, expect := plannedGroup(groups, g.Name)
	item := command.Define{Class: command.ClassGroup, Name: []byte(g.Name), Expect: expect}
	if err := checkGroup(&g); err != nil {
		return item, err
	}
	if before == nil {
		g.Paused, g.Lost = false, ""
		after, err := df.beginning(ctx, r, &g, planned)
		item.Body = group.Encode(&g, after)
		return item, err
	}
	now, after, err := group.Decode(before.Name, before.Body)
	if err == nil {
		item.Body, err = changedGroup(ctx, &now, g, after)
	}
	return item, err
}

// plannedGroup returns a group's definition or nil, and the expectation that it is still so.
func plannedGroup(groups []engine.Definition, name string) (*engine.Definition, firn.Expectation) {
	i := slices.IndexFunc(groups, func(d engine.Definition) bool { return d.Name == name })
	if i < 0 {
		return nil, firn.None
	}
	return &groups[i], firn.At(firn.Revision(groups[i].Version))
}
