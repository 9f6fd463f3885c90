package main

import (
	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/internal/deploy/dryrun"
	"github.com/firndb/firn/internal/encoding/strictyaml"
	"github.com/firndb/firn/snapshot"
	"github.com/firndb/firn/upcaster"
)

// switchable reports whether the definitions of a class keep their numbers until they are switched.
func switchable(class firn.DefinitionClass) bool {
	return class == firn.FoldDefinition || class == firn.UpcasterDefinition
}

// withNumbers adds a definition's numbers to the fields that a command for a class prints.
func withNumbers(fields []output.Field, class firn.DefinitionClass, d *firn.Definition) []output.Field {
	if class == firn.SchemaDefinition {
		return fields
	}
	return append(fields, numbersField(d))
}

func numbersField(d *firn.Definition) output.Field {
	return output.TextOrNull("numbers", string(d.Numbers))
}

// noteBinary says so if a definition computes with binary numbers, and its text does not show that.
func (s *session) noteBinary(d *firn.Definition) {
	if d.Numbers == firn.DecimalNumbers || len(d.Source) == 0 || strictyaml.Numbers(d.Source) != "" {
		return
	}
	computes := false
	switch d.Class {
	case firn.FoldDefinition:
		fold, err := snapshot.ParseStored(d)
		computes = err == nil && len(fold.Programs()) > 0
	case firn.UpcasterDefinition:
		u, err := upcaster.ParseStored(d)
		computes = err == nil && len(u.Programs()) > 0
	case firn.ViewDefinition:
		s.printNotes([]string{"the view " + d.Name + " has binary numbers, until the fold that it names is switched to decimal ones"})
	}
	if computes {
		s.printNotes([]string{dryrun.BinaryNote(d.Class, d.Name)})
	}
}
