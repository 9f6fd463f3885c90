//go:build integration

package servertest_test

import (
	"encoding/json"
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/internal/encoding/times"
)

// scenarioStep has the fields of all steps; see client/scenarios/README.md.
type scenarioStep struct {
	Do, As      string
	Want, Error any

	Stream, Category, Prefix, To string
	Query                        jsonapi.Query
	At                           scenarioPoint
	Backwards                    bool
	Limit                        uint64
	PageSize                     int `json:"page_size"` // the Go client has no pages
	Before                       firn.Revision

	Events     []scenarioEvent
	Conditions []struct {
		Stream            string
		Expect            jsonapi.Expectation
		FailIfEventsMatch jsonapi.Query
	}
	Schedules []scenarioSchedule

	Command, Key  string
	CommandID     string `json:"command_id"`
	Input         string
	Across        bool
	Most          *int
	RefusePartial bool `json:"refuse_partial"`
	Fold          string
	Last          bool
	States        []int
	Meanwhile     []json.RawMessage
	BeforeAppend  []json.RawMessage `json:"before_append"`
	ConflictsWith []string          `json:"conflicts_with"`

	Subject string
	DryRun  bool `json:"dry_run"`
	Purge   bool
	Force   bool

	AcceptFindings bool `json:"accept_findings"`

	Kind, Name, Source, SQL string
	Accept                  []string // Define has no plan
	Args                    []any
	WaitFor                 string `json:"wait_for"`

	Group              string
	Groups             []string
	WaitMs             int `json:"wait_ms"`
	Lease              jsonapi.Duration
	RetryMin           jsonapi.Duration `json:"retry_min"`
	Erasures           bool
	Checkpoint         firn.Position
	Count, Concurrency int

	RetryMax    jsonapi.Duration `json:"retry_max"`
	MaxAttempts uint32           `json:"max_attempts"`
	BypassTypes []string         `json:"bypass_types"`
	From        firn.Revision
	Select      struct {
		IDs            []firn.ID
		Streams, Types []string
		From, To       scenarioPoint
		Where          string
		Through        firn.Position
	}

	Call         string
	Versions     []int
	Write, Value int
	Raw          bool

	Token string
	Times int
	Step  json.RawMessage
	Steps []json.RawMessage

	LoseResponse bool `json:"lose_response"`
}

type scenarioEvent struct {
	Stream, Type, JSON string
	ID                 firn.ID
	Expect             jsonapi.Expectation
	Data               json.RawMessage
	Tags               []string
	Times              int
}

type scenarioSchedule struct {
	Schedule, Reschedule, Cancel string
	Due                          scenarioDue
	Events                       []scenarioEvent

	Every    jsonapi.Duration
	Cron     string
	TimeZone string `json:"time_zone"`
	CatchUp  string `json:"catch_up"`
	Until    time.Time
}

type scenarioDue struct{ op firn.ScheduleOp }

func (d *scenarioDue) UnmarshalText(text []byte) error {
	return times.ParseDue("due", string(text), &d.op)
}

func (s *scenarioSchedule) write() (w firn.Write) {
	switch events := scenarioWrites(s.Events); {
	case s.Cancel != "":
		return firn.CancelSchedule(s.Cancel)
	case s.Reschedule != "":
		w = firn.RescheduleIn(s.Reschedule, 0)
	case s.Cron != "":
		w = firn.ScheduleCron(s.Schedule, s.Cron, s.TimeZone, events...)
	case s.Every != 0:
		w = firn.ScheduleEvery(s.Schedule, time.Duration(s.Every), events...)
	default:
		w = firn.ScheduleIn(s.Schedule, 0, events...)
	}
	w.Schedule.Due, w.Schedule.In, w.Schedule.Recurrence.Until = s.Due.op.Due, s.Due.op.In, s.Until
	w.Schedule.Recurrence.CatchUp = map[string]firn.CatchUp{"all": firn.CatchUpAll, "once": firn.CatchUpOnce}[s.CatchUp]
	return w
}

type scenarioPoint struct{ firn.Point }

func (p *scenarioPoint) UnmarshalJSON(text []byte) (err error) {
	p.Point, err = times.ParsePoint("at", strings.Trim(string(text), `"`), false, time.Now())
	return err
}

func scenarioWrites(events []scenarioEvent) (writes []firn.Write) {
	for _, e := range events {
		w := firn.To(e.Stream, e.Expect.Expectation)
		if e.JSON != "" {
			e.Data = []byte(e.JSON)
		}
		for range max(e.Times, 1) {
			w.Drafts = append(w.Drafts, firn.Draft{ID: e.ID, Type: e.Type, Data: e.Data, Tags: e.Tags})
		}
		writes = append(writes, w)
	}
	return writes
}

func (s *scenarioStep) writes() []firn.Write {
	writes := scenarioWrites(s.Events)
	for _, c := range s.Conditions {
		if c.FailIfEventsMatch != nil {
			writes = append(writes, firn.Unless(firn.Match(c.FailIfEventsMatch)))
		} else {
			writes = append(writes, firn.Check(c.Stream, c.Expect.Expectation))
		}
	}
	for _, change := range s.Schedules {
		writes = append(writes, change.write())
	}
	return writes
}

// scenarioCommand returns the id of a command that is given as a UUID or as a name.
func scenarioCommand(text string) firn.ID {
	id, err := firn.ParseID(text)
	if text != "" && (err != nil || id.String() != text) {
		return firn.NameID(firn.ID{}, text)
	}
	return id
}
