package firn

import (
	"unicode"
	"unicode/utf8"
)

// draftOverhead is about what a stored record adds to a draft's own bytes. The
// exact size depends on the record format, which a store in memory does not
// have.
const draftOverhead = 32

// checkWrites returns an error if an append is invalid in itself.
func checkWrites(writes []Write) error {
	if len(writes) == 0 {
		return Errorf(ErrInvalid, "an append without writes; give it at least one draft or condition")
	}
	expects, idsOf := map[string]Expectation{}, map[string]map[ID]bool{}
	for _, w := range writes {
		if err := w.Check(); err != nil {
			return err
		}
		if w.Condition != nil || w.Schedule != nil {
			continue
		}
		check := CheckWritable
		if len(w.Drafts) == 0 {
			check = CheckStreamName
		}
		if err := check(w.Stream); err != nil {
			return err
		}
		if before, again := expects[w.Stream]; !again {
			idsOf[w.Stream] = map[ID]bool{}
		} else if before != Any || w.Expect != Any {
			return Errorf(ErrInvalid, "the stream %.64q stands in several writes of one append, and one of them expects something of it; put its drafts into one", w.Stream)
		}
		expects[w.Stream] = w.Expect
		ids := idsOf[w.Stream]
		for _, d := range w.Drafts {
			if ids[d.ID] {
				return Errorf(ErrInvalid, "two drafts for stream %.64q have the id %s; an id names one event", w.Stream, d.ID)
			}
			ids[d.ID] = true
			if err := checkDraft(d); err != nil {
				return err
			}
		}
	}
	if err := checkScheduleOps(scheduleOps(writes)); err != nil {
		return err
	}
	events, bytes := sizeOf(writes)
	if events > AppendEventsMax {
		return Errorf(ErrTooLarge, "an append of %d events; at most %d are allowed, send several appends", events, AppendEventsMax)
	}
	if bytes > AppendBytesMax {
		return Errorf(ErrTooLarge, "an append of %d bytes; at most %d are allowed, send several appends", bytes, AppendBytesMax)
	}
	return CheckConditions(conditionsOf(writes)...)
}

// sizeOf measures the drafts of an append, including the scheduled ones.
func sizeOf(writes []Write) (events, bytes int) {
	for _, w := range writes {
		if w.Schedule != nil {
			n, size := sizeOf(w.Schedule.Writes)
			events, bytes = events+n, bytes+size
		}
		for _, d := range w.Drafts {
			events++
			bytes += draftOverhead + len(d.Type) + len(d.ContentType) + len(d.Data) + len(d.Metadata) +
				len(d.CorrelationID) + len(d.CausationID)
			for _, tag := range d.Tags {
				bytes += 1 + len(tag)
			}
		}
	}
	return events, bytes
}

func checkDraft(d Draft) error {
	switch {
	case d.Type == "":
		return Errorf(ErrInvalid, "an event needs a type, of 1 to %d bytes", TypeBytesMax)
	case d.Type[0] == '$' && d.Type != TypeLink && d.Type != TypeStreamLink:
		return Errorf(ErrInvalid, "the type %.64q begins with '$'; such types are the system's", d.Type)
	}
	for _, text := range []struct {
		name, value string
		bytesMax    int
	}{
		{"type", d.Type, TypeBytesMax},
		{"content type", d.ContentType, ContentTypeMax},
		{"correlation id", d.CorrelationID, TraceBytesMax},
		{"causation id", d.CausationID, TraceBytesMax},
	} {
		if err := checkText(text.name, text.value, text.bytesMax); err != nil {
			return err
		}
	}
	if n := len(d.Data) + len(d.Metadata); n > EventBytesMax {
		return Errorf(ErrTooLarge, "an event of type %.64q has %d bytes of data and metadata; at most %d are allowed", d.Type, n, EventBytesMax)
	}
	return CheckTags(d.Tags)
}

func checkText(name, value string, bytesMax int) error {
	if len(value) > bytesMax {
		return Errorf(ErrTooLarge, "the %s has %d bytes; at most %d are allowed", name, len(value), bytesMax)
	}
	if !utf8.ValidString(value) {
		return Errorf(ErrInvalid, "the %s %.64q is not UTF-8", name, value)
	}
	for i, r := range value {
		if r <= unicode.MaxASCII && unicode.IsControl(r) {
			return Errorf(ErrInvalid, "the %s %.64q has a control character at byte %d", name, value, i)
		}
	}
	return nil
}
