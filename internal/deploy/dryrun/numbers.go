package dryrun

import (
	"fmt"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/strictyaml"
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

// remarkOnPrograms adds what can be said of a definition's programs without running them. Some may be nil.
func (c *comparison) remarkOnPrograms(class firn.DefinitionClass, name string, numbers firn.Numbers, programs []*jq.Program) {
	var remarks []string
	programs = slices.DeleteFunc(programs, func(p *jq.Program) bool { return p == nil })
	keepsBinary := func(d firn.Definition) bool {
		return d.Class == class && d.Name == name && strictyaml.Numbers(d.Source) == ""
	}
	if numbers == firn.BinaryNumbers && class != firn.ViewDefinition && len(programs) > 0 && slices.ContainsFunc(c.Next, keepsBinary) {
		remarks = append(remarks, BinaryNote(class, name))
	}
	for _, p := range programs {
		remarks = append(remarks, p.Notes()...)
	}
	c.Notes = append(c.Notes, About(fmt.Sprintf("%s %s", class, name), remarks)...)
}
