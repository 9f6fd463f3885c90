package main

import (
	"errors"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/deploy"
	"github.com/firndb/firn/internal/deploy/dryrun"
)

// failOnWarning is the flag by which notes on likely mistakes in definitions change the exit status.
type failOnWarning bool

func (f *failOnWarning) addFlag(cmd *cobra.Command) {
	cmd.Flags().BoolVar((*bool)(f), "fail-on-warning", false, "exit with status 1 if there is a note on a likely mistake in a definition")
}

func (f failOnWarning) check(notes []string) error {
	if !f || len(notes) == 0 {
		return nil
	}
	return fmt.Errorf("--fail-on-warning found %s", plural(uint64(len(notes)), "likely mistake"))
}

// conditionsChecked limits the look-ups for one command, whose input may have thousands of lines.
const conditionsChecked = 16

// noteConditions prints the notes on the types in an append's conditions, unless it has done so for an earlier one.
func (s *session) noteConditions(writes []firn.Write) {
	var filters []dryrun.Filter
	for _, f := range dryrun.ConditionFilters(writes) {
		key := fmt.Sprintf("%q %q %q", firn.Category(f.Stream), f.Categories, f.Types)
		if len(s.checkedConditions) < conditionsChecked && !slices.Contains(s.checkedConditions, key) {
			s.checkedConditions, filters = append(s.checkedConditions, key), append(filters, f)
		}
	}
	if filters != nil {
		s.printUnmatched("warning: in a condition, ", filters)
	}
}

// noteUnmatched prints the notes that a plan has on a filter. A failure does not fail the command.
func (s *session) noteUnmatched(filter dryrun.Filter) { s.printUnmatched("", []dryrun.Filter{filter}) }

func (s *session) printUnmatched(prefix string, filters []dryrun.Filter) {
	_ = s.print.W.Flush() // the command's last flush reports the error
	err := s.quietDryRun(func(db dryrun.Store, o dryrun.Options) error {
		if err := deploy.RequireSomeRead(s.ctx, s.db, ""); err != nil {
			return err
		}
		names, err := dryrun.NewNames(db, o)
		for i := 0; i < len(filters) && err == nil; i++ {
			var notes []string
			notes, err = names.Unmatched(s.ctx, filters[i])
			for _, note := range notes {
				s.printNotes([]string{prefix + note})
			}
		}
		return err
	})
	if err != nil && !errors.Is(err, firn.ErrForbidden) {
		fmt.Fprintf(s.err, "firn: could not find out whether the filter matches stored events: %v\n", err)
	}
}
