package main

import (
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/internal/deploy"
)

func newScheduleMoveCommand(c *console) *cobra.Command {
	var o scheduleFlags
	cmd := &cobra.Command{
		Use:   "move KEY --due WHEN",
		Short: "Change the due time of a pending schedule",
		Long: `Change the due time of a pending schedule. The command fails with a conflict if no
schedule with this key is pending. A recurring schedule continues from the new time.`,
		Args: cmdline.Args("KEY"),
		RunE: func(cmd *cobra.Command, words []string) error {
			op, err := o.operation(firn.ScheduleMove, words[0])
			if err != nil {
				return err
			}
			op.RequirePending = true
			return c.connected(cmd, func(s *session) error { return s.changeSchedules(op) })
		},
	}
	o.add(cmd.Flags())
	return cmd
}

func newScheduleCancelCommand(c *console) *cobra.Command {
	var prefix string
	var requirePending bool
	var preview previewFlags
	cmd := &cobra.Command{
		Use:        "delete KEY… | --prefix P",
		SuggestFor: []string{"cancel", "remove"},
		Short:      "Cancel schedules so that they do not fire",
		Long: `Cancel schedules so that they do not fire. You can also cancel a failed schedule, to
abandon it. The output gives the resulting state for each key:

  cancelled       the schedule is cancelled
  fired, skipped  the schedule had already ended, at the position shown
  none            there is no such schedule

None of these states is an error, and it is safe to repeat the command. All keys given
as arguments are cancelled atomically. Cancelling by --prefix is not atomic.`,
		Example: `  firn schedule delete order-42/payment order-42/reminder
  firn schedule delete --prefix order-42/`,
		RunE: func(cmd *cobra.Command, keys []string) error {
			switch {
			case prefix == "" && len(keys) == 0:
				return usage("KEY is required; usage: %s", cmd.UseLine())
			case prefix != "" && (len(keys) > 0 || requirePending):
				return usage("--prefix cannot be combined with keys or --require-pending")
			case prefix != "":
				return c.connected(cmd, func(s *session) error { return runCancelPrefix(s, prefix, &preview) })
			}
			var ops []*firn.ScheduleOp
			seen := map[string]bool{}
			for _, key := range keys {
				if !seen[key] {
					seen[key], ops = true, append(ops, &firn.ScheduleOp{Action: firn.ScheduleCancel, Key: key, RequirePending: requirePending})
				}
			}
			return c.connected(cmd, func(s *session) error { return runCancelKeys(s, ops, &preview) })
		},
	}
	f := cmd.Flags()
	f.StringVar(&prefix, "prefix", "", "cancel all pending and failed schedules whose key starts with this prefix")
	f.BoolVar(&requirePending, "require-pending", false, "fail without cancelling anything unless all of the schedules are pending")
	preview.add(f)
	return cmd
}

func runCancelKeys(s *session, ops []*firn.ScheduleOp, preview *previewFlags) error {
	if !preview.dryRun && !preview.wantsQuestion(s.console) {
		return s.changeSchedules(ops...) // its result is the effect, key by key
	}
	return s.change(preview, previewedChange{
		preview: func(v *deploy.Previewer) *deploy.Preview { return v.CancelSchedules(s.ctx, ops) },
		commit:  func(*deploy.Preview) error { return s.changeSchedules(ops...) },
	})
}

func runCancelPrefix(s *session, prefix string, preview *previewFlags) error {
	return s.change(preview, previewedChange{
		question: fmt.Sprintf("Cancel all pending and failed schedules whose keys begin with %q?", prefix),
		fields:   []output.Field{output.Text("prefix", prefix)},
		preview:  func(v *deploy.Previewer) *deploy.Preview { return v.CancelPrefix(s.ctx, prefix) },
		commit: func(*deploy.Preview) error {
			s.patience.Rest() // there may be millions; the client notices if the cluster is lost
			n, err := s.db.CancelSchedules(s.ctx, prefix)
			if err != nil {
				return err
			}
			return s.print.Object(output.Text("prefix", prefix), output.Number("cancelled", n))
		},
	})
}

// changeSchedules makes the operations in one append, and prints their results.
func (s *session) changeSchedules(ops ...*firn.ScheduleOp) error {
	lines := make([]appendLine, len(ops))
	for i, op := range ops {
		lines[i].Write.Schedule, lines[i].Check = op, true
	}
	return s.sendScheduleLines(lines...)
}

func (s *session) sendScheduleLines(lines ...appendLine) error {
	done, err := s.sendLines(lines)
	if err != nil {
		return err
	}
	show := s.print.Row
	if len(lines) == 1 {
		show = s.print.Object
	}
	for i := range done.Schedules {
		if err := show(output.ScheduleResult(&done.Schedules[i])...); err != nil {
			return err
		}
	}
	return nil
}

// justDue is how old a due time can be if it was given as "now".
const justDue = 10 * time.Second

// noteSchedules says on standard error which results the caller might not expect.
func (s *session) noteSchedules(results []firn.ScheduleResult) {
	for _, r := range results {
		if r.Warning != "" {
			s.warn(fmt.Sprintf("the schedule %q is set, but %s", r.Key, r.Warning))
		}
		switch {
		case r.Doomed != "":
			fmt.Fprintf(s.err, "firn: %q will be skipped: %s\n", r.Key, r.Doomed)
		case r.Overdue && s.storeNow().Sub(r.Due) > justDue:
			fmt.Fprintf(s.err, "firn: %q: its due time is in the past; it fires at once, unless schedules are paused\n", r.Key)
		case r.State == firn.ScheduleNone:
			fmt.Fprintf(s.err, "firn: %q: no such schedule\n", r.Key)
		case r.State != firn.SchedulePending && r.State != firn.ScheduleCancelled:
			fmt.Fprintf(s.err, "firn: %q: already %s, at position %d\n", r.Key, r.State, r.Position)
		}
	}
	if slices.ContainsFunc(results, func(r firn.ScheduleResult) bool { return r.State == firn.SchedulePending }) {
		s.notePaused()
	}
}

// notePaused says once that schedules are paused. The change is made, so a failure to find
// out is no error.
func (s *session) notePaused() {
	if s.askedPaused {
		return
	}
	s.askedPaused = true
	if status, err := s.db.ScheduleStatus(s.ctx); err == nil && status.Paused {
		fmt.Fprintln(s.err, "firn: schedules are paused: none fires until firn schedule resume")
	}
}
