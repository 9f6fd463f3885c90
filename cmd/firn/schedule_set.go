package main

import (
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/flags"
	"github.com/firndb/firn/internal/encoding/times"
)

const dueHelp = `the due time as a duration from now (90s, 14d, 2w), a timestamp (2027-03-01T09:00:00Z, "2027-03-01 09:00 Europe/Zurich"), or now`

// scheduleFlags are those of setting and moving.
type scheduleFlags struct {
	due, id    string
	recurrence recurrenceFlags // only for setting
}

func (o *scheduleFlags) add(f *pflag.FlagSet) {
	f.StringVar(&o.due, "due", "", dueHelp)
	f.StringVar(&o.id, "id", "", "id of the change, a UUID; a retry with the same id has no further effect, however late it comes (default: a new id)")
}

func (o *scheduleFlags) operation(action firn.ScheduleAction, key string) (op *firn.ScheduleOp, err error) {
	op = &firn.ScheduleOp{Action: action, Key: key}
	if err := o.recurrence.parse(op); err != nil {
		return nil, err
	}
	if o.due == "" && op.Recurrence.IsZero() {
		return nil, usage("--due is required; specify %s", dueHelp)
	}
	if o.id != "" {
		if op.ID, err = flags.ParseNewID(o.id); err != nil {
			return nil, usage("--id %v", err)
		}
	}
	if o.due != "" {
		if err := times.ParseDue("--due", o.due, op); err != nil {
			return nil, err
		}
	}
	return op, op.Check()
}

func newScheduleSetCommand(c *console) *cobra.Command {
	var o scheduleFlags
	var event appendOptions
	var requirePending bool
	cmd := &cobra.Command{
		Use:        "create KEY (--due WHEN | --every D | --cron EXPR) --stream S --type T [--data JSON]",
		SuggestFor: []string{"set"},
		Short:      "Create a schedule, or replace the schedule with the same key",
		Long: `Create a schedule that appends one event at the due time. With --stdin, the schedule can
hold several events and conditions, in the line format of firn append. It replaces a
pending schedule with the same key, unless that appends to other streams. If the due time
is in the past, the schedule fires immediately.

With --every or --cron, the schedule recurs until it is cancelled, is skipped or fails.
--due is then optional, and says when it starts. A date is read in --time-zone.

Nothing is appended, and the schedule's state becomes "skipped", if:
  - the stream does not meet --expect at the due time,
  - an event matches a condition, even an event that is older than the schedule (use
    --after to ignore older events), or
  - the stream has been deleted since the schedule was created.

See firn docs reference/schedules for the exact rules.`,
		Example: `  firn schedule create order-42/payment --due 14d --stream order-42 --type PaymentOverdue \
      --unless-has OrderPaid
  firn schedule create account-7/statement --cron '0 6 1 * *' --time-zone Europe/Zurich \
      --stream account-7 --type StatementDue
  firn schedule create offer-7/end --due 2027-03-01T09:00:00Z --stdin < events.ndjson`,
		Args: cmdline.Args("KEY"),
		RunE: func(cmd *cobra.Command, words []string) error {
			op, err := o.operation(firn.ScheduleSet, words[0])
			if err != nil {
				return err
			}
			if event.stream == "" && !event.stdin {
				return usage("--stream is required; specify the stream to append to, or use firn schedule move to change only the due time")
			}
			defaults, err := event.line(cmd.Flags())
			if err != nil {
				return err
			}
			op.RequirePending, op.CorrelationID, op.CausationID = requirePending, event.correlation, event.causation
			defaults.Scheduled, defaults.Draft.CausationID = true, ""
			return c.connected(cmd, func(s *session) error { return runScheduleSet(s, op, defaults, event.stdin) })
		},
	}
	f := cmd.Flags()
	o.add(f)
	o.recurrence.add(f)
	f.StringVar(&event.stream, "stream", "", "stream to append the event to")
	event.add(c, f)
	f.BoolVar(&requirePending, "require-pending", false, "replace the pending schedule with this key, even one for other streams; fail if there is none")
	return cmd
}

func runScheduleSet(s *session, op *firn.ScheduleOp, defaults appendLine, stdin bool) (err error) {
	lines := []appendLine{defaults}
	if !stdin {
		s.claimActor(&lines[0].Draft, defaults.actor)
	} else if lines, err = s.readAllLines(defaults); err != nil {
		return err
	}
	if lines, err = withUnless(lines); err != nil {
		return err
	}
	scheduled, err := appendOf(lines)
	if err != nil {
		return err
	}
	return s.sendScheduleLines(appendLine{Line: scheduled.ScheduledBy(op)})
}
