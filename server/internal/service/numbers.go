package service

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/encoding/strictyaml"
	"github.com/firndb/firn/server/internal/views/definition"
	"github.com/firndb/firn/snapshot"
	"github.com/firndb/firn/upcaster"
)

// A fold's or an upcaster's numbers are chosen when it is defined, and stored beside its text, which
// clients compare with their own. See docs/internals/decisions/jq.md.

func hasNumbers(class firn.DefinitionClass) bool {
	return class == firn.FoldDefinition || class == firn.UpcasterDefinition
}

// storedNumbers returns the numbers of a fold or an upcaster.
func storedNumbers(d *engine.Definition) firn.Numbers {
	return cmp.Or(bodyOf(d).Numbers, firn.BinaryNumbers)
}

// shownNumbers returns [firn.Definition.Numbers]. Those of a view are today's.
func shownNumbers(e *engine.Engine, d *engine.Definition) firn.Numbers {
	class := firn.DefinitionClass(d.Class)
	switch {
	case len(d.Body) == 0:
		return ""
	case hasNumbers(class):
		return storedNumbers(d)
	case class != firn.ViewDefinition:
		return ""
	}
	view, err := definition.Parse([]byte(bodyOf(d).Source), false)
	if err != nil { // the view reports it
		return ""
	}
	if fold, named := e.Definition(command.ClassFold, view.Fold); named {
		return storedNumbers(&fold)
	}
	return view.Numbers
}

// parseView parses the next version of a view.
func parseView(e *engine.Engine, text []byte) (*definition.Definition, error) {
	d, err := definition.Parse(text, false)
	if err != nil {
		return nil, err
	}
	if current, exists := e.Definition(command.ClassView, d.Name); exists && bodyOf(&current).Numbers == "" {
		return definition.Parse(text, true)
	}
	return d, nil
}

// changeRules checks the definition of a fold or an upcaster, and returns its body.
func (df definer) changeRules(ctx context.Context, r *Replica, change *definitionChange, text []byte) ([]byte, error) {
	numbers, err := df.chooseNumbers(ctx, r, change, text)
	if err != nil {
		return nil, err
	}
	body := source{Source: string(text)}
	if body.Protection, err = checkRules(change, text, numbers); err != nil {
		return nil, err
	}
	if numbers != firn.BinaryNumbers { // else the body is that of earlier releases, which may get a retry
		body.Numbers = numbers
	}
	return body.succeeding(r.Engine, change)
}

func (df definer) chooseNumbers(ctx context.Context, r *Replica, change *definitionChange, text []byte) (firn.Numbers, error) {
	stated := strictyaml.Numbers(text)
	if stated != "" && change.Numbers != "" && stated != change.Numbers {
		return "", firn.Errorf(firn.ErrInvalid, "the definition specifies %s numbers, but the request specifies %.40q; omit one of them", stated, change.Numbers)
	}
	if asked := cmp.Or(stated, change.Numbers); asked != "" {
		return asked, asked.Check()
	}
	if current, exists := r.Engine.Definition(command.Class(change.class), change.name); exists {
		return storedNumbers(&current), nil
	}
	// A name that was deleted counts as new, unless it has left snapshots that it may need again.
	versions, err := r.Engine.DefinitionVersions(command.Class(change.class), change.name)
	if err != nil && !errors.Is(err, firn.ErrNotFound) {
		return "", err
	}
	if last := len(versions) - 2; last >= 0 && storedNumbers(&versions[last]) == firn.BinaryNumbers {
		for _, err := range df.neededSnapshots(ctx, r.Engine, &versions[last]) {
			return firn.BinaryNumbers, err
		}
	}
	return firn.DecimalNumbers, nil
}

// checkSwitch refuses other numbers for a definition if a state would lose removed events by that.
func (df definer) checkSwitch(ctx context.Context, set *definitionsAfter, next *engine.Definition, by author) error {
	e := set.engine
	current, exists := e.Definition(next.Class, next.Name)
	if !exists || storedNumbers(&current) == storedNumbers(next) {
		return nil
	}
	after := set.model.all()
	for info, err := range df.neededSnapshots(ctx, e, &current) {
		if err != nil {
			return err
		}
		if fold, err := after.fold(info.Stream, info.Fold); err == nil { // otherwise it is a client's
			found, err := after.load(ctx, e, df.now(), firn.LoadQuery{Stream: info.Stream, Fold: info.Fold, Version: fold.Version(nil)})
			if err != nil {
				return err
			}
			if !found.Partial { // a rollback finds its own snapshots again
				continue
			}
		}
		stream := "a stream"
		if by.mayRead(info.Stream) {
			stream = fmt.Sprintf("the stream %q", info.Stream)
		}
		return firn.Errorf(firn.ErrConflict, "cannot switch the %s %s to %s numbers: %s has a snapshot that depends on it, and covers "+
			"truncated or expired events (see needed in firn snapshot list). Keep its numbers, or use --force and lose those events from the state",
			next.Class, next.Name, storedNumbers(next), stream)
	}
	return nil
}

// neededSnapshots yields those that depend on a definition's numbers, and cannot be computed again.
func (df definer) neededSnapshots(ctx context.Context, e *engine.Engine, d *engine.Definition) iter.Seq2[engine.SnapshotInfo, error] {
	return func(yield func(engine.SnapshotInfo, error) bool) {
		depends := dependsOnNumbers(df.shapes.of(e), e, d)
		if depends == nil {
			return
		}
		for info, err := range e.Snapshots(ctx, "", df.now()) {
			wanted := err != nil || info.Needed && depends(&info)
			if wanted && !yield(info, err) {
				return
			}
		}
	}
}

// dependsOnNumbers returns nil if no snapshot can: the definition has no jq, or cannot be read.
func dependsOnNumbers(sh *shapes, e *engine.Engine, d *engine.Definition) func(*engine.SnapshotInfo) bool {
	if d.Class == command.ClassFold {
		fold, err := snapshot.ParseStored(rulesOf(d))
		if err != nil || len(fold.Programs()) == 0 {
			return nil
		}
		version := fold.Version(nil)
		return func(info *engine.SnapshotInfo) bool {
			return firn.Category(info.Stream) == fold.Category() && info.Version == sh.version(version, info.Stream)
		}
	}
	u, err := upcaster.ParseStored(rulesOf(d))
	if err != nil || len(u.Programs()) == 0 {
		return nil
	}
	_, inForce := e.Definition(d.Class, d.Name)
	return func(info *engine.SnapshotInfo) bool {
		// Only a client knows the version of its own fold, so all of its snapshots count.
		outdated := inForce && sh.hasFold(info.Fold) && sh.foldWithVersion(info.Stream, info.Version) == nil
		applies := u.Category == "" || u.Category == firn.Category(info.Stream)
		return applies && !outdated
	}
}
