package firn

import "time"

// Recurrence says when a schedule fires again. The zero value is a schedule that fires once.
type Recurrence struct {
	// Either an interval of elapsed time, or a cron expression with a time zone.
	Every    time.Duration // at least a second, in whole microseconds
	Cron     string        // five fields, such as "0 9 1 * *"
	TimeZone string        // such as Europe/Zurich or UTC

	CatchUp CatchUp
	Until   time.Time // no occurrence is later; zero: no end
}

// CatchUp says what a schedule does when several occurrences are due, as after an outage.
type CatchUp uint8

// The values of [CatchUp].
const (
	// CatchUpDefault is CatchUpAll for a schedule that fires at most daily, and CatchUpOnce for others.
	// A schedule that is set again keeps its policy, unless its new times cross that line.
	CatchUpDefault CatchUp = iota
	CatchUpAll             // one firing for each, in order
	CatchUpOnce            // one firing for all of them; see [Occurrence].Missed
)

// String returns "" for [CatchUpDefault], which no stored schedule has.
func (c CatchUp) String() string {
	switch c {
	case CatchUpAll:
		return "all"
	case CatchUpOnce:
		return "once"
	}
	return ""
}

// Calendar has the times of a cron expression. Package cron implements it.
type Calendar interface {
	// Next returns the first occurrence after a time; zero if there is none.
	Next(after time.Time) time.Time

	// Count counts the occurrences in (after, through]. last is the latest of them, or else after.
	Count(after, through time.Time) (n uint64, last time.Time)
}

const cronBytesMax = 256

// ScheduleEvery is like [ScheduleIn], but appends the writes after each interval. The schedule
// stays pending until it is cancelled, is skipped or fails. Each event has an id of its own, and
// its [Occurrence] in its metadata.
//
// If the key has a pending or failed schedule with the same interval, the new one keeps its due
// time, so an application can set it each time that it starts. For a start, an end or
// a [CatchUp], change the fields of the result's Schedule.
func ScheduleEvery(key string, interval time.Duration, writes ...Write) Write {
	return Write{Schedule: &ScheduleOp{Action: ScheduleSet, Key: key, Recurrence: Recurrence{Every: interval}, Writes: writes}}
}

// ScheduleCron is like [ScheduleEvery], for a cron expression in a time zone. The day 30L is the
// 30th, or else the last day of the month.
//
//	firn.ScheduleCron("account-7/statement", "0 6 1 * *", "Europe/Zurich",
//		firn.To("account-7", firn.Any, statementDue), firn.UnlessHas("account-7", "Closed"))
func ScheduleCron(key, expression, timeZone string, writes ...Write) Write {
	return Write{Schedule: &ScheduleOp{Action: ScheduleSet, Key: key, Recurrence: Recurrence{Cron: expression, TimeZone: timeZone}, Writes: writes}}
}

// IsZero reports whether the schedule fires only once.
func (r Recurrence) IsZero() bool {
	return r.sameTimes(Recurrence{}) && r.CatchUp == CatchUpDefault && r.Until.IsZero()
}

// Equal reports whether two recurrences are the same, to the microsecond.
func (r Recurrence) Equal(other Recurrence) bool {
	return r.sameTimes(other) && r.CatchUp == other.CatchUp && r.Until.UnixMicro() == other.Until.UnixMicro()
}

func (r Recurrence) sameTimes(other Recurrence) bool {
	return r.Every == other.Every && r.Cron == other.Cron && r.TimeZone == other.TimeZone
}

// end returns the latest time at which an occurrence can be.
func (r Recurrence) end() time.Time {
	if r.Until.IsZero() {
		return time.Date(9999, 12, 31, 23, 59, 59, 0, time.UTC)
	}
	return r.Until.UTC()
}

// checkRecurrence does not parse the expression or the zone, which only the leader does.
func (op *ScheduleOp) checkRecurrence() error {
	switch r := op.Recurrence; {
	case r.IsZero():
		return nil
	case op.Action != ScheduleSet:
		return Errorf(ErrInvalid, "the recurrence of the schedule %.128q cannot be changed by a move or cancellation; set the schedule again instead", op.Key)
	case r.Every == 0 && r.Cron == "":
		return Errorf(ErrInvalid, "the schedule %.128q has a time zone, an end or a catch-up policy, but does not recur; add every or cron", op.Key)
	case r.Every != 0 && r.Cron != "":
		return Errorf(ErrInvalid, "the schedule %.128q has both an interval and a cron expression; use only one of them", op.Key)
	case r.Cron != "" && r.TimeZone == "":
		return Errorf(ErrInvalid, "the cron expression %.128q requires a time zone, such as Europe/Zurich or UTC", r.Cron)
	case r.Cron == "" && r.TimeZone != "":
		return Errorf(ErrInvalid, "an interval cannot have a time zone; for a time of day in %.64q, use a cron expression", r.TimeZone)
	case r.Cron == "" && r.Every < time.Second, r.Every%time.Microsecond != 0:
		return Errorf(ErrInvalid, "the schedule %.128q has the interval %s; it must be at least 1s, in whole microseconds", op.Key, r.Every)
	case max(len(r.Cron), len(r.TimeZone)) > cronBytesMax:
		return Errorf(ErrTooLarge, "the cron expression or the time zone of the schedule %.128q has more than %d bytes; shorten it", op.Key, cronBytesMax)
	case r.CatchUp > CatchUpOnce:
		return Errorf(ErrInvalid, "the schedule %.128q has the unknown catch-up policy %d; use once or all", op.Key, r.CatchUp)
	case r.end().Year() < 1970 || r.end().Year() > 9999:
		return Errorf(ErrInvalid, "the schedule %.128q ends in the year %d; use a year from 1970 to 9999", op.Key, r.end().Year())
	}
	return nil
}

func (op *ScheduleOp) hasDue() bool { return op.In != nil || !op.Due.IsZero() }

// Advance returns what a schedule that is due stands for if it fires now, and when it is due next;
// zero if it ends. cron is nil for an interval.
func (r Recurrence) Advance(cron Calendar, due, now time.Time) (o Occurrence, next time.Time) {
	calendar := r.calendar(cron)
	if now.After(r.end()) {
		now = r.end()
	}
	o = Occurrence{Due: due, FirstDue: due}
	if r.CatchUp == CatchUpOnce {
		o.Missed, o.Due = calendar.Count(due, now)
	}
	if next = calendar.Next(o.Due); next.After(r.end()) {
		return o, time.Time{}
	}
	return o, next
}

func (r Recurrence) calendar(cron Calendar) Calendar {
	if cron == nil {
		return interval(r.Every)
	}
	return cron
}

// interval is a [Calendar] that counts from the time that it is given.
type interval time.Duration

func (i interval) Next(after time.Time) time.Time { return after.Add(time.Duration(i)) }

func (i interval) Count(after, through time.Time) (uint64, time.Time) {
	step := time.Duration(i).Microseconds()
	n := max(0, through.UnixMicro()-after.UnixMicro()) / step
	return uint64(n), time.UnixMicro(after.UnixMicro() + n*step).UTC()
}
