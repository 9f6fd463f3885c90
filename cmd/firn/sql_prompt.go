package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/contexts"
	"github.com/firndb/firn/cmd/firn/internal/flags"
	"github.com/firndb/firn/cmd/firn/internal/patience"
	"github.com/firndb/firn/cmd/firn/internal/sqlprompt"
	"github.com/firndb/firn/internal/encoding/times"
)

const promptHelp = `End a statement with a semicolon. Tab completes, Ctrl-R searches the history,
and Ctrl-C cancels.

  \d          list the tables
  \d TABLE    list the columns of a table
  \at POINT   query as of a point in time, such as yesterday or @120
  \at         query the present again
  \q          quit
`

// sqlPrompt runs what is typed at the prompt of firn sql.
type sqlPrompt struct {
	*session
	template firn.SQLQuery // with the flags, and the point in time of \at
	format   string
	raw      bool
	timed    bool // --timeout applies to statements
}

func (c *console) promptForSQL(cmd *cobra.Command, o *flags.SQL, raw bool) error {
	switch {
	case cmd.Flags().Changed("arg"):
		return usage("--arg needs a QUERY; at the prompt, write the values into the statement")
	case c.output == "parquet":
		return errParquetOnTerminal
	}
	template, err := o.Query(c.nowFor(cmd.Flag("at").Value.String()), "SELECT 1", nil)
	if err != nil {
		return err
	}
	p := &sqlPrompt{template: template, format: c.output, raw: raw, timed: cmd.Flags().Changed("timeout")}
	if c.output == "csv" {
		c.output = "text"
	}
	return c.connected(cmd, p.run)
}

func (p *sqlPrompt) run(s *session) error {
	s.patience.Rest()
	// Ctrl-C ends the command's context, but here it must only cancel a statement.
	ctx, stop := signal.NotifyContext(context.WithoutCancel(s.ctx), syscall.SIGTERM)
	defer stop()
	p.session = &session{console: s.console, ctx: ctx, db: s.db}

	terminal, err := sqlprompt.Open(sqlSchema{p.db}, lookupTimeout, p.prompt)
	if err != nil {
		return err
	}
	defer terminal.Close()
	if path := p.historyFile(); path != "" {
		if err := terminal.KeepHistory(path); err != nil {
			p.warn(fmt.Sprintf("the history will not be saved: %v; set FIRN_SQL_HISTORY to another file, or to off", err))
		}
	}
	_, _ = fmt.Fprintln(p.err, `End a statement with a semicolon. Type \? for help, and \q to quit.`)
	for ctx.Err() == nil {
		inputs, err := terminal.Read(ctx)
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		// After an error, the rest of a paste is skipped: it may rely on a \at that has failed.
		for _, input := range inputs {
			if err := p.runInput(input); errors.Is(err, errStopped) {
				return nil
			} else if err != nil {
				_, _ = fmt.Fprintf(p.err, "firn: %s\n", errorText(err))
				break
			}
		}
	}
	return nil
}

// historyFile returns "" if no history is to be saved.
func (p *sqlPrompt) historyFile() string {
	path, dir := p.env("FIRN_SQL_HISTORY"), contexts.UserDir(p.env)
	switch {
	case isOn(path):
		return path
	case path != "" || dir == "":
		return ""
	}
	return filepath.Join(string(dir), "sql-history")
}

func (p *sqlPrompt) prompt() string {
	name := cmp.Or(p.contexts.inUse, "firn")
	if !p.template.At.IsZero() {
		name += " at " + p.template.At.String()
	}
	return name + "> "
}

// runInput runs a statement or a command in a session of its own.
func (p *sqlPrompt) runInput(input string) (err error) {
	ctx, stop := signal.NotifyContext(p.ctx, sqlprompt.CancelSignals...)
	defer stop()
	timer := patience.New(ctx, p.timeout)
	defer timer.Stop()
	s := &session{console: p.console, ctx: timer.Context(), db: p.db, patience: timer}
	s.width, _, _ = term.GetSize(int(os.Stdout.Fd())) // the window may have been resized
	if s.print, err = s.newPrinter(); err != nil {
		return err
	}
	if sqlprompt.IsCommand(input) {
		return timer.Explain(p.runCommand(s, input))
	}
	if !p.timed {
		timer.Rest()
	}
	q := p.template
	q.SQL = input
	return timer.Explain(runSQL(s, q, p.format, p.raw))
}

// runCommand also takes the spellings of psql and sqlite3.
func (p *sqlPrompt) runCommand(s *session, input string) error {
	name := strings.Fields(input)[0]
	argument := strings.Trim(input[len(name):], " \t'\"")
	switch strings.ToLower(strings.TrimLeft(name, `\.`)) {
	case "q", "quit", "exit":
		return errStopped
	case "?", "h", "help":
		_, err := fmt.Fprint(s.out, promptHelp)
		return err
	case "d", "dt", "tables", "schema":
		if argument == "" {
			return printTables(s)
		}
		return printColumns(s, argument)
	case "at":
		at, err := times.ParsePoint(`\at`, argument, false, s.storeNow())
		if err == nil {
			p.template.At = at
		}
		return err
	}
	return usage(`there is no command %.64s; type \? for a list`, name)
}
