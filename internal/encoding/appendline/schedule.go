package appendline

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonline"
	"github.com/firndb/firn/internal/encoding/tagjson"
	"github.com/firndb/firn/internal/encoding/times"
)

// keyMembers names the member of a line that has the schedule's key, for each action.
var keyMembers = []string{firn.ScheduleSet: "schedule", firn.ScheduleMove: "reschedule", firn.ScheduleCancel: "cancel"}

// actionOf returns what a line does to a schedule; 0 if it is about none.
func actionOf(members []jsonline.Member) firn.ScheduleAction {
	for action := firn.ScheduleSet; action <= firn.ScheduleCancel; action++ {
		if has(members, keyMembers[action]) {
			return action
		}
	}
	return 0
}

// ParseSchedule reads an operation on a schedule, whose key is in the member named key. Of
// defaults it takes the stream, the correlation and the causation.
func ParseSchedule(members []jsonline.Member, action firn.ScheduleAction, key string, defaults Line) (Line, error) {
	op := &firn.ScheduleOp{Action: action, CorrelationID: defaults.Draft.CorrelationID, CausationID: defaults.Draft.CausationID}
	required, optional := []string{key}, []string{"id", "require_pending", "correlation_id", "causation_id"}
	switch action {
	case firn.ScheduleSet:
		required, optional = append(required, "events"), append(optional, "due", "conditions", "every", "cron", "time_zone", "catch_up", "until")
	case firn.ScheduleMove:
		required = append(required, "due")
	}
	known := slices.Concat(required, optional)
	var scheduled Append
	for i := range members {
		var err error
		switch m := &members[i]; {
		case !slices.Contains(known, m.Name):
			err = fmt.Errorf("unknown key %.64q; valid keys are %s", m.Name, strings.Join(known, ", "))
		case m.IsNull() && slices.Contains(optional, m.Name):
		case m.Name == "events" || m.Name == "conditions":
			err = scheduled.addScheduledList(m, defaults.Write.Stream)
		default:
			err = parseScheduleMember(m, op)
		}
		if err != nil {
			return Line{Check: true}, err
		}
	}
	hasTime := op.In != nil || !op.Due.IsZero() || !op.Recurrence.IsZero()
	if action == firn.ScheduleSet && !hasTime {
		return Line{Check: true}, errors.New(`"due", "every" or "cron" is required`)
	}
	hasCatchUp := slices.ContainsFunc(members, func(m jsonline.Member) bool { return m.Name == "catch_up" && !m.IsNull() })
	if hasCatchUp && op.Recurrence.IsZero() {
		return Line{Check: true}, errors.New(`"catch_up" is for a recurring schedule; add "every" or "cron"`)
	}
	for _, name := range required {
		if !has(members, name) {
			return Line{Check: true}, fmt.Errorf("%q is required", name)
		}
	}
	return scheduled.ScheduledBy(op), op.Check()
}

// ScheduledBy makes the append the writes of op, and returns op as a line.
func (a *Append) ScheduledBy(op *firn.ScheduleOp) Line {
	op.Writes = a.InOrder()
	return Line{Write: firn.Write{Schedule: op}, Check: true}
}

func parseScheduleMember(m *jsonline.Member, op *firn.ScheduleOp) error {
	if m.Name == "require_pending" {
		if op.RequirePending = string(m.Value) == "true"; !op.RequirePending && string(m.Value) != "false" {
			return fmt.Errorf("require_pending is %.40s; it must be true or false", m.Value)
		}
		return nil
	}
	text, err := m.String()
	if err != nil {
		return err
	}
	return ParseScheduleField(m.Name, text, op)
}

// ParseScheduleField reads a field whose value is text into an operation.
func ParseScheduleField(name, text string, op *firn.ScheduleOp) (err error) {
	switch name {
	case "due":
		err = times.ParseDue("due", text, op)
	case "every":
		op.Recurrence.Every, err = times.ParseEvery(name, text)
	case "cron":
		if op.Recurrence.Cron = text; text == "" {
			err = errors.New(`cron is empty; use an expression such as "0 9 1 * *", or omit it`)
		}
	case "time_zone":
		op.Recurrence.TimeZone = text
	case "catch_up":
		op.Recurrence.CatchUp, err = times.ParseCatchUp(name, text)
	case "until":
		err = times.ParseUntil(name, text, op)
	case "id":
		op.ID, err = ParseID(text)
	case "correlation_id":
		op.CorrelationID = text
	case "causation_id":
		op.CausationID = text
	default:
		op.Key = text
	}
	return err
}

func (a *Append) addScheduledList(m *jsonline.Member, stream string) error {
	texts, err := jsonline.Elements(m.Value, firn.AppendEventsMax)
	if _, ok := errors.AsType[jsonline.TooMany](err); ok {
		return firn.Errorf(firn.ErrTooLarge, "%s is %v; split the schedule", m.Name, err)
	} else if err != nil {
		return fmt.Errorf("%s is %.40s; it must be a list", m.Name, m.Value)
	}
	for i, text := range texts {
		l, err := Parse(text, Line{Write: firn.Write{Stream: stream}, Check: m.Name == "conditions", Scheduled: true})
		if err == nil && m.Name == "conditions" {
			err = l.CheckCondition()
		}
		if err == nil {
			err = a.Add(&l)
		}
		if err != nil { // not wrapped: what callers add to ErrNoType and ErrMark is about whole lines
			return tagjson.Refusal(fmt.Sprintf("%s[%d]", m.Name, i), err)
		}
	}
	return nil
}

// CheckCondition returns an error unless the line belongs in a list of conditions.
func (l *Line) CheckCondition() error {
	if l.Write.Condition == nil && (!l.ExpectGiven || l.Draft.Type != "" || l.Draft.Data != nil) {
		return errors.New(`a condition requires either "stream" with "expect" or "unless_has", or "failIfEventsMatch"; events belong in "events"`)
	}
	return nil
}
