package service

import (
	"context"
	"fmt"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
)

// schedulePlanFormat has a schedule's id and position, and whether a change may make it fire at once.
const schedulePlanFormat = "%36s.%d.%t"

// SchedulePlan returns the text by which a change refers to what its caller has seen.
func SchedulePlan(s *firn.ScheduleInfo, mayFireAtOnce bool) string {
	return fmt.Sprintf(schedulePlanFormat, s.ID, s.Position, mayFireAtOnce)
}

// NextFirings is [engine.NextFirings].
func NextFirings(s *firn.ScheduleInfo, now time.Time) []time.Time { return engine.NextFirings(s, now) }

// ForeseeSchedule returns what an operation would do now. The error is ErrConflict if that differs from
// a plan, unless the plan is "". The forecast is zero if the operation was made before.
func ForeseeSchedule(ctx context.Context, g Guard, w firn.Write, plan string) (none engine.ScheduleForecast, _ error) {
	writes, err := command.EncodeWrites(ctx, []firn.Write{w})
	if err != nil {
		return none, err
	}
	op, setting, mayFireAtOnce := writes[0].Schedule, "", true
	_, malformed := fmt.Sscanf(plan, schedulePlanFormat, &setting, &op.Seen, &mayFireAtOnce)
	id, err := firn.ParseID(setting)
	if plan != "" && (malformed != nil || err != nil || op.Seen == 0) {
		return none, firn.Errorf(firn.ErrInvalid, "%.80q is not a valid plan; send the one from GET /v1/schedule unchanged", plan)
	}
	r, err := g.s.consistent(ctx, firn.Consistency{})
	if err != nil {
		return none, err
	}
	who, err := g.requireAppend(ctx, writes)
	if err != nil {
		return none, err
	}
	if err := g.s.findSchedules(who.Name, writes); err != nil {
		return none, err
	}
	if _, repeated, err := r.Engine.ScheduleReceipt(op.ID); repeated || err != nil {
		return none, err
	}
	now, _ := r.Log.AgreedTime()
	f, err := r.Engine.ForeseeSchedule(*op, id, now)
	if err == nil && f.AtOnce && !mayFireAtOnce {
		return none, firn.Errorf(firn.ErrConflict, "nothing was done: %s has passed since you saw it, so the schedule %.128q would fire at once; review it again", f.Due.Format(time.RFC3339), f.Key)
	}
	return f, err
}

// AppendAsPlanned is like [Guard.AppendDrafts] for one operation on a schedule, which must fit a plan.
// Apply repeats the check for what has happened since, if the cluster's version allows that.
func AppendAsPlanned(g Guard, plan string) AppendFunc {
	if plan == "" {
		return g.AppendDrafts
	}
	return func(ctx context.Context, writes ...firn.Write) (none firn.Appended, _ error) {
		f, err := ForeseeSchedule(ctx, g, writes[0], plan)
		if err != nil {
			return none, err
		}
		encoded, err := command.EncodeWrites(ctx, writes)
		if err != nil {
			return none, err
		}
		if r, err := g.s.current(); err != nil {
			return none, err
		} else if r.Engine.ClusterVersion() >= command.VersionSeenSchedules {
			encoded[0].Schedule.Seen = f.Position
		}
		return g.Append(ctx, encoded)
	}
}
