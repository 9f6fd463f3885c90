package main

import (
	"errors"
	"fmt"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/deploy"
	"github.com/firndb/firn/internal/deploy/dryrun"
)

// noteUnmatched prints the notes that a plan has on a filter. A failure does not fail the command.
func (s *session) noteUnmatched(filter dryrun.Filter) {
	_ = s.print.W.Flush() // the command's last flush reports the error
	err := s.dryRun(func(db dryrun.Events, o dryrun.Options) error {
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
