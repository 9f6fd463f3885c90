package main

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/cmd/firn/internal/patience"
	"github.com/firndb/firn/internal/encoding/appendline"
	"github.com/firndb/firn/internal/encoding/times"
)

func newScheduleCommand(c *console) *cobra.Command {
	cmd := cmdline.Parent("schedule", "Schedule events to be appended later, such as deadlines")
	cmd.Long = `Schedule events to be appended later. A schedule has a key, a due time and the events to
append. It fires once or recurs, never early, and only if its conditions still hold.

To create, move or cancel a schedule atomically with an append of other events, see
firn append --help. For an introduction, see firn docs guides/deadlines.`
	cmd.AddCommand(
		newScheduleSetCommand(c), newScheduleMoveCommand(c), newScheduleCancelCommand(c), newScheduleRetryCommand(c), newScheduleTakeOverCommand(c),
		newScheduleListCommand(c), newScheduleShowCommand(c), newScheduleStatusCommand(c),
		newSchedulePauseCommand(c, "pause", "Pause all schedules; they can still be changed, but do not fire", store.PauseSchedules),
		newSchedulePauseCommand(c, "resume", "Resume all schedules; overdue schedules fire first", store.ResumeSchedules),
	)
	return cmd
}

func newScheduleListCommand(c *console) *cobra.Command {
	var q firn.ScheduleQuery
	var state, dueBy string
	cmd := &cobra.Command{
		Use:   "list",
		Short: "List schedules in firing order",
		Long: `List the pending schedules, sorted by due time and key. Use --state to list schedules
that have ended, in the order in which they ended. Only the latest schedule for each key
is listed.`,
		Example: `  firn schedule list --due-by 24h
  firn schedule list --prefix order-42/ --by-key
  firn schedule list --state failed`,
		Args: cmdline.Args(),
		RunE: func(cmd *cobra.Command, _ []string) (err error) {
			if q.State, err = firn.ParseScheduleState(state); err != nil {
				return fmt.Errorf("--state: %w", err)
			}
			if q.After.Position > 0 && (q.ByKey || q.State == firn.SchedulePending) {
				return usage("--after requires a list that is ordered by position; use a --state other than pending, and omit --by-key")
			}
			return c.connected(cmd, func(s *session) error { return runScheduleList(s, q, dueBy) })
		},
	}
	f := cmd.Flags()
	f.StringVar(&state, "state", "pending", "state of the schedules to list: pending, fired, cancelled, skipped (a condition did not hold) or failed")
	f.StringVar(&q.Prefix, "prefix", "", "only schedules whose key starts with this prefix")
	f.StringVar(&dueBy, "due-by", "", "only schedules due by this time: now, a duration from now (24h), or a timestamp")
	f.BoolVar(&q.ByKey, "by-key", false, "sort by key")
	f.Uint64Var((*uint64)(&q.After.Position), "after", 0, "only schedules that ended after this position")
	f.Uint64Var(&q.Limit, "limit", 0, "maximum number of schedules to list")
	return cmd
}

func runScheduleList(s *session, q firn.ScheduleQuery, dueBy string) error {
	status, err := s.db.ScheduleStatus(s.ctx)
	if err != nil {
		return err
	}
	if q.DueBy, err = times.ParseDueBy("--due-by", dueBy, status.Now); err != nil {
		return err
	}
	if status.Paused {
		fmt.Fprintln(s.err, "firn: schedules are paused; none fires until firn schedule resume")
	}
	return patience.Each(s.patience, s.db.Schedules(s.ctx, q), func(info *firn.ScheduleInfo) error {
		return s.print.As(output.Schedules).Row(output.ScheduleRow(info, s.print.Format)...)
	})
}

func newScheduleShowCommand(c *console) *cobra.Command {
	return &cobra.Command{
		Use:   "show KEY",
		Short: "Show a schedule's state, events and conditions",
		Long: `Show a schedule's state, events and conditions.

You can give the schedule's id instead of KEY. The same is true of the move, delete and
retry commands.`,
		Args: cmdline.Args("KEY"),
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
				fields := append(output.Schedule(&info), output.JSON("events", events), output.JSON("conditions", conditions))
				return s.print.Object(append(fields, output.Recurrence(&info)...)...)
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
	return s.print.Object(output.Fields(status)...)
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
