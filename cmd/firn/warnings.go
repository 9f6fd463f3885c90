package main

import (
	"errors"
	"fmt"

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

// noteUnmatched prints the notes that a plan has on a filter. A failure does not fail the command.
func (s *session) noteUnmatched(filter dryrun.Filter) {
	_ = s.print.W.Flush() // the command's last flush reports the error
	err := s.quietDryRun(func(db dryrun.Store, o dryrun.Options) error {
		if err := deploy.RequireSomeRead(s.ctx, s.db, ""); err != nil {
			return err
		}
		names, err := dryrun.NewNames(db, o)
		if err != nil {
			return err
		}
		notes, err := names.Unmatched(s.ctx, filter)
		s.printNotes(notes)
		return err
	})
	if err != nil && !errors.Is(err, firn.ErrForbidden) {
		fmt.Fprintf(s.err, "firn: could not find out whether the filter matches stored events: %v\n", err)
	}
}
