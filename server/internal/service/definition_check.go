package service

import (
	"context"
	"encoding/json"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/deploy"
	"github.com/firndb/firn/internal/encoding/strictyaml"
	"github.com/firndb/firn/server/internal/views/definition"
	"github.com/firndb/firn/snapshot"
	"github.com/firndb/firn/upcaster"
)

// definer checks requested changes of definitions, and turns them into what the log stores.
type definer struct {
	shapes *shapeCache
	now    func() time.Time
}

// nextBody checks the text of a fold, a view, an upcaster or a schema by itself, and returns what the
// log stores for it.
func (df definer) nextBody(ctx context.Context, r *Replica, change *definitionChange, text []byte) ([]byte, error) {
	if err := deploy.CheckCost(text); err != nil {
		return nil, err
	}
	switch {
	case len(text) == 0:
		return nil, nil
	case change.class == firn.ViewDefinition:
		return changeView(r.Engine, change, text)
	case hasNumbers(change.class):
		return df.changeRules(ctx, r, change, text)
	}
	if err := checkSchema(text); err != nil {
		return nil, err
	}
	return json.Marshal(source{Source: string(text)})
}

func checkSchema(text []byte) error {
	of, text, err := parseSchema(text)
	if err != nil {
		return err
	}
	schema, err := deploy.CompileSchema(text)
	if err != nil {
		return err
	}
	return schema.CheckUndeclared(of.typ, uint64(of.version))
}

// checkRules returns an error if the text of a fold or an upcaster is invalid, or has another name.
// Otherwise it returns what a fold protects.
func checkRules(change *definitionChange, text []byte, numbers firn.Numbers) (p command.Protection, _ error) {
	var name string
	if change.class == firn.FoldDefinition {
		fold, err := snapshot.Parse(text, numbers)
		if err != nil {
			return p, err
		}
		if err := deploy.CheckStateSchema(fold); err != nil {
			return p, err
		}
		if fold.Permanent() || fold.Constrained() {
			p = command.Protection{Category: fold.Category(), Permanent: fold.Permanent(), Constrained: fold.Constrained(), Unique: len(fold.Unique()) > 0}
		}
		name = fold.Name()
	} else {
		u, err := upcaster.Parse(text, numbers)
		if err != nil {
			return p, err
		}
		name = u.Name
	}
	if name != change.name {
		return p, firn.Errorf(firn.ErrInvalid, "the definition names the %s %q, but the request names %q; the names must match", change.class, name, change.name)
	}
	return p, nil
}

// definitionsAfter is the definitions in force once some changes are made.
type definitionsAfter struct {
	engine  *engine.Engine
	changes []engine.Definition

	model   *model // set only by checkTogether
	schemas *schemas
}

func (a *definitionsAfter) of(class command.Class) []engine.Definition {
	inForce, _ := a.engine.Definitions(class)
	all := slices.Clone(inForce)
	for _, next := range a.changes {
		if next.Class != class {
			continue
		}
		all = slices.DeleteFunc(all, func(d engine.Definition) bool { return d.Name == next.Name })
		if len(next.Body) > 0 {
			all = append(all, next)
		}
	}
	return all
}

// defined returns the changes of a class that are no deletions.
func (a *definitionsAfter) defined(class command.Class) []engine.Definition {
	return slices.DeleteFunc(slices.Clone(a.changes), func(d engine.Definition) bool { return d.Class != class || len(d.Body) == 0 })
}

// checkTogether returns an error unless the definitions fit each other once all the changes are made.
// force allows a switch of numbers that loses events.
func (df definer) checkTogether(ctx context.Context, e *engine.Engine, by author, force bool, changes ...command.Define) error {
	after := &definitionsAfter{engine: e}
	for _, c := range changes {
		after.changes = append(after.changes, engine.Definition{Class: c.Class, Name: string(c.Name), Body: c.Body})
	}
	after.model = df.shapes.model(e).next(after.of(command.ClassUpcaster), after.of(command.ClassFold))
	df.shapes.checked.Store(after.model)
	after.schemas = df.shapes.schemas.of(e).next(0, after.of(command.ClassSchema))
	for _, check := range []func() error{after.checkUpcasters, after.checkSchemas, after.checkViews, after.checkDeletedFolds, after.checkConstraints} {
		if err := check(); err != nil {
			return err
		}
	}
	if force {
		return nil
	}
	for _, next := range slices.Concat(after.defined(command.ClassUpcaster), after.defined(command.ClassFold)) {
		if err := df.checkSwitch(ctx, after, &next, by); err != nil {
			return err
		}
	}
	return nil
}

// checkUpcasters accepts mere deletions, by which an unreadable upcaster goes.
func (a *definitionsAfter) checkUpcasters() error {
	defined := a.defined(command.ClassUpcaster)
	if len(defined) == 0 {
		return nil
	}
	categories := make([]string, len(defined))
	for i := range defined {
		categories[i] = strictyaml.Category([]byte(bodyOf(&defined[i]).Source))
	}
	return a.model.joined().checkBeside(categories)
}

func (a *definitionsAfter) checkSchemas() error {
	defined := a.defined(command.ClassSchema)
	if len(defined) == 0 {
		return nil
	}
	covering := map[schemaFor][]*compiled[readSchema]{}
	for _, c := range a.schemas.list { // the changed ones are last
		of := c.get().of
		for _, other := range covering[of] {
			changes := slices.ContainsFunc(defined, func(next engine.Definition) bool { return next.Name == c.name })
			if _, err := other.get().compile(); changes && err == nil {
				return firn.Errorf(firn.ErrAlreadyExists, "the schema %s already covers version %d of %q; change that schema instead", other.name, of.version, of.typ)
			}
		}
		covering[of] = append(covering[of], c)
	}
	return nil
}

func (a *definitionsAfter) checkViews() error {
	defined := a.defined(command.ClassView)
	if len(defined) == 0 {
		return nil
	}
	shapes := viewShapes{a.model.all()}
	for i := range defined {
		d, err := parseView(a.engine, []byte(bodyOf(&defined[i]).Source))
		if err == nil {
			err = d.CheckBeside(shapes)
		}
		if err != nil {
			return err
		}
	}
	if before, _ := a.engine.Definitions(command.ClassView); len(a.of(command.ClassView)) > max(len(before), definition.ViewsMax) {
		return firn.Errorf(firn.ErrTooLarge, "there would be %d views, but the limit is %d; define fewer, or delete unused ones", len(a.of(command.ClassView)), definition.ViewsMax)
	}
	return nil
}

func (a *definitionsAfter) checkDeletedFolds() error {
	for _, fold := range a.changes {
		if fold.Class != command.ClassFold || len(fold.Body) > 0 {
			continue
		}
		for _, view := range a.of(command.ClassView) {
			if d, err := definition.Parse([]byte(bodyOf(&view).Source), false); err == nil && d.Fold == fold.Name {
				return firn.Errorf(firn.ErrConflict, "the view %s uses the fold %s; change or delete the view first", d.Name, fold.Name)
			}
		}
	}
	return nil
}
