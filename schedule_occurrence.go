package firn

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"time"
)

// Occurrence says what one firing of a recurring schedule stands for. Each of its events has it in
// the field "$occurrence" of its metadata.
type Occurrence struct {
	Due      time.Time `json:"due"`       // the latest occurrence whose time had come
	Missed   uint64    `json:"missed"`    // earlier ones that get no firing of their own
	FirstDue time.Time `json:"first_due"` // the earliest of those, or else Due
}

const (
	occurrenceField    = "$occurrence"
	occurrenceBytesMax = 128 // that it adds to an event
)

// OccurrenceOf returns the occurrence of an event that a recurring schedule has appended.
func OccurrenceOf(e Event) (o Occurrence, ok bool) {
	var fields map[string]json.RawMessage
	if json.Unmarshal(e.Metadata, &fields) != nil || json.Unmarshal(fields[occurrenceField], &o) != nil {
		return Occurrence{}, false
	}
	return o, !o.Due.IsZero()
}

// EventID returns the id of event n, from 0, that the schedule with an id appends for the occurrence.
func (o Occurrence) EventID(schedule ID, n int) ID {
	return DeriveID(NameID(schedule, strconv.FormatInt(o.Due.UnixMicro(), 10)), n)
}

// AddTo returns metadata, which is empty or a JSON object, with the occurrence as its last field.
// The hash chain covers the result, so its bytes must never change.
func (o Occurrence) AddTo(metadata []byte) []byte {
	open := []byte("{")
	if fields, isObject := bytes.CutSuffix(bytes.TrimSpace(metadata), []byte("}")); isObject && len(bytes.TrimSpace(fields)) > 1 {
		open = append(bytes.Clone(fields), ',')
	}
	return fmt.Appendf(open, `"%s":{"due":"%s","missed":%d,"first_due":"%s"}}`,
		occurrenceField, o.Due.UTC().Format(time.RFC3339Nano), o.Missed, o.FirstDue.UTC().Format(time.RFC3339Nano))
}

// CheckRecurringWrites returns an error if a schedule cannot append these writes again and again.
func CheckRecurringWrites(key string, writes []Write) error {
	appendsTo, conditions := map[string]bool{}, conditionsOf(writes)
	for _, w := range writes {
		for i := range w.Drafts {
			if err := checkRoomForOccurrence(key, &w.Drafts[i]); err != nil {
				return err
			}
			e := Event{Stream: w.Stream, Type: w.Drafts[i].Type, Tags: w.Drafts[i].Tags}
			if slices.ContainsFunc(conditions, func(c *Condition) bool { return c.Covers(e.Stream) && c.FailIfEventsMatch.Matches(&e) }) {
				return Errorf(ErrInvalid, "the %.64q event of the recurring schedule %.128q matches its own condition, so it would fire only once; narrow the condition", e.Type, key)
			}
			appendsTo[w.Stream] = true
		}
	}
	holdsOnce := func(w Write) bool { return appendsTo[w.Stream] && w.Expect != Any && w.Expect != Exists }
	if i := slices.IndexFunc(writes, holdsOnce); i >= 0 {
		return Errorf(ErrInvalid, "the recurring schedule %.128q expects a revision of the stream %q, which its first firing changes; use a condition instead", key, writes[i].Stream)
	}
	return nil
}

func checkRoomForOccurrence(key string, d *Draft) error {
	var fields map[string]json.RawMessage
	switch size := len(d.Data) + len(d.Metadata); {
	case len(d.Metadata) > 0 && json.Unmarshal(d.Metadata, &fields) != nil, fields[occurrenceField] != nil:
		return Errorf(ErrInvalid, "the recurring schedule %.128q adds the field %s to the metadata of its %.64q event; give a JSON object without that field, or no metadata", key, occurrenceField, d.Type)
	case size > EventBytesMax-occurrenceBytesMax:
		return Errorf(ErrTooLarge, "an event of the recurring schedule %.128q has %d bytes of data and metadata; at most %d are allowed", key, size, EventBytesMax-occurrenceBytesMax)
	}
	return nil
}
