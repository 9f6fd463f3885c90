package main

import (
	"errors"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/snapshot"
)

// protectingFold returns nil unless a definition is a fold that is permanent or has constraints.
func protectingFold(d *firn.Definition) *snapshot.Declared {
	if d.Class != firn.FoldDefinition {
		return nil
	}
	fold, err := snapshot.ParseWith(d.Source, d.Numbers)
	if err != nil || !fold.Permanent() && !fold.Constrained() {
		return nil
	}
	return fold
}

func anyProtects(all []firn.Definition) bool {
	return slices.ContainsFunc(all, func(d firn.Definition) bool { return protectingFold(&d) != nil })
}

// withProtections adds fields only for a fold that protects its category. But all rows of a table have
// the same columns, so besideProtecting adds them there too.
func (s *session) withProtections(fields []output.Field, d *firn.Definition, besideProtecting bool) []output.Field {
	fold, names := protectingFold(d), []string{}
	if needsColumns := besideProtecting && s.print.Format != "json" && s.print.Format != "text"; fold == nil && !needsColumns {
		return fields
	}
	if fold != nil {
		for _, c := range fold.Constraints() {
			names = append(names, c.Name)
		}
	}
	return append(fields, output.Bool("permanent", fold != nil && fold.Permanent()), output.List("constraints", names))
}

// errWeakens ends a change that removes protections, if nobody can be asked.
var errWeakens = errors.New("the fold would protect less, so nothing was changed; accept that with --yes")
