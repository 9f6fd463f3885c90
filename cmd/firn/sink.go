package main

import (
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/escape"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/internal/connect/pgsink"
)

func newSinkCommand(c *console) *cobra.Command {
	cmd := cmdline.Parent("sink", "Replicate a view to a table in another database")
	cmd.AddCommand(newSinkPostgresCommand(c))
	return cmd
}

func newSinkPostgresCommand(c *console) *cobra.Command {
	var o pgsink.Options
	var allowIncomplete bool
	cmd := &cobra.Command{
		Use:   "postgres VIEW --to URL",
		Short: "Replicate a view to a PostgreSQL table",
		Long: `Keep a PostgreSQL table in sync with a view, until Ctrl-C. The sink creates the table,
and after a restart resumes where it stopped. If you start a second sink for the same
table, the second sink takes over.

If Firn or PostgreSQL is unreachable, the sink waits indefinitely, or for --timeout if
that flag is given.

The password can come from PGPASSWORD, ~/.pgpass or PGPASSFILE. Connection settings that
the URL omits are read from the other PG environment variables. See
firn docs guides/integrations.`,
		Example: `  firn sink postgres permits --to postgres://firn@db.example.com/reports
  firn sink postgres permits --to postgres:// --table city.permits --until-caught-up`,
		Args: cmdline.Args("VIEW"),
		RunE: func(cmd *cobra.Command, words []string) error {
			if o.View = words[0]; o.URL == "" {
				return usage("--to is required; use a URL such as postgres://user@host:5432/database")
			}
			if c.outlast(cmd); cmd.Flags().Changed("timeout") {
				o.Patience = c.timeout
			}
			err := c.connected(cmd, func(s *session) error { return runSink(s, s.feed(allowIncomplete), o) })
			if o.UntilCaughtUp {
				return err
			}
			return stopped(err)
		},
	}
	cmd.Flags().StringVar(&o.URL, "to", "", "database to write to, as a `URL` or as keyword=value pairs")
	cmd.Flags().StringVar(&o.Table, "table", "", "table to write to, as `NAME` or SCHEMA.NAME (default: the view's name)")
	cmd.Flags().BoolVar(&o.UntilCaughtUp, "until-caught-up", false, "exit once the table has caught up with the view")
	cmd.Flags().BoolVar(&allowIncomplete, "allow-incomplete", false, allowIncompleteFeed)
	return cmd
}

func runSink(s *session, feed pgsink.Feed, o pgsink.Options) error {
	s.patience.Rest() // the client says when the cluster is lost
	o.Erasures = s.db.FollowViewErasures
	o.Note = func(text string) { fmt.Fprintf(s.err, "firn: %s\n", escape.Line(text)) }
	o.Progress = (&sinkProgress{s: s, view: o.View, shownAt: s.now()}).show
	status, err := pgsink.Run(s.ctx, feed, o)
	if err != nil && !o.UntilCaughtUp {
		return s.followed(err)
	}
	if err != nil {
		return err
	}
	return s.print.Object(output.Text("table", status.Table), output.Number("rows", status.Total), output.Number("position", status.Position),
		output.Number("written", status.Written), output.Number("removed", status.Removed),
		output.Number("failed", status.Gaps.Failed), output.Number("partial", status.Gaps.Partial), output.Number("keyless", status.Gaps.Keyless))
}

const sinkProgressEvery = 10 * time.Second

// sinkProgress prints a line when the table has first caught up, and then at times while rows change.
type sinkProgress struct {
	s    *session
	view string

	shown    pgsink.Status
	shownAt  time.Time
	caughtUp bool

	warned   []firn.SQLWarning
	warnedAt time.Time
}

func (p *sinkProgress) show(st pgsink.Status) {
	if st.Stopped != "" { // the sink has said why
		p.caughtUp = false
		return
	}
	first := st.CaughtUp && !p.caughtUp
	moved := st.Written != p.shown.Written || st.Removed != p.shown.Removed || st.CaughtUp != p.shown.CaughtUp
	if due := moved && p.s.now().Sub(p.shownAt) >= sinkProgressEvery; due || first {
		p.shown, p.shownAt, p.caughtUp = st, p.s.now(), p.caughtUp || first
		state := fmt.Sprintf("%s at position %d", plural(st.Total, "row"), st.Position)
		if st.Staging {
			state = fmt.Sprintf("staged %d of %s", min(st.Staged, st.Total), plural(st.Total, "row"))
		}
		fmt.Fprintf(p.s.err, "firn: %s: %s; written %d, removed %d; lag %s\n", st.Table, state, st.Written, st.Removed, plural(st.Pending, "change"))
	}
	// The counts can grow with every event, so only a new kind of gap is named at once.
	warnings := st.Gaps.Warnings(p.view)
	if first || len(warnings) != len(p.warned) || p.s.now().Sub(p.warnedAt) >= sinkProgressEvery {
		p.s.warnNew(warnings, p.warned)
		p.warned, p.warnedAt = warnings, p.s.now()
	}
}
