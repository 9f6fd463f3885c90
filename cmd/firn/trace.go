package main

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/escape"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/cmd/firn/internal/patience"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/internal/encoding/jsonline"
)

// traceIDWidth is the width from which a terminal has room for the ids of traced events.
const traceIDWidth = 120

func newTraceCommand(c *console) *cobra.Command {
	var limit int
	cmd := &cobra.Command{
		Use:   "trace ID",
		Short: "Show an event's causes and effects",
		Long: `Show an event's causes and effects as a tree, starting from the root cause. ID is an
event id, or a correlation id to show all events that share it.

An event's cause is the event that its causation id refers to. The cause of a scheduled
event is the creation of its schedule, which only admins can see.

Each event comes with its state in the consumer groups that select it, and the first event
of each stream with that stream's pending schedules.`,
		Example: `  firn trace 01890a5d-ac96-774b-bcce-b302099a8057
  firn trace "order 42"`,
		Args: cmdline.Args("ID"),
		RunE: func(cmd *cobra.Command, words []string) error {
			if limit < 1 {
				return usage("--limit must be at least 1, not %d", limit)
			}
			return c.connected(cmd, func(s *session) error { return runTrace(s, words[0], limit) })
		},
	}
	cmd.Flags().IntVar(&limit, "limit", 1000, "maximum number of events to show")
	return cmd
}

// tracer walks through causes and effects.
type tracer struct {
	*session
	left int                    // events that may still be shown
	seen map[firn.Position]bool // also against events that cause each other

	schedules bool // also look at the events that record changes of schedules

	streams       map[string]bool // whose pending schedules were shown
	withoutStates bool
}

func runTrace(s *session, id string, limit int) error {
	who, _ := s.db.WhoAmI(s.ctx) // an error comes again with the read
	t := &tracer{session: s, left: limit, seen: map[firn.Position]bool{}, schedules: who.Admin, streams: map[string]bool{}}
	if eventID, err := firn.ParseID(id); err == nil && !eventID.IsZero() {
		found, err := t.find(firn.Query{ID: eventID})
		if err != nil {
			return err
		}
		if len(found) > 0 {
			return t.events(found, eventID)
		}
	}
	if len(id) > firn.TraceBytesMax {
		return usage("the id is %d bytes; the limit for a correlation id is %d", len(id), firn.TraceBytesMax)
	}
	found, err := t.find(firn.Query{Correlation: id})
	if err != nil {
		return err
	}
	if len(found) == 0 {
		return firn.Errorf(firn.ErrNotFound, "no event has the id or the correlation id %q", id)
	}
	return t.conversation(found)
}

// find reads the few events that carry an id.
func (t *tracer) find(q firn.Query) (found []firn.Event, err error) {
	q.Limit, q.System = uint64(t.left)+1, t.schedules
	err = patience.Each(t.patience, t.db.Read(t.ctx, q), func(e *firn.Event) error {
		if !firn.IsSystem(e.Stream) || e.Stream == firn.SchedulesStream {
			found = append(found, *e)
		}
		return nil
	})
	return found, err
}

// events shows the trees that the events are in, each from its first cause on.
func (t *tracer) events(found []firn.Event, asked firn.ID) error {
	for _, e := range found {
		first, err := t.firstCause(e)
		if err != nil {
			return err
		}
		if t.seen[first.Position] {
			continue // of the tree before
		}
		effects := func(e *firn.Event) ([]firn.Event, error) { return t.find(firn.Query{Causation: e.ID.String()}) }
		if err := t.tree(&first, nil, asked, effects); err != nil {
			return err
		}
	}
	return t.ended()
}

// firstCause goes back from cause to cause.
func (t *tracer) firstCause(e firn.Event) (firn.Event, error) {
	for climbed := map[firn.Position]bool{}; !climbed[e.Position]; {
		climbed[e.Position] = true
		id, err := firn.ParseID(e.CausationID)
		if err != nil || id.IsZero() {
			break // a command, say, which is no event
		}
		causes, err := t.find(firn.Query{ID: id})
		if err != nil {
			return e, err
		}
		if len(causes) == 0 {
			break
		}
		e = causes[0]
	}
	return e, nil
}

// conversation shows the events of a correlation, each below its cause where
// that is among them.
func (t *tracer) conversation(found []firn.Event) error {
	among := map[string]bool{}
	for i := range found {
		among[found[i].ID.String()] = true
	}
	effects := func(e *firn.Event) (of []firn.Event, _ error) {
		for i := range found {
			if found[i].CausationID == e.ID.String() {
				of = append(of, found[i])
			}
		}
		return of, nil
	}
	for _, rooted := range []bool{true, false} { // then what is left: events that cause each other
		for i := range found {
			if rooted == among[found[i].CausationID] || t.seen[found[i].Position] {
				continue
			}
			if err := t.tree(&found[i], nil, firn.ID{}, effects); err != nil {
				return err
			}
		}
	}
	return t.ended()
}

// ended says where not all was shown.
func (t *tracer) ended() error {
	if t.left > 0 {
		return nil
	}
	_, err := fmt.Fprintln(t.err, "firn: the output stops at the limit; use --limit N to show more events")
	return err
}

// tree shows an event and all below it. branch has, for each event above it,
// whether that is the last of its cause.
func (t *tracer) tree(e *firn.Event, branch []bool, asked firn.ID, effects func(*firn.Event) ([]firn.Event, error)) error {
	if t.left == 0 || t.seen[e.Position] {
		return nil
	}
	t.left--
	t.seen[e.Position] = true
	below, err := effects(e)
	if err != nil {
		return err
	}
	if err := t.printTraced(e, branch, e.ID == asked, len(below) > 0); err != nil {
		return err
	}
	for i := range below {
		if err := t.tree(&below[i], append(branch[:len(branch):len(branch)], i == len(below)-1), asked, effects); err != nil {
			return err
		}
	}
	return nil
}

// printTraced prints one event of a tree.
func (t *tracer) printTraced(e *firn.Event, branch []bool, asked, hasEffects bool) error {
	p, outstanding := t.print, t.outstanding(e)
	if p.Format == "json" {
		return printTracedJSON(p, e, len(branch), asked, &outstanding)
	}
	line := fmt.Sprintf("%s%s  %s/%d  @%d  %s", treePrefix(branch), e.Type, e.Stream, e.Revision, e.Position, p.Timestamp(e.Time))
	if !p.Fits() || p.Width >= traceIDWidth {
		line += "  " + e.ID.String()
	} else {
		p.Hide("id")
	}
	if len(branch) == 0 && e.CausationID != "" {
		line += "  caused by " + e.CausationID
	}
	if asked {
		line += "  ←"
	}
	lines := []string{line}
	for _, note := range traceNotes(&outstanding, t.storeNow()) {
		if t.terminalOut {
			lines = append(lines, treeIndent(branch)+treeIndent([]bool{!hasEffects})+note)
		} else { // programs read one line for each event
			lines[0] += "  [" + note + "]"
		}
	}
	for _, line := range lines {
		if _, err := fmt.Fprintln(p.W, p.Shown("", escape.Cell(line))); err != nil {
			return err
		}
	}
	return nil
}

func printTracedJSON(p *output.Printer, e *firn.Event, depth int, asked bool, outstanding *firn.Outstanding) error {
	var event, o jsonline.Object
	jsonapi.AddEvent(&event, e)
	o.Uint("depth", uint64(depth))
	o.Bool("asked", asked)
	o.JSON("event", event.Bytes())
	if len(outstanding.Groups)+len(outstanding.Schedules) > 0 {
		text, err := jsonapi.Marshal(jsonapi.OutstandingOf(outstanding))
		if err != nil {
			return err
		}
		o.JSON("outstanding", text)
	}
	return p.Line(o.Bytes())
}

func treePrefix(branch []bool) string {
	switch last := len(branch) - 1; {
	case last < 0:
		return ""
	case branch[last]:
		return treeIndent(branch[:last]) + "└─ "
	default:
		return treeIndent(branch[:last]) + "├─ "
	}
}

func treeIndent(branch []bool) string {
	var b strings.Builder
	for _, last := range branch {
		if last {
			b.WriteString("   ")
		} else {
			b.WriteString("│  ")
		}
	}
	return b.String()
}
