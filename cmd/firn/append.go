package main

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/flags"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/internal/encoding/jsonline"
	"github.com/firndb/firn/internal/shell"
)

type appendOptions struct {
	stream         string
	typ            string
	data, metadata string
	expect         string
	id             string
	schema         uint32
	correlation    string
	causation      string
	actor          string
	occurred       string
	tags           []string
	unless         flags.Unless
	stdin, each    bool
}

func newAppendCommand(c *console) *cobra.Command {
	var o appendOptions
	cmd := &cobra.Command{
		Use:   "append [STREAM] --type T [--data JSON]",
		Short: "Append events to one or more streams",
		Long: `Append one event to STREAM. To guard against concurrent writers (optimistic
concurrency), pass the expected revision with --expect.

With --stdin, read events from standard input, one JSON object per line. A question mark
denotes an optional field:

  {"stream"?, "type"?, "data"?, "metadata"?, "id"?, "schema"?, "occurred"?,
   "tags"?, "expect"?, "unless_has"?, "correlation_id"?, "causation_id"?}

STREAM and the flags supply the fields that a line omits. All lines form one atomic
append, unless --each makes every line a separate append. A line with "check":true
checks its stream without appending an event. Put data that is not JSON in
"data_base64", and set "content_type".

An append condition makes the append fail if any event after a given position matches a
query. It covers all streams unless you name a stream, a category or a prefix. Specify
it with the --unless-… and --after flags, or as a line:

  {"failIfEventsMatch": {"items": [{"types"?, "tags"?}, …]},
   "stream"? | "category"? | "prefix"?, "after"?, "history"?}
  {"unless_has": [TYPE, …], "stream"?}

The following lines create, move and cancel schedules (see firn schedule). Each may also
have an "id". With "require_pending":true, the append fails unless the schedule is
pending.

  {"schedule": KEY, "due": "14d", "events": [LINE, …], "conditions"?: [LINE, …]}
  {"schedule": KEY, "cron": "0 9 1 * *", "time_zone": "UTC", "events": [LINE, …]}
  {"reschedule": KEY, "due": "2027-03-01T09:00:00Z"}
  {"cancel": KEY}

To copy events, pipe in the output of firn read -o json. The copies go to STREAM if you
name one. If an event has no "occurred" field, its "time" is used for it. Copies in
another stream get new, deterministic ids, so repeating the copy appends nothing.

See firn docs reference/conditions for append conditions, and firn docs reference/schedules
for schedules.`,
		Example: `  firn append order-42 --type OrderPlaced --data '{"total":100.10}' --expect none
  firn append order-42 --type OrderCancelled --unless-has OrderShipped
  firn append booking-7 --type Booked --tag room:1 --unless-tag room:1 --after 41
  firn append --stdin < events.ndjson
  firn read order-42 | firn append order-43 --stdin --expect none`,
		Args: cmdline.ArgsWithHint("pass the event as --type T --data JSON, and quote values that contain spaces", "[STREAM]"),
		RunE: func(cmd *cobra.Command, words []string) error {
			if len(words) > 0 {
				o.stream = words[0]
			}
			if o.each && !o.stdin {
				return usage("--each requires --stdin")
			}
			defaults, err := o.line(cmd.Flags())
			if err != nil {
				return err
			}
			if o.occurred != "" {
				at, err := c.parsePoint("--occurred", o.occurred, false)
				if err == nil && at.Kind() != firn.PointMoment {
					err = usage("--occurred %s is not a timestamp; use one such as 2026-03-01T14:32:07Z", o.occurred)
				}
				if err != nil {
					return err
				}
				defaults.Draft.Occurred = at.Moment()
			}
			return c.connected(cmd, func(s *session) error {
				if o.stdin {
					return runAppendLines(s, defaults, o.each)
				}
				return runAppend(s, defaults)
			})
		},
	}
	f := cmd.Flags()
	o.add(c, f)
	f.StringVar(&o.id, "id", "", "event id, a UUID; a retry with the same id appends nothing (default: a new id)")
	f.StringVar(&o.occurred, "occurred", "", "time at which the event occurred, if not now")
	f.BoolVar(&o.each, "each", false, "with --stdin: append each line separately instead of all lines atomically")
	return cmd
}

// add adds the flags that firn schedule create has too.
func (o *appendOptions) add(c *console, f *pflag.FlagSet) {
	f.StringVar(&o.typ, "type", "", "event type")
	f.StringVar(&o.data, "data", "", "event data, as JSON")
	f.StringVar(&o.metadata, "metadata", "", "event metadata, as JSON")
	f.StringVar(&o.expect, "expect", "any", "expected revision: any, none, exists or the stream's last revision")
	f.Uint32Var(&o.schema, "schema", 0, "schema version of the event")
	f.StringVar(&o.correlation, "correlation", "", "correlation id, shared by all events of one conversation")
	f.StringVar(&o.causation, "causation", "", "id of the event or command that caused this event")
	f.StringArrayVar(&o.tags, "tag", nil, "event tag, such as course:c1; may be repeated; with --stdin, added to each line's own tags")
	o.unless.Add(f)
	c.actorFlag(f, &o.actor)
	f.BoolVar(&o.stdin, "stdin", false, "read events as JSON lines from standard input")
}

// line checks the flags and returns them as a line of --stdin would say it.
func (o *appendOptions) line(f *pflag.FlagSet) (l appendLine, err error) {
	l.Write.Stream = o.stream
	l.Draft = firn.Draft{Type: o.typ, Schema: o.schema, Data: []byte(o.data), Metadata: []byte(o.metadata), CorrelationID: o.correlation, CausationID: o.causation}
	if l.Write.Expect, err = firn.ParseExpectation(o.expect); err != nil {
		return l, usage("--expect: %v", err)
	}
	if err := firn.CheckTags(o.tags); err != nil {
		return l, fmt.Errorf("--tag: %w", err)
	}
	l.Draft.Tags = o.tags
	l.ExpectGiven, l.actor = f.Changed("expect"), o.actor
	if l.unless, err = o.unless.Condition(f); err != nil {
		return l, err
	}
	if l.unlessOwn = o.unless.OnOwnStream(); l.unlessOwn {
		l.unless.Stream = o.stream
	}
	if o.id != "" {
		if l.Draft.ID, err = flags.ParseNewID(o.id); err != nil {
			return l, usage("--id %v", err)
		}
	}
	for _, given := range []struct{ flag, text string }{{"--data", o.data}, {"--metadata", o.metadata}} {
		if given.text != "" && !jsonline.Valid([]byte(given.text)) {
			return l, flags.NotJSON(given.flag, given.text)
		}
	}
	if !o.stdin {
		if o.stream == "" {
			return l, usage("STREAM is required; usage: firn append STREAM --type T [--data JSON]")
		}
		if o.typ == "" {
			return l, usage("--type is required; specify the event type, such as OrderPlaced")
		}
	} else if o.id != "" {
		return l, usage("--id cannot be combined with --stdin; put an id in each line instead")
	}
	return l, nil
}

func runAppend(s *session, l appendLine) error {
	if l.Draft.ID.IsZero() {
		l.Draft.ID = firn.NewID() // made here, so that an unknown outcome can be repeated
	}
	s.claimActor(&l.Draft, l.actor)
	writes := []firn.Write{firn.To(l.Write.Stream, l.Write.Expect, l.Draft)}
	if l.unless != nil {
		writes = append(writes, firn.Write{Condition: l.unless})
	}
	done, err := s.db.Append(s.ctx, writes...)
	if err != nil {
		return unknownOutcome(err, []firn.ID{l.Draft.ID}, func() string { return l.command() })
	}
	return printAppended(s.print, &done)
}

// claimActor puts --actor into the metadata, or says that it has no place there.
func (s *session) claimActor(d *firn.Draft, actor string) {
	d.SetActor(actor)
	if metadata := bytes.TrimSpace(d.Metadata); actor != "" && metadata[0] != '{' {
		fmt.Fprintf(s.err, "firn: the actor %s is not stored, because the metadata is not a JSON object\n", actor)
	}
}

// command is the command line that appends the same again.
func (l *appendLine) command() string {
	words := []string{"append", l.Write.Stream, "--type", l.Draft.Type}
	if len(l.Draft.Data) > 0 {
		words = append(words, "--data", string(l.Draft.Data))
	}
	if len(l.Draft.Metadata) > 0 {
		words = append(words, "--metadata", string(l.Draft.Metadata))
	}
	if l.Draft.Schema != 0 {
		words = append(words, "--schema", strconv.FormatUint(uint64(l.Draft.Schema), 10))
	}
	if !l.Draft.Occurred.IsZero() {
		words = append(words, "--occurred", l.Draft.Occurred.Format(time.RFC3339Nano))
	}
	if l.Draft.CorrelationID != "" {
		words = append(words, "--correlation", l.Draft.CorrelationID)
	}
	if l.Draft.CausationID != "" {
		words = append(words, "--causation", l.Draft.CausationID)
	}
	for _, tag := range l.Draft.Tags {
		words = append(words, "--tag", tag)
	}
	if l.unless != nil {
		words = append(words, flags.OfCondition(l.unless)...)
	}
	words = append(words, "--expect", l.Write.Expect.String(), "--id", l.Draft.ID.String())
	return shell.Command(words)
}

// unknownOutcome makes of an append's error what the user needs next.
func unknownOutcome(err error, ids []firn.ID, repeat func() string) error {
	if !errors.Is(err, firn.ErrUnknown) {
		return conflicting(err)
	}
	e := firn.Errorf(firn.ErrUnknown, "%s (%s)", err, someIDs(ids))
	e.IDs = ids
	return &failure{err: e, repeat: repeat()}
}

// someIDs names ids in a sentence. Thousands would hide the rest of it; those
// left out are in the error's JSON, and in the lines to repeat.
func someIDs(ids []firn.ID) string {
	const most = 4
	if len(ids) <= most {
		return "ids " + strings.Join(jsonapi.IDs(ids), ", ")
	}
	return fmt.Sprintf("ids %s and %d more", strings.Join(jsonapi.IDs(ids[:most]), ", "), len(ids)-most)
}

// printAppended prints what an append wrote.
func printAppended(p *output.Printer, done *firn.Appended) error {
	if p.Format == "json" {
		line := jsonapi.Appended(done)
		if len(done.Schedules) > 0 {
			line = fmt.Appendf(line[:len(line)-1], `,"schedules":%s}`, output.Objects("", done.Schedules, output.ScheduleResult).Text)
		}
		p.Line(line)
		return p.W.Flush()
	}
	show := p.As(output.Writes).Row
	if len(done.Writes) == 1 {
		show = p.Object
	}
	for i := range done.Writes {
		if err := show(writtenFields(&done.Writes[i], done)...); err != nil {
			return err
		}
	}
	for i := range done.Schedules {
		if p.Settle(); p.Format == "table" && i+len(done.Writes) > 0 {
			p.W.WriteByte('\n')
		}
		if err := p.Object(output.ScheduleResult(&done.Schedules[i])...); err != nil {
			return err
		}
	}
	return nil
}

func writtenFields(w *firn.Written, done *firn.Appended) []output.Field {
	fields := output.Fields(w)
	fields = slices.Insert(fields, len(fields)-1, output.Time("time", done.Time)) // before the ids
	fields = append(fields, output.Bool("repeated", done.Repeated))
	if done.Hidden {
		fields = append(fields, output.Bool("hidden", true))
	}
	return fields
}
