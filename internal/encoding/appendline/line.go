// Package appendline reads the JSON objects that make up an append: the lines of
// firn append --stdin, and the events of POST /v1/append.
package appendline

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/connect/cloudevents"
	"github.com/firndb/firn/internal/encoding/jsonline"
	"github.com/firndb/firn/internal/encoding/tagjson"
	"github.com/firndb/firn/internal/encoding/times"
)

// Line is a new event, a condition on a stream, a [firn.Condition] or a [firn.ScheduleOp].
type Line struct {
	Write       firn.Write // without drafts
	ExpectGiven bool
	Check       bool       // no event
	Draft       firn.Draft // its id is zero unless the line has one
	UnlessHas   []string   // types that the event's stream must not have
	Scheduled   bool       // it is a part of a schedule
}

// Errors of a line that lacks what the defaults do not have either.
var (
	ErrNoStream = errors.New(`no "stream"`)
	ErrNoType   = errors.New(`no "type"`)
)

// ErrMark is the error for a mark, such as the last line of firn read --tag.
var ErrMark = errors.New("this line is a read's position marker, not an event; remove it")

// membersMax is more than a line has.
const membersMax = 64

// Parse reads a line. What it does not say is as in l, whose tags it gets beside its own.
func Parse(text []byte, l Line) (Line, error) {
	members, err := jsonline.MembersUpTo(text, membersMax)
	if err != nil && listing.Match(text) {
		return l, errors.New("this is human-readable output, not JSON; use firn read -o json for lines that can be appended")
	}
	if err != nil {
		return l, err
	}
	if action := actionOf(members); action != 0 {
		if l.Scheduled {
			return l, errors.New("a schedule cannot change another one; let the handler of its events do that")
		}
		return ParseSchedule(members, action, keyMembers[action], l)
	}
	if isStored(members) {
		return copyStored(members, l)
	}
	if has(members, "mark") && has(members, "at") && !has(members, tagjson.ConditionKey) {
		return l, ErrMark
	}
	if isCondition(members) {
		c, err := tagjson.ParseCondition(members, l.Write.Stream)
		return Line{Write: firn.Write{Condition: c}, Check: true}, err
	}
	return parseMembers(members, l)
}

// isCondition reports whether a line is a [firn.Condition] and nothing else.
func isCondition(members []jsonline.Member) bool {
	if has(members, tagjson.ConditionKey) || has(members, "after") && !has(members, "data") {
		return true
	}
	aboutStream := slices.ContainsFunc([]string{"type", "data", "data_base64", "expect", "check"}, func(name string) bool { return has(members, name) })
	return has(members, tagjson.UnlessHasKey) && !aboutStream
}

// parseMembers reads what is known of a new event.
func parseMembers(members []jsonline.Member, l Line) (_ Line, err error) {
	for _, name := range []string{"data", "metadata"} {
		if has(members, name) && has(members, name+"_base64") {
			return l, fmt.Errorf("both %s and %s_base64 are set; use only one for the %s", name, name, name)
		}
	}
	for i := range members {
		m := &members[i]
		switch m.Name {
		case "stream":
			l.Write.Stream, err = m.String()
		case "type":
			l.Draft.Type, err = m.String()
		case "data":
			l.Draft.Data = jsonline.Compact(nil, m.Value)
		case "data_base64":
			l.Draft.Data, err = cloudevents.Base64(m)
		case "metadata_base64":
			l.Draft.Metadata, err = cloudevents.Base64(m)
		case "content_type":
			l.Draft.ContentType, err = m.String()
		case "occurred":
			l.Draft.Occurred, err = parseOccurred(m)
		case "metadata":
			if l.Draft.Metadata = jsonline.Compact(nil, m.Value); m.IsNull() {
				l.Draft.Metadata = nil
			}
		case "id":
			var id string
			if id, err = m.String(); err == nil {
				l.Draft.ID, err = ParseID(id)
			}
		case "schema":
			var n uint64
			if n, err = strconv.ParseUint(string(m.Value), 10, 32); err != nil {
				err = fmt.Errorf("schema is %.40s; it must be a number from 0 to %d", m.Value, uint32(1<<32-1))
			}
			l.Draft.Schema = uint32(n)
		case "tags":
			var own []string
			own, err = tagjson.Tags(m)
			l.Draft.Tags = tagjson.Union(own, l.Draft.Tags)
		case "correlation_id":
			l.Draft.CorrelationID, err = m.String()
		case "causation_id":
			l.Draft.CausationID, err = m.String()
		case "expect":
			l.Write.Expect, err = firn.ParseExpectation(strings.Trim(string(m.Value), `"`))
			l.ExpectGiven = true
		case tagjson.UnlessHasKey:
			if !m.IsNull() {
				l.UnlessHas, err = tagjson.UnlessHas(m)
			}
		case "check":
			if l.Check = string(m.Value) == "true"; !l.Check && string(m.Value) != "false" {
				err = fmt.Errorf("check is %.40s; it must be true or false", m.Value)
			}
		case "due":
			err = errors.New(`"due" belongs to a schedule: {"schedule": KEY, "due": "14d", "events": […]}`)
		case "specversion":
			err = errors.New("this is a CloudEvent, as written by firn export; use firn import instead")
		default:
			err = fmt.Errorf("unknown key %.64q; valid keys are stream, type, data, data_base64, content_type, metadata, tags, id, schema, occurred, expect, unless_has, correlation_id, causation_id and check, or in a condition failIfEventsMatch, stream, category, prefix, after and history", m.Name)
		}
		if err != nil {
			return l, err
		}
	}
	switch {
	case l.Write.Stream == "":
		return l, ErrNoStream
	case l.Check && has(members, "tags"):
		return l, errors.New(`a stream check cannot have "tags"; for a condition on tags, use {"failIfEventsMatch":{"items":[{"tags":[…]}]}}`)
	case l.Check:
		return l, nil
	case l.Draft.Type == "":
		return l, ErrNoType
	}
	if l.Draft.ContentType == "" && has(members, "data_base64") {
		l.Draft.ContentType = "application/octet-stream" // as in CloudEvents
	}
	return l, nil
}

func parseOccurred(m *jsonline.Member) (time.Time, error) {
	text, err := m.String()
	if err != nil {
		return time.Time{}, err
	}
	t, err := times.Parse(m.Name, text)
	return t.Truncate(time.Microsecond), err
}

// ParseID reads the id of a new event.
func ParseID(text string) (firn.ID, error) {
	id, err := firn.ParseID(text)
	if err == nil && id.IsZero() {
		err = firn.Errorf(firn.ErrInvalid, "%s: the zero UUID is not a valid id", text)
	}
	return id, err
}
