package main

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/cmd/firn/internal/patience"
	"github.com/firndb/firn/internal/appendline"
	"github.com/firndb/firn/internal/jsonapi"
	"github.com/firndb/firn/internal/moment"
)

func newScheduleCommand(c *console) *cobra.Command {
	cmd := cmdline.Parent("schedule", "Append events when their time has come (deadlines)")
	cmd.Long = `A schedule is a key, a due time, and an append that is made then: once, never
early, and only if its conditions still hold. To set, move or cancel one in the
same atomic step as other events, see firn append --help.`
	cmd.AddCommand(
		newScheduleSetCommand(c), newScheduleMoveCommand(c), newScheduleCancelCommand(c), newScheduleRetryCommand(c), newScheduleTakeOverCommand(c),
		newScheduleListCommand(c), newScheduleShowCommand(c), newScheduleStatusCommand(c),
		newSchedulePauseCommand(c, "pause", "Keep all schedules from firing; they can still be changed", store.PauseSchedules),
		newSchedulePauseCommand(c, "resume", "Let schedules fire again, first those that are overdue", store.ResumeSchedules),
	)
	return cmd
}

func newScheduleListCommand(c *console) *cobra.Command {
	var q firn.ScheduleQuery
	var state, dueBy string
	cmd := &cobra.Command{
		Use:   "list",
		Short: "List schedules, in the order in which they fire",
		Long: `List the pending schedules by due time and key, or with --state those that have
ended, in the order in which they did. Of each key only the latest schedule is listed.`,
		Example: `  firn schedule list --due-by 24h
  firn schedule list --prefix order-42/ --by-key
  firn schedule list --state failed`,
		Args: cmdline.Args(),
		RunE: func(cmd *cobra.Command, _ []string) (err error) {
			if q.State, err = firn.ParseScheduleState(state); err != nil {
				return fmt.Errorf("--state: %w", err)
			}
			if q.After.Position > 0 && (q.ByKey || q.State == firn.SchedulePending) {
				return usage("--after is for a list in order of position; give a --state other than pending, and leave out --by-key")
			}
			return c.connected(cmd, func(s *session) error { return runScheduleList(s, q, dueBy) })
		},
	}
	f := cmd.Flags()
	f.StringVar(&state, "state", "pending", "pending, fired, cancelled, skipped (a condition did not hold) or failed")
	f.StringVar(&q.Prefix, "prefix", "", "only keys that begin with this")
	f.StringVar(&dueBy, "due-by", "", "only those that are due by then: now, 24h, or a moment")
	f.BoolVar(&q.ByKey, "by-key", false, "sort by key")
	f.Uint64Var((*uint64)(&q.After.Position), "after", 0, "only those that ended after this position")
	f.Uint64Var(&q.Limit, "limit", 0, "at most so many")
	return cmd
}

func runScheduleList(s *session, q firn.ScheduleQuery, dueBy string) error {
	status, err := s.db.ScheduleStatus(s.ctx)
	if err != nil {
		return err
	}
	if q.DueBy, err = moment.ParseDueBy("--due-by", dueBy, status.Now); err != nil {
		return err
	}
	if status.Paused {
		fmt.Fprintln(s.err, "firn: schedules are paused; none fires until firn schedule resume")
	}
	return patience.Each(s.patience, s.db.Schedules(s.ctx, q), func(info *firn.ScheduleInfo) error {
		return s.print.Row(output.Schedule(info)...)
	})
}

func newScheduleShowCommand(c *console) *cobra.Command {
	return &cobra.Command{
		Use:   "show KEY",
		Short: "Show a schedule with its events and conditions, and what has become of it",
		Long:  "Show a schedule with its events and conditions, and what has become of it. Here and in\nmove, cancel and retry, the schedule's id can be given instead of KEY.",
		Args:  cmdline.Args("KEY"),
		RunE: func(cmd *cobra.Command, words []string) error {
			return c.connected(cmd, func(s *session) error {
				info, err := s.db.Schedule(s.ctx, words[0])
				if err != nil {
					return err
				}
				if info.Withheld {
					fmt.Fprintln(s.err, "firn: events or conditions that you may not read are left out")
				}
				events, conditions := appendline.FormatScheduled(info.Writes)
				return s.print.Object(append(output.Schedule(&info), output.JSON("events", events), output.JSON("conditions", conditions))...)
			})
		},
	}
}

func newScheduleStatusCommand(c *console) *cobra.Command {
	return &cobra.Command{
		Use:   "status",
		Short: "Show whether schedules are paused, and how many there are",
		Args:  cmdline.Args(),
		RunE:  func(cmd *cobra.Command, _ []string) error { return c.connected(cmd, runScheduleStatus) },
	}
}

func runScheduleStatus(s *session) error {
	status, err := s.db.ScheduleStatus(s.ctx)
	if err != nil {
		return err
	}
	return s.print.Object(output.Fields(jsonapi.ScheduleStatus(status))...)
}

func newSchedulePauseCommand(c *console, use, short string, do func(store, context.Context) error) *cobra.Command {
	return &cobra.Command{
		Use: use, Short: short, Args: cmdline.Args(),
		RunE: func(cmd *cobra.Command, _ []string) error {
			return c.connected(cmd, func(s *session) error {
				if err := do(s.db, s.ctx); err != nil {
					return err
				}
				return s.print.Object(output.Bool("paused", use == "pause"))
			})
		},
	}
}
