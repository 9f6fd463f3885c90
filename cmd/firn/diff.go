package main

import (
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/escape"
	"github.com/firndb/firn/cmd/firn/internal/flags"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/snapshot/history"
)

func newDiffCommand(c *console) *cobra.Command {
	var o flags.Past
	cmd := newPastCommand(c, "diff STREAM A B", "Show what changed in a stream's state between two points in time", "STREAM", "A", "B")
	cmd.Long = `Show how the state of a stream changed between the points in time A and B. Added values
are marked with +, removed values with -, and changed values with ~.

With -o json, or when piped, the output is a JSON Patch (RFC 6902) that turns the state
at A into the state at B.

See firn docs guides/time-travel.`
	cmd.Example = `  firn diff order-42 3 5
  firn diff order-42 2026-03-01 end
  firn diff order-42 start end -o json`
	cmd.RunE = func(cmd *cobra.Command, words []string) error {
		q := firn.DiffQuery{Stream: words[0], Fold: o.Fold, Consistency: o.Consistency()}
		var err error
		if q.From, err = c.parsePoint("A", words[1], true); err != nil {
			return err
		}
		if q.To, err = c.parsePoint("B", words[2], true); err != nil {
			return err
		}
		return c.connected(cmd, func(s *session) error { return runDiff(s, q) })
	}
	f := cmd.Flags()
	o.AddFold(f)
	o.Freshness.Add(f)
	return cmd
}

func runDiff(s *session, q firn.DiffQuery) error {
	diff, err := s.db.Diff(s.ctx, q)
	if err != nil {
		return err
	}
	if err := s.notePast(q.From, &diff.From); err != nil {
		return err
	}
	if err := s.notePast(q.To, &diff.To); err != nil {
		return err
	}
	patch := history.Patch(diff.Patch)
	if s.print.Format == "json" {
		return s.print.Line(patch.JSON())
	}
	if s.print.Format == "table" {
		fmt.Fprintf(s.print.W, "%s, fold %s: from %s to %s\n", q.Stream, diff.To.Fold, placed(&diff.From), placed(&diff.To))
		if len(patch) == 0 {
			fmt.Fprintln(s.print.W, "nothing has changed")
		}
	}
	printPatch(s.print, "", patch)
	return nil
}

// placed says where a state is.
func placed(s *firn.StreamState) string {
	if s.Empty {
		return "the start"
	}
	return fmt.Sprintf("revision %d", s.Revision)
}

// The colours of changes on a terminal.
var colours = map[byte]string{'+': "\x1b[32m", '-': "\x1b[31m", '~': "\x1b[33m"}

// printPatch prints what changed, a line each, indented. A bufio.Writer keeps its
// first error.
func printPatch(p *output.Printer, indent string, patch history.Patch) {
	shown := slices.Clone(patch)
	for i := range shown {
		shown[i].Path = escape.Invisible(shown[i].Path)
	}
	for _, line := range shown.Lines() {
		if p.Colour {
			p.W.WriteString(indent)
			p.Coloured(colours[line[0]], line)
		} else {
			fmt.Fprintf(p.W, "%s%s\n", indent, line)
		}
	}
}
