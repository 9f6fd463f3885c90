package dryrun

import (
	"context"
	"fmt"
	"sync"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/jq"
)

// numbersOf returns the numbers that a name gets from a text that states none.
func numbersOf(inForce []firn.Definition, name string) firn.Numbers {
	for _, d := range inForce {
		if d.Name == name {
			return d.Numbers
		}
	}
	return firn.DecimalNumbers
}

// BinaryNote says that a definition has binary numbers, and how to switch it.
func BinaryNote(class firn.DefinitionClass, name string) string {
	return fmt.Sprintf(`the %s %s computes with binary numbers, in which 0.1 + 0.2 is 0.30000000000000004, and keeps its results until it is switched. `+
		`For exact decimals add the line "numbers: decimal" and create it again; firn docs reference/folds says what else changes`, class, name)
}

// ProgramNotes returns what can be said of a definition's programs without running them.
func ProgramNotes(class firn.DefinitionClass, name string, numbers firn.Numbers, programs []*jq.Program) (notes []string) {
	if numbers == firn.BinaryNumbers && len(programs) > 0 {
		notes = append(notes, BinaryNote(class, name))
	}
	for _, p := range programs {
		notes = append(notes, p.Notes()...)
	}
	return notes
}

// Doubts keeps one example of amounts that programs treat as text: the first in the order of
// texts, which does not depend on the workers.
type Doubts struct {
	mu      sync.Mutex
	example string
}

// Watch returns a context under which programs report to d.
func (d *Doubts) Watch(ctx context.Context) context.Context {
	return jq.WithDoubts(ctx, func(doubt string) {
		d.mu.Lock()
		defer d.mu.Unlock()
		if d.example == "" || doubt < d.example {
			d.example = doubt
		}
	})
}

// doubtNote has no stored value, so the name of the note is the same with and without examples.
const doubtNote = "a rule treats amounts or times as text, or drops a fraction"

// Notes returns the example, if there is one.
func (d *Doubts) Notes() []string {
	if d.example == "" {
		return nil
	}
	return []string{doubtNote + ": " + d.example}
}
