package main

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/escape"
	"github.com/firndb/firn/cmd/firn/internal/flags"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/internal/connect/parquetout"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/internal/encoding/tabular"
	"github.com/firndb/firn/internal/encoding/textfile"
)

func newSQLCommand(c *console) *cobra.Command {
	var o flags.SQL
	var file string
	var watch, raw, slow bool
	cmd := &cobra.Command{
		Use:   "sql [QUERY|-] [ARG…]",
		Short: "Query views and events with SQL",
		Long: `Run one SELECT statement, in the SQLite dialect. You can query each view, a NAME_history
table for each view, events, schedules, scheduled_events and parked_events. See firn docs
reference/sql.

Without a QUERY, a terminal shows a prompt with history and completion.

The ARGs are bound to the ? parameters. A JSON number, true, false or null is passed as
that value. A JSON string is passed as the text that it contains, and anything else is
passed as text. For example, 42 is a number, while '"42"' and 007 are text. Put
arguments that look like flags after --.

The result is printed as a table on a terminal, and otherwise as one JSON object per
row. -o csv prints CSV with a header, and -o parquet writes a Parquet file with typed
columns. In CSV, text that a spreadsheet would run as a formula is prefixed with ',
unless you pass --raw.

A query may run for 10 seconds. --timeout raises that, up to the node's
--max-query-time.

--watch keeps the query running until Ctrl-C. A terminal shows the latest result, and a
pipe receives one line of JSON per result. If a node fails, the query continues on
another node.

--slow lists the queries that reached the threshold set by firn serve --slow-query. It
shows who ran each query, but omits literals and arguments. It requires the operate
permission.`,
		Example: `  firn sql 'SELECT _key, opened FROM permits WHERE steps > ? ORDER BY opened' 5
  firn sql 'SELECT count(*) FROM permits WHERE sent IS NULL' --at 2011-06-01
  firn sql --file overdue.sql --arg days=30 -o csv > overdue.csv
  firn sql 'SELECT type, count(*) FROM events GROUP BY 1' --watch`,
		Annotations:       map[string]string{cmdline.Dashed: "yes"},
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, words []string) error {
			if slow {
				if len(words) > 0 || changedBeside(cmd.LocalNonPersistentFlags(), "slow") {
					return usage("--slow lists slow queries, and cannot be combined with a query or its flags")
				}
				return c.connected(cmd, runSlowQueries)
			}
			hasQuery := file != "" || len(words) > 0
			if onTerminal := c.terminalIn && c.terminalOut; onTerminal && !hasQuery && !watch {
				return c.promptForSQL(cmd, &o, raw)
			}
			statement, args, err := c.statement(file, words)
			if err != nil {
				return err
			}
			q, err := o.Query(c.nowFor(cmd.Flag("at").Value.String()), statement, args)
			if err != nil {
				return err
			}
			if err := flags.CheckNull(&q); err != nil {
				return err
			}
			format := c.output
			switch {
			case raw && format != "csv":
				return usage("--raw requires -o csv")
			case watch && !q.At.IsZero():
				return usage("--watch follows the current result, and cannot be combined with --at")
			case watch && format == "csv":
				return usage("--watch prints many results, but CSV can hold only one; use -o json")
			case watch && format == "parquet":
				return usage("--watch prints many results, but a Parquet file can hold only one; use -o json")
			case watch:
				c.outlast(cmd)
				return stopped(c.connected(cmd, func(s *session) error { return runWatch(s, q) }))
			case format == "parquet" && c.terminalOut:
				return errParquetOnTerminal
			case format == "csv", format == "parquet":
				c.output = "text"
			}
			return c.connected(cmd, func(s *session) error {
				if !c.timeoutFlag.Changed {
					s.patience.Rest() // the node has a limit, which its answer names
				}
				return runSQL(s, q, format, raw)
			})
		},
	}
	o.Add(cmd.Flags())
	cmd.Flags().StringVar(&file, "file", "", "read the query from this file, and treat all arguments as ARGs")
	cmd.Flags().BoolVar(&watch, "watch", false, "print the result again whenever it changes")
	cmd.Flags().BoolVar(&slow, "slow", false, "list recent slow queries from all nodes instead of running a query")
	cmd.Flags().BoolVar(&raw, "raw", false, "with -o csv: do not escape formulas; use it for output that applications read, not spreadsheets")
	return cmd
}

// statement returns the query, and the words that are its arguments.
func (c *console) statement(file string, words []string) (statement string, args []string, err error) {
	switch {
	case file != "":
		statement, err = c.readStatement(file)
		return statement, words, err
	case len(words) == 0 || strings.TrimSpace(words[0]) == "":
		return "", nil, usage("QUERY is required; usage: firn sql 'SELECT …' [ARG…], or firn sql --file FILE")
	case words[0] == "-":
		statement, err = c.readStatement("-")
		return statement, words[1:], err
	case len(words) > 1 && strings.EqualFold(words[0], "select"):
		return "", nil, usage("the query is split into %d words; put it in quotes: firn sql 'SELECT …'", len(words))
	case strings.HasSuffix(words[0], ".sql") && !strings.ContainsAny(words[0], " \t\n"):
		return "", nil, usage("%.64q looks like a file, not a query; pass it with --file", words[0])
	}
	return words[0], words[1:], nil
}

// readStatement reads a file, or standard input for "-".
func (c *console) readStatement(path string) (string, error) {
	in := c.in
	if path != "-" {
		f, err := os.Open(path)
		if err != nil {
			return "", usage("%v", err)
		}
		defer f.Close()
		in = f
	}
	text, err := io.ReadAll(io.LimitReader(textfile.NewReader(in), firn.SQLBytesMax+1))
	switch shown := textfile.ShownPath(path); {
	case err != nil:
		return "", usage("%s cannot be read: %v", shown, err)
	case len(text) > firn.SQLBytesMax:
		return "", usage("%s exceeds the limit of %d bytes for a query; pass values as arguments", shown, firn.SQLBytesMax)
	case len(bytes.TrimSpace(text)) == 0:
		return "", usage("%s is empty; it must contain one SELECT statement", shown)
	case bytes.IndexByte(text, 0) >= 0:
		return "", usage("%s contains NUL bytes, so it may be UTF-16 or UTF-32; save it as UTF-8", shown)
	}
	if bytes.IndexByte(text, '\n') < 0 { // SQLite ends a comment only at a line feed
		text = bytes.ReplaceAll(text, []byte("\r"), []byte("\n"))
	}
	return string(text), nil
}

func runSQL(s *session, q firn.SQLQuery, format string, raw bool) error {
	if s.timeout > firn.SQLTimeMax {
		q.Timeout = s.timeout
	}
	result, err := s.db.SQL(s.ctx, q)
	if err != nil {
		return err
	}
	s.patience.Rest()
	if q.At.Kind() == firn.PointMoment && s.wantsNotes() {
		fmt.Fprintf(s.err, "firn: as of %s, position %d\n", q.At, result.Position)
	}
	switch format {
	case "csv":
		if !s.terminalOut { // a file keeps the bytes of its values
			s.print.W.Reset(s.out)
		}
		if raw {
			err = tabular.RawCSV(s.print.W, &result)
		} else {
			err = tabular.CSV(s.print.W, &result)
		}
	case "parquet":
		err = parquetout.WriteAnswer(s.out, tabular.DistinctNames(result.Columns), &result)
	default:
		err = s.print.Answer(&result)
	}
	if err == nil {
		err = s.print.Flush()
	}
	if isReaderGone(err) { // the rows that it has read need their warnings too
		s.warnAll(result.Warnings)
	}
	if err != nil {
		return err
	}
	if s.print.Format == "table" && s.terminalErr && result.Elapsed > 0 {
		_, _ = fmt.Fprintf(s.err, "(%s in %.1f ms)\n", plural(uint64(len(result.Rows)), "row"), jsonapi.Milliseconds(result.Elapsed))
	} else if s.print.Format == "table" && len(result.Rows) == 0 {
		_, _ = fmt.Fprintln(s.err, "firn: no rows")
	}
	s.warnAll(result.Warnings)
	return nil
}

// warnAll prints warnings on standard error.
func (s *session) warnAll(warnings []firn.SQLWarning) { s.warnNew(warnings, nil) }

// warnNew prints the warnings that were not shown before.
func (s *session) warnNew(warnings, shown []firn.SQLWarning) {
	for _, w := range warnings {
		if !slices.Contains(shown, w) {
			fmt.Fprintln(s.err, "firn: warning:", escape.Line(w.Message))
		}
	}
}

// clearScreen moves a terminal's cursor to the top, and erases what is shown.
const clearScreen = "\x1b[H\x1b[2J"

func runWatch(s *session, q firn.SQLQuery) error {
	s.patience.Rest() // the client says when the cluster is lost
	redraw := s.terminalOut && s.print.Format == "table"
	var shown []firn.SQLWarning
	hasResult := false
	for result, err := range s.db.WatchSQL(s.ctx, q) {
		if awaitsRepair := hasResult && errors.Is(err, firn.ErrProgram); err != nil && !awaitsRepair {
			return s.followed(err)
		}
		if hasResult = true; redraw {
			shown = nil
			fmt.Fprint(s.out, clearScreen)
		}
		if err != nil {
			fmt.Fprintln(s.err, "firn: the watch has stopped until this is repaired:", escape.Line(err.Error()))
		}
		if err := printWatched(s.print, &result, err); err != nil {
			return err
		}
		s.warnNew(result.Warnings, shown)
		shown = result.Warnings
	}
	return nil
}

func printWatched(p *output.Printer, result *firn.SQLResult, stop error) (err error) {
	switch {
	case p.Format == "json" && stop != nil:
		err = p.Line(jsonapi.Error(stop))
	case p.Format == "json":
		err = p.Line(jsonapi.AppendSQLResult(nil, result))
	case stop == nil:
		if err = p.Answer(result); err == nil {
			_, err = fmt.Fprintf(p.W, "(%s at position %d)\n", plural(uint64(len(result.Rows)), "row"), result.Position)
		}
	}
	if err != nil {
		return err
	}
	return p.Flush()
}
