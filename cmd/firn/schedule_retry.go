package main

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/internal/setagain"
)

func newScheduleRetryCommand(c *console) *cobra.Command {
	var o scheduleFlags
	var prefix string
	cmd := &cobra.Command{
		Use:   "retry KEY [--due WHEN] | --prefix P",
		Short: "Retry a failed or skipped schedule",
		Long: `Retry a failed or skipped schedule, with the same events and conditions. The events are
appended in your name, not in the name of the user who created the schedule. A recurring
schedule catches up on what it has missed, unless --due gives it a new start.

--prefix retries all failed schedules whose key starts with the prefix. They keep their
due times, so they fire immediately and in their original order. This is not atomic; if
the command is interrupted, run it again to continue.`,
		Args: cmdline.Args("[KEY]"),
		RunE: func(cmd *cobra.Command, words []string) error {
			switch {
			case prefix == "" && len(words) == 0:
				return usage("KEY is required; usage: %s", cmd.UseLine())
			case prefix != "" && (len(words) > 0 || cmd.Flags().Changed("due")):
				return usage("--prefix cannot be combined with a key or --due")
			case prefix != "":
				return c.connected(cmd, func(s *session) error {
					return s.setAgain(func(db setagain.Store) (setagain.Outcome, error) { return db.RetryAll(s.ctx, prefix) })
				})
			}
			op, err := o.operation(firn.ScheduleSet, words[0])
			if err != nil {
				return err
			}
			return c.connected(cmd, func(s *session) error {
				if err := setagain.Retry(s.ctx, s.db, op); err != nil {
					return err
				}
				return s.changeSchedules(op)
			})
		},
	}
	cmd.Flags().StringVar(&o.due, "due", "now", dueHelp)
	cmd.Flags().StringVar(&prefix, "prefix", "", "retry all failed schedules whose key starts with this prefix")
	return cmd
}

func newScheduleTakeOverCommand(c *console) *cobra.Command {
	var prefix, user string
	cmd := &cobra.Command{
		Use:   "take-over [--prefix P] [--user NAME]",
		Short: "Take ownership of pending and failed schedules",
		Long: `Recreate pending and failed schedules in your own name, so that they no longer depend on
the user who created them. They keep their events, conditions and due times, so failed
schedules fire immediately.

This is not atomic; if the command is interrupted, run it again to continue.`,
		Example: `  firn schedule take-over --user shop
  firn schedule take-over --prefix order-`,
		Args: cmdline.Args(),
		RunE: func(cmd *cobra.Command, _ []string) error {
			// An empty --prefix beside --user would take more than was meant.
			if prefix == "" && (user == "" || cmd.Flags().Changed("prefix")) {
				return usage("select the schedules to take over with a non-empty --prefix, --user, or both")
			}
			return c.connected(cmd, func(s *session) error {
				return s.setAgain(func(db setagain.Store) (setagain.Outcome, error) { return db.TakeOver(s.ctx, prefix, user) })
			})
		},
	}
	cmd.Flags().StringVar(&prefix, "prefix", "", "only schedules whose key starts with this prefix")
	cmd.Flags().StringVar(&user, "user", "", "only schedules created by this user")
	return cmd
}

// setAgain prints how many schedules were set again, and why others were left.
func (s *session) setAgain(run func(setagain.Store) (setagain.Outcome, error)) error {
	s.patience.Rest() // there may be many; the client notices if the cluster is lost
	done, err := run(setagain.Store{Scheduler: s.db, Append: s.db.Append})
	s.patience.Moved()
	for _, left := range done.Reasons {
		fmt.Fprintf(s.err, "firn: %q was not changed: %v\n", left.Key, left.Err)
	}
	if err != nil {
		return fmt.Errorf("%w; %d were set again before that, run the command again to continue", err, done.Set)
	}
	if done.Set > 0 {
		s.notePaused()
	}
	return s.print.Object(output.Number("set", done.Set), output.Number("left", done.Left))
}
