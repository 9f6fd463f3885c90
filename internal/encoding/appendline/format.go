package appendline

import (
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/internal/encoding/jsonline"
	"github.com/firndb/firn/internal/encoding/tagjson"
	"github.com/firndb/firn/internal/encoding/times"
)

// Format is the inverse of [Parse].
func Format(l *Line) []byte {
	switch {
	case l.Write.Condition != nil:
		return tagjson.Condition(l.Write.Condition)
	case l.Write.Schedule != nil:
		return formatSchedule(l.Write.Schedule)
	}
	var o jsonline.Object
	o.String("stream", l.Write.Stream)
	if l.ExpectGiven {
		o.JSON("expect", jsonapi.ExpectationJSON(l.Write.Expect))
	}
	if len(l.UnlessHas) > 0 {
		o.Strings(tagjson.UnlessHasKey, l.UnlessHas)
	}
	if l.Check {
		o.Bool("check", true)
	} else {
		formatDraft(&o, &l.Draft)
	}
	return o.Bytes()
}

// FormatScheduled returns the events and the conditions of a schedule as two lists of lines,
// from which it can be set again.
// An event without data has "data":null, as it will when it is read.
func FormatScheduled(writes []firn.Write) (events, conditions []byte) {
	return formatScheduled(writes, []byte("null"))
}

// formatScheduled writes noData as the data of events that have none.
func formatScheduled(writes []firn.Write, noData []byte) (events, conditions []byte) {
	var drafts, checks [][]byte
	for _, w := range writes {
		if len(w.Drafts) == 0 || w.Expect != firn.Any {
			checks = append(checks, Format(&Line{Write: w, ExpectGiven: true, Check: true}))
		}
		for _, d := range w.Drafts {
			d.ID, d.CausationID = firn.ID{}, "" // they come from the setting
			if len(d.Data) == 0 {
				d.Data = noData
			}
			if d.ContentType == firn.JSON && (len(d.Data) == 0 || jsonline.Valid(d.Data)) {
				d.ContentType = ""
			}
			drafts = append(drafts, Format(&Line{Write: w, Draft: d}))
		}
	}
	return jsonline.List(drafts), jsonline.List(checks)
}

func formatSchedule(op *firn.ScheduleOp) []byte {
	var o jsonline.Object
	o.String(keyMembers[op.Action], op.Key)
	if op.In != nil || !op.Due.IsZero() {
		o.String("due", times.FormatDue(op))
	}
	formatRecurrence(&o, op)
	if op.Action == firn.ScheduleSet {
		events, conditions := formatScheduled(op.Writes, nil)
		o.JSON("events", events)
		o.JSON("conditions", conditions)
	}
	o.Bool("require_pending", op.RequirePending)
	formatIDs(&o, op.ID, op.CorrelationID, op.CausationID)
	return o.Bytes()
}

func formatRecurrence(o *jsonline.Object, op *firn.ScheduleOp) {
	r := op.Recurrence
	switch {
	case r.IsZero():
		return
	case r.Cron == "":
		o.String("every", times.FormatEvery(r.Every))
	default:
		o.String("cron", r.Cron)
		o.String("time_zone", r.TimeZone)
	}
	if r.CatchUp != firn.CatchUpDefault {
		o.String("catch_up", r.CatchUp.String())
	}
	if !r.Until.IsZero() {
		o.String("until", times.FormatUntil(op))
	}
}

func formatDraft(o *jsonline.Object, d *firn.Draft) {
	o.String("type", d.Type)
	formatPayload(o, "data", d.Data)
	if d.ContentType != "" {
		o.String("content_type", d.ContentType)
	}
	if !d.Occurred.IsZero() {
		o.String("occurred", d.Occurred.Format(time.RFC3339Nano))
	}
	formatPayload(o, "metadata", d.Metadata)
	if len(d.Tags) > 0 {
		o.Strings("tags", d.Tags)
	}
	if d.Schema != 0 {
		o.Uint("schema", uint64(d.Schema))
	}
	formatIDs(o, d.ID, d.CorrelationID, d.CausationID)
}

func formatPayload(o *jsonline.Object, name string, value []byte) {
	if len(value) > 0 && !o.TryJSON(name, value) {
		o.Base64(name+"_base64", value)
	}
}

func formatIDs(o *jsonline.Object, id firn.ID, correlation, causation string) {
	if !id.IsZero() {
		o.UUID("id", id)
	}
	if correlation != "" {
		o.String("correlation_id", correlation)
	}
	if causation != "" {
		o.String("causation_id", causation)
	}
}
