package service

import (
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/deploy"
)

// checkWeakening refuses a new version of a fold that protects less. An application that declares an
// older text at its start must not remove protections unnoticed.
func checkWeakening(e *engine.Engine, change *definitionChange, next []byte) error {
	if change.class != firn.FoldDefinition || change.Weaken {
		return nil
	}
	current, exists := e.Definition(command.ClassFold, change.name)
	body := bodyOf(&current)
	if !exists || body.Protection == (command.Protection{}) {
		return nil
	}
	lost := deploy.Weakenings([]byte(body.Source), next)
	if len(lost) == 0 {
		if len(deploy.Weakenings([]byte(body.Source), nil)) > 0 {
			return nil
		}
		lost = []string{"its current text cannot be read, and so not compared"}
	}
	return firn.Errorf(firn.ErrInvalid, "the fold %s was not changed, because it would protect less: %s. If that is intended, use firn apply --yes of the nodes' release, or set the option weaken in Go or over HTTP",
		change.name, strings.Join(lost, "; "))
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
		return firn.Errorf(firn.ErrInvalid, "the category %q cannot be protected while one of its streams has a retention policy, or is truncated beyond its end; a user who may read the category is told which",
			firn.Category(e.Stream))
	}
	return err
}
