package main

import (
	"github.com/spf13/pflag"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/times"
)

// recurrenceFlags make a schedule recur.
type recurrenceFlags struct{ every, cron, timeZone, catchUp, until string }

func (o *recurrenceFlags) add(f *pflag.FlagSet) {
	f.StringVar(&o.every, "every", "", "fire after each interval, such as 90s, 1h or 14d")
	f.StringVar(&o.cron, "cron", "", "fire at the times of a cron expression, such as '0 6 1 * *', @monthly, or '0 6 30L * *' for the 30th or else the last day")
	f.StringVar(&o.timeZone, "time-zone", "", "time zone of --cron, such as Europe/Zurich or UTC")
	f.StringVar(&o.catchUp, "catch-up", "", "after a pause or an outage, fire for all missed occurrences, or once: all (default if at most daily) or once")
	f.StringVar(&o.until, "until", "", "timestamp after which a recurring schedule ends, or its last day in --time-zone")
}

func (o *recurrenceFlags) parse(op *firn.ScheduleOp) (err error) {
	r := &op.Recurrence
	switch {
	case o.cron != "" && o.timeZone == "":
		return usage("--cron requires --time-zone; use a name such as Europe/Zurich or UTC")
	case o.cron == "" && o.every == "" && *o != recurrenceFlags{}:
		return usage("--time-zone, --catch-up and --until are for a recurring schedule; add --every or --cron")
	}
	r.Cron, r.TimeZone = o.cron, o.timeZone
	if o.every != "" {
		if r.Every, err = times.ParseEvery("--every", o.every); err != nil {
			return err
		}
	}
	if o.catchUp != "" {
		if r.CatchUp, err = times.ParseCatchUp("--catch-up", o.catchUp); err != nil {
			return err
		}
	}
	if o.until != "" {
		err = times.ParseUntil("--until", o.until, op)
	}
	return err
}
