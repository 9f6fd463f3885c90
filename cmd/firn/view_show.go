package main

import (
	"fmt"
	"slices"
	"strings"

	"github.com/dustin/go-humanize"
	"github.com/spf13/cobra"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/flags"
	"github.com/firndb/firn/cmd/firn/internal/output"
)

func newViewListCommand(c *console) *cobra.Command {
	var o flags.Freshness
	cmd := &cobra.Command{
		Use:   "list",
		Short: "List the views and their status",
		Long: `List the views that you are allowed to query, with their status on one node. Use --addr
to choose the node.

  VERSION  the version that serves queries, or 0 during the first build
  LAG      the number of positions that the view has yet to process
  SIZE     the view's size on the node's disk, including earlier versions of rows

Partial rows, and events that have a rule but no key, are counted on standard error.`,
		Args: cmdline.Args(),
		RunE: func(cmd *cobra.Command, _ []string) error {
			return c.connected(cmd, func(s *session) error { return runViewList(s, o.Consistency()) })
		},
	}
	o.Add(cmd.Flags())
	return cmd
}

func runViewList(s *session, consistency firn.Consistency) error {
	all, err := s.views(consistency)
	if err != nil {
		return err
	}
	for i := range all {
		fields := output.Fields(&all[i])
		if s.print.Format != "json" {
			fields = append(viewFields(&all[i], "name", "follows", "version", "rows", "failed", "lag"), retentionField(&all[i]), s.sizeField("size", all[i].Bytes))
		}
		if err := s.print.As(output.Views).Row(fields...); err != nil {
			return err
		}
	}
	return s.warnGaps(all...)
}

// views asks the node that --addr names, or any if it names several.
func (s *session) views(consistency firn.Consistency) ([]firn.View, error) {
	return s.db.NodeViews(s.ctx, s.address(), consistency)
}

// viewFields are some members of a view, and its build and trouble in words.
func viewFields(v *firn.View, names ...string) []output.Field {
	building := ""
	if b := v.Building; b != nil {
		building = fmt.Sprintf("version %d: %d of %d", b.Version, b.Position, b.Head)
	}
	if v.Refolding {
		building = strings.TrimPrefix(building+"; folding rows again", "; ")
	}
	return append(output.Fields(v, names...), output.TextOrNull("building", building), output.TextOrNull("trouble", v.Trouble))
}

func retentionField(v *firn.View) output.Field {
	return output.Fields(v, "retention")[0]
}

// sizeField is for people. A size of 0 is not known.
func (s *session) sizeField(name string, bytes uint64) output.Field {
	if bytes == 0 {
		return output.TextOrNull(name, "")
	}
	if s.print.Wide {
		return output.Number(name, bytes)
	}
	return output.Text(name, humanize.IBytes(bytes))
}

// showView prints the definition in force with the view's state. If the node cannot tell the
// state, the definition is still of use.
func (s *session) showView(d *firn.Definition) error {
	if s.print.Format == "text" && !s.terminalOut {
		return s.showDefinition(d)
	}
	all, err := s.views(firn.Consistency{})
	v := findView(all, d.Name)
	if err != nil {
		fmt.Fprintf(s.err, "firn: the state of the view is not known: %v\n", err)
	}
	if v == nil {
		return s.showDefinition(d)
	}
	if err := s.printView(d, v); err != nil {
		return err
	}
	return s.warnGaps(*v)
}

func (s *session) printView(d *firn.Definition, v *firn.View) error {
	if s.print.Format == "json" {
		state := output.JSON("state", output.ObjectLine(output.Fields(v)))
		return s.print.Object(s.withDetails(append(definitionFields(d), state, output.Text("source", string(d.Source)), numbersField(d)), d, nil)...)
	}
	columns := make([]string, len(v.Columns))
	for i, c := range v.Columns {
		columns[i] = c.Name + " " + string(c.Type)
	}
	fields := viewFields(v, "name", "follows", "history", "version", "position", "lag", "rows", "failed")
	if err := s.print.Object(append(fields, output.Text("columns", strings.Join(columns, ", ")).SeparatedBy(", "), numbersField(d), s.sizeField("size", v.Bytes))...); err != nil {
		return err
	}
	fmt.Fprintf(s.print.W, "\n# version %d\n", d.Version)
	if err := s.print.Flush(); err != nil {
		return err
	}
	return s.printSource(d.Source)
}

// findView returns nil if no view has the name.
func findView(all []firn.View, name string) *firn.View {
	if i := slices.IndexFunc(all, func(v firn.View) bool { return v.Name == name }); i >= 0 {
		return &all[i]
	}
	return nil
}

func newViewFailuresCommand(c *console) *cobra.Command {
	var o flags.Freshness
	var limit uint64
	cmd := &cobra.Command{
		Use:   "failures NAME",
		Short: "List the events that caused rows of a view to fail",
		Long: `List the events that caused rows of a view to fail, in position order. A failed row is
missing from the view from that event on. If KEY is empty, the failure occurred while
computing the key.`,
		Args: cmdline.Args("NAME"),
		RunE: func(cmd *cobra.Command, words []string) error {
			q := firn.ViewFailureQuery{View: words[0], Consistency: o.Consistency()}
			return c.connected(cmd, func(s *session) error { return runViewFailures(s, q, limit) })
		},
	}
	cmd.Flags().Uint64Var(&limit, "limit", 0, "maximum number of failures to list")
	o.Add(cmd.Flags())
	return cmd
}

func runViewFailures(s *session, q firn.ViewFailureQuery, limit uint64) error {
	for q.Limit = limit; ; {
		page, err := s.db.ViewFailures(s.ctx, q)
		if err != nil {
			return err
		}
		s.patience.Rest()
		for _, f := range page {
			if err := s.print.As(output.ViewFailures).Row(output.Fields(f)...); err != nil || q.Limit == 1 {
				return err
			}
			q.After, q.Limit = f.Position, q.Limit-min(q.Limit, 1)
		}
		if len(page) < firn.ViewFailuresMax {
			return nil
		}
		s.patience.Moved()
	}
}

// warnGaps follows the state of views with what they lack.
func (s *session) warnGaps(views ...firn.View) error {
	if err := s.print.Flush(); err != nil {
		return err
	}
	for i := range views {
		gaps := views[i].Gaps()
		gaps.Failed = 0 // every format has a column for these
		s.warnAll(gaps.Warnings(views[i].Name))
	}
	return nil
}
