package main

import (
	"bytes"
	"encoding/json"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/snapshot/history"
)

// notePast says on stderr what there is to know of the past that was looked at:
// which position a moment was, and what a reader might not expect.
func (s *session) notePast(at firn.Point, state *firn.StreamState) error {
	var notes []string
	if at.Kind() == firn.PointMoment && (state.Open || s.wantsNotes()) {
		note := fmt.Sprintf("as of %s, position %d", at, state.Past)
		if state.Open {
			note += "; new events could still be recorded at or before this time"
		}
		notes = append(notes, note)
	}
	if at.Kind() == firn.PointRevision && !state.Empty && at.Revision() > state.Revision {
		notes = append(notes, fmt.Sprintf("revision %d does not exist yet; showing revision %d", at.Revision(), state.Revision))
	}
	if state.Partial {
		notes = append(notes, fmt.Sprintf("the beginning of %q is hidden, by a truncation or a retention policy, and is not in its state", state.Stream))
	}
	for _, note := range notes {
		if _, err := fmt.Fprintf(s.err, "firn: %s\n", note); err != nil {
			return err
		}
	}
	return nil
}

// placeFields say where in its stream a state is, null for one without an event.
func placeFields(state *firn.StreamState) []output.Field {
	fields := []output.Field{output.Text("stream", state.Stream), output.JSON("revision", []byte("null")), output.JSON("position", []byte("null")), output.Time("time", state.Time)}
	if !state.Empty {
		fields[1] = output.Number("revision", state.Revision)
	}
	if state.Position > 0 {
		fields[2] = output.Number("position", state.Position)
	}
	return append(fields, output.Text("fold", state.Fold))
}

// indented is a state: on a terminal over several lines, "-" where there is none.
func indented(p *output.Printer, name string, state []byte) output.Field {
	if state == nil {
		return output.Value(name, "-", []byte("null"))
	}
	f := output.JSON(name, state)
	if p.Format == "table" {
		var b bytes.Buffer
		if json.Indent(&b, []byte(history.Clean(string(state))), "", "  ") == nil {
			f.Text = b.String()
		}
	}
	return f
}

// newPastCommand returns a command about the past of one stream.
func newPastCommand(c *console, use, short string, words ...string) *cobra.Command {
	return &cobra.Command{Use: use, Short: short, Args: cmdline.Args(words...)}
}

// noteMoment says on stderr which position a moment was: an answer as of a
// moment names its position, and says when later events could still fall into it.
func (s *session) noteMoment(p firn.Point, c firn.Consistency) error {
	if p.Kind() != firn.PointMoment {
		return nil
	}
	at, open, err := s.db.Resolve(s.ctx, p, c)
	if err != nil || !open && !s.wantsNotes() {
		return err
	}
	note := ""
	if open {
		note = "; new events could still be recorded at or before this time"
	}
	_, err = fmt.Fprintf(s.err, "firn: as of %s, position %d%s\n", p, at, note)
	return err
}
