package jsonapi

import (
	"bytes"
	jsonv1 "encoding/json"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"math"
	"strings"
	"time"

	"github.com/firndb/firn"
)

// options add to encoding/json what the tags of the root's types cannot say. They are not methods
// of those types, because that would change the JSON that is stored, and that users have written.
var options = json.JoinOptions(
	jsonv1.DefaultOptionsV1(),
	json.FormatNilSliceAsNull(false),
	json.WithMarshalers(json.JoinMarshalers(
		json.MarshalToFunc(func(e *jsontext.Encoder, d *time.Duration) error {
			return json.MarshalEncode(e, DurationIn(e.StackPointer().LastToken(), *d))
		}),
		json.MarshalToFunc(func(e *jsontext.Encoder, text *[]byte) error { return e.WriteToken(jsontext.String(string(*text))) }),
		json.MarshalToFunc(func(e *jsontext.Encoder, s *firn.ScheduleState) error {
			return e.WriteToken(jsontext.String(s.String()))
		}),
		json.MarshalFunc(func(rows *[][]any) ([]byte, error) { return appendList(nil, *rows, appendRow), nil }),
	)),
	json.WithUnmarshalers(json.JoinUnmarshalers(
		json.UnmarshalFromFunc(unmarshalDuration),
		fromText(func(text string) ([]byte, error) { return []byte(text), nil }),
		fromText(func(name string) (firn.ScheduleState, error) {
			if name == firn.ScheduleNone.String() {
				return firn.ScheduleNone, nil
			}
			return firn.ParseScheduleState(name)
		}),
	)),
)

var unescaped = json.JoinOptions(options, jsontext.EscapeForHTML(false))

// Marshal is like that of encoding/json, but a nil list is [], a []byte is text, a schedule's state is
// its name, the values of rows are as in [AppendSQLValue], and durations are as in [DurationIn].
func Marshal(v any) ([]byte, error) { return json.Marshal(v, options) }

// WriteLine is [Marshal] with a newline, and without escapes for HTML.
func WriteLine(out *bytes.Buffer, v any) error {
	start := out.Len()
	if err := json.MarshalWrite(out, v, unescaped); err != nil {
		out.Truncate(start)
		return err
	}
	return out.WriteByte('\n')
}

// Unmarshal reads what [Marshal] has written.
func Unmarshal(text []byte, into any) error { return json.Unmarshal(text, into, options) }

// DurationIn returns a duration in the unit with which the name of its member ends: a number for
// _seconds and _ms, and otherwise a [Duration].
func DurationIn(member string, d time.Duration) any {
	switch {
	case strings.HasSuffix(member, "_seconds"):
		return d.Seconds()
	case strings.HasSuffix(member, "_ms"):
		return Milliseconds(d)
	}
	return Duration(d)
}

func unmarshalDuration(d *jsontext.Decoder, into *time.Duration) error {
	if d.PeekKind() != '0' {
		return json.UnmarshalDecode(d, (*Duration)(into))
	}
	count, unit := 0.0, time.Second
	if strings.HasSuffix(d.StackPointer().LastToken(), "_ms") {
		unit = time.Millisecond
	}
	err := json.UnmarshalDecode(d, &count)
	*into = time.Duration(math.Round(count * float64(unit)))
	return err
}

func fromText[T any](parse func(string) (T, error)) *json.Unmarshalers {
	return json.UnmarshalFromFunc(func(d *jsontext.Decoder, into *T) (err error) {
		var text string
		if err := json.UnmarshalDecode(d, &text); err != nil {
			return err
		}
		*into, err = parse(text)
		return err
	})
}
