package service

import (
	"errors"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/deploy"
)

// checkWeakening refuses new texts under which a fold protects less. An application that declares an
// older text at its start must not remove protections unnoticed.
func checkWeakening(e *engine.Engine, next ...firn.Definition) error {
	if protections, _ := e.Protections(); len(protections) == 0 {
		return nil
	}
	folds, _ := e.Definitions(command.ClassFold)
	upcasters, _ := e.Definitions(command.ClassUpcaster)
	var inForce []firn.Definition
	var lost []string
	for _, d := range slices.Concat(folds, upcasters) {
		body := bodyOf(&d)
		current := firn.Definition{Class: firn.DefinitionClass(d.Class), Name: d.Name, Source: []byte(body.Source)}
		inForce = append(inForce, current)
		changes := slices.ContainsFunc(next, func(n firn.Definition) bool { return n.Class == current.Class && n.Name == d.Name })
		if changes && body.Protection != (command.Protection{}) && deploy.ProtectingFold(current) == nil {
			lost = append(lost, "fold "+d.Name+": its current text cannot be read for comparison")
		}
	}
	for _, f := range deploy.Weakenings(inForce, next) {
		lost = append(lost, f.Subject+": "+f.Text)
	}
	if len(lost) == 0 {
		return nil
	}
	return firn.Errorf(firn.ErrInvalid, "nothing was changed, because this would weaken a fold's protection (%.1000s). If that is intended, accept it with firn apply of the same release as the nodes, or set the Weaken option in Go",
		strings.Join(lost, "; "))
}

// expectation returns what the log's item expects. A change replaces only the version that its plan or
// checkWeakening sees: the log may still hold a change whose caller has timed out, or that of another leader.
func (c *definitionChange) expectation(e *engine.Engine) firn.Expectation {
	acceptsAnyVersion := c.expect == firn.Any || c.expect == firn.Exists
	isCompared := c.gate != nil || c.class == firn.FoldDefinition && !c.Weaken
	if !isCompared || !acceptsAnyVersion {
		return c.expect
	}
	current, exists := e.Definition(command.Class(c.class), c.name)
	if !exists && c.expect == firn.Any {
		return firn.None
	}
	return firn.At(firn.Revision(current.Version)) // no definition has version 0
}

// wasOvertaken reports whether an item has failed only on what expectation has added.
func (c *definitionChange) wasOvertaken(e *engine.Engine, item *command.Define, err error) bool {
	isMismatch := errors.Is(err, firn.ErrConflict) || errors.Is(err, firn.ErrAlreadyExists) || errors.Is(err, firn.ErrNotFound)
	return isMismatch && c.expectation(e) != item.Expect
}

// checkRetention refuses in a dry run what apply would refuse: protecting a category that has retention.
func checkRetention(e *engine.Engine, changes []command.Define) error {
	for _, c := range changes {
		if c.Class != command.ClassFold {
			continue
		}
		if err := e.CheckRetention(string(c.Name), c.Body); err != nil {
			return err
		}
	}
	return nil
}

// hideStream takes from the refusal of a protecting fold the name of a stream that the author may not read.
func (a author) hideStream(err error) error {
	if e := asError(err); e != nil && e.Kind == firn.ErrInvalid && e.Stream != "" && !a.mayRead(e.Stream) {
		return firn.Errorf(firn.ErrInvalid, "the category %q cannot be protected while one of its streams has a retention policy, or is truncated beyond its end; retry as a user who may read the category to see which stream",
			firn.Category(e.Stream))
	}
	return err
}
