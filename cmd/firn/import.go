package main

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/schollz/progressbar/v3"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/flags"
	"github.com/firndb/firn/cmd/firn/internal/importer"
	importfile "github.com/firndb/firn/cmd/firn/internal/importer/file"
	"github.com/firndb/firn/cmd/firn/internal/importer/kurrent"
	"github.com/firndb/firn/cmd/firn/internal/importer/mapping"
	"github.com/firndb/firn/cmd/firn/internal/importer/postgres"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/cmd/firn/internal/patience"
	"github.com/firndb/firn/internal/shell"
	"github.com/firndb/firn/internal/textfile"
)

const importHelp = `Append the events of a file, or of another running store, in their order.

A file is recognised by its content: JSON (lines, an array, pretty-printed), CSV,
TSV, PostgreSQL's COPY text, or the output of Kafka's console consumer and kcat; in
UTF-8 or UTF-16; plain or in gzip, zstd, bzip2, xz or zip. CloudEvents, firn read,
KurrentDB, Marten, Message DB, Rails Event Store and Axon need no flags. For other
columns, --stream, --type and the like each take a column, a member of one
(payload.type), the whole row (.), or a constant ('=OrderPlaced').

--from postgres://… reads the tables of Marten, Message DB or Rails Event Store.
With --follow it copies new events until Ctrl-C, then copies the rest. At the end
it compares the ids of each stream's events on both sides.

--from kurrentdb://… takes the connection string of KurrentDB's or EventStoreDB's
clients, with an admin; the password may be in KURRENTDB_PASSWORD. Events keep
their revisions and ids, streams their metadata and tombstones. Every stream is
then read on both sides and compared. --follow works in the same way.

An import that is interrupted continues where it stopped when it is started again,
without duplicates. Imports are told apart by the file's SHA-256, or by --name. A
name belongs to one file, which may grow.

With --keep-time, which --from implies, events are recorded under their own times.
That takes an empty store, because time never goes back in a store. Either way an
event's own time is kept as occurred.

If a file's format, encoding or columns are wrong, nothing is stored. A single wrong
line is left out, and so are later lines for the same stream. The exit status is 1
as long as lines are missing; importing the corrected file brings them.

A file that has its newest event first is refused; --reverse takes it. Rows that an
earlier import has stored are recognised, also after a spreadsheet has rewritten
100.10 as 100.1. If rows without an id are only similar to stored events, the import
stops before it stores anything, and --similar says what they are.`

type importOptions struct {
	importer.Options
	columns     mapping.Options
	path        string
	from, table string
	ignoreACL   bool
	reverse     bool
	anyOrder    bool   // --reverse=false was given
	command     string // that continues this import
}

func newImportCommand(c *console) *cobra.Command {
	var o importOptions
	cmd := &cobra.Command{
		Use:   "import FILE|-|--from URL",
		Short: "Append the events of a file, or of another event store",
		Long:  importHelp,
		Example: `  firn import permits.ndjson.gz --keep-time
  firn import orders.csv --stream order_no --category order --type what --data . --dry-run
  firn import --from postgres://app@db/shop --follow
  firn import --from 'kurrentdb://old:2113?tls=false' --follow
  firn export --addr old:7400 | firn import --addr new:7400 -`,
		Args: cmdline.Args("[FILE]"),
		RunE: func(cmd *cobra.Command, words []string) error {
			if err := o.complete(cmd, words); err != nil {
				return err
			}
			reached := false
			err := c.connected(cmd, func(s *session) error {
				reached = true
				s.patience.Rest() // the importer limits each of its calls
				return runImport(s, s.db, o)
			})
			if reached || !o.DryRun || !errors.Is(err, firn.ErrUnavailable) {
				return err
			}
			fmt.Fprintf(c.err, "firn: no node answers at %s; the dry run assumes an empty store\n", c.addr)
			return c.local(cmd, func(s *session) error { return runImport(s, firn.Memory().(importer.Store), o) })
		},
	}
	o.addFlags(cmd.Flags())
	return cmd
}

func (o *importOptions) addFlags(f *pflag.FlagSet) {
	f.StringVar(&o.Name, "name", "", "name of this import, whose file may grow (default: the file's SHA-256, or the source's name)")
	f.Uint64Var(&o.Rate, "rate", 0, "at most so many events a second (default: no limit)")
	f.IntVar(&o.Batch, "batch", 500, "at most so many events in one atomic append")
	f.BoolVar(&o.Strict, "strict", false, "stop at the first line that is wrong")
	f.BoolVar(&o.KeepTime, "keep-time", false, "record each event under its own time, as long as time does not go back (default with --from)")
	f.BoolVar(&o.Again, "again", false, "import from the first line, whatever was imported before")
	f.BoolVar(&o.DryRun, "dry-run", false, "say what would be stored and refused, and store nothing")
	f.BoolVar(&o.AllowGaps, "allow-gaps", false, "accept streams of which versions are missing")
	f.BoolVar(&o.IgnoreVersions, "ignore-versions", false, "accept any versions; a column of your own then does not decide the order")
	f.BoolVar(&o.reverse, "reverse", false, "read a file that has its newest event first from its end; --reverse=false keeps its order whatever the times say")
	f.StringVar(&o.Similar, "similar", "", "rows that are similar to stored events, but not the same: skip or append (default: stop before anything is stored)")

	f.StringVar(&o.from, "from", "", "read a running store instead of a file: postgres://user@host/database, kurrentdb://user@host:2113")
	f.StringVar(&o.table, "table", "", "with --from: the event table, as schema.table, if the database has several")
	f.BoolVar(&o.Follow, "follow", false, "with --from: copy new events until Ctrl-C or SIGTERM, then cut over")
	f.BoolVar(&o.ignoreACL, "ignore-acl", false, "with --from kurrentdb://: also import streams with an ACL, which Firn does not enforce")

	m := &o.columns
	f.StringVar(&m.Stream, "stream", "", "column with the stream's name")
	f.StringVar(&m.Type, "type", "", "column with the event's type")
	f.StringVar(&m.Data, "data", "", "column with the event's data")
	f.StringVar(&m.Time, "time", "", "column with the event's time")
	f.StringVar(&m.ID, "id", "", "column with the event's id")
	f.StringVar(&m.Metadata, "metadata", "", "column with the event's metadata")
	f.StringVar(&m.Version, "version", "", "column with the event's number in its stream")
	flags.AddList(f, &m.Tags, "tags", "column with a list of tags, or KEY=COLUMN for the tag KEY:VALUE; may be repeated (default: the column tags)")
	f.StringVar(&m.Category, "category", "", "put this and '-' before the names that --stream gives; without --stream, before those that are a GUID or have no '-'")
	f.StringVar(&m.TimeZone, "time-zone", "", "zone of times that name none: UTC, Europe/Berlin, +01:00")
	f.StringVar(&m.TimeFormat, "time-format", "", "format of times that begin with the day or the month, as for strptime: '%d.%m.%Y %H:%M'")
	f.StringVar(&m.ContentType, "content-type", "", "content type of the data column, if it is not JSON")
	f.StringVar(&m.Columns, "columns", "", "names of the columns of a table without a header, separated by commas")
}

// complete checks the flags, and sets what follows from them.
func (o *importOptions) complete(cmd *cobra.Command, words []string) error {
	o.path, o.Mapping = strings.Join(words, ""), o.columns.String()
	switch {
	case o.from == "" && len(words) == 0:
		return cmdline.Args("FILE")(cmd, words)
	case o.from != "" && (len(words) > 0 || o.columns.Columns != ""):
		return usage("--from takes neither a file nor --columns")
	case strings.Contains(o.path, "://"):
		return usage("a URL is no file; a running store is read with --from URL")
	case o.from == "" && (o.Follow || o.table != ""):
		return usage("--follow and --table need --from; a file that grows is imported again with the same --name")
	case o.from != "" && (o.reverse || o.Similar != ""):
		return usage("--reverse and --similar are for files; leave them out with --from")
	case !slices.Contains([]string{"", importer.SkipSimilar, importer.AppendSimilar}, o.Similar):
		return usage("--similar %.64q; want skip or append", o.Similar)
	case o.ignoreACL && !kurrent.IsURL(o.from):
		return usage("--ignore-acl needs --from kurrentdb://…")
	case kurrent.IsURL(o.from) && (o.Again || o.table != "" || o.Mapping != ""):
		return usage("KurrentDB's events are copied as they are, and once; leave out --again, --table and the flags for columns")
	case o.Follow && o.DryRun:
		return usage("a dry run cannot follow; leave out --follow or --dry-run")
	case o.Batch < 1 || o.Batch > importer.BatchMax:
		return usage("--batch %d; want 1 to %d", o.Batch, importer.BatchMax)
	}
	if o.anyOrder = cmd.Flags().Changed("reverse") && !o.reverse; o.reverse {
		o.Mapping = strings.TrimSpace(o.Mapping + " --reverse")
	}
	o.KeepTime = o.KeepTime || o.from != "" && !cmd.Flags().Changed("keep-time")
	words = append([]string{"import"}, words...)
	cmd.Flags().Visit(func(f *pflag.Flag) {
		switch value := f.Value.String(); {
		case slices.Contains([]string{"again", "token", "timeout"}, f.Name):
		case f.Name == "from":
			words = append(words, "--from", importer.ShownURL(value))
		case f.Value.Type() == "bool":
			words = append(words, strings.TrimSuffix("--"+f.Name+"="+value, "=true"))
		default:
			words = append(words, "--"+f.Name, value)
		}
	})
	o.command = shell.Command(words)
	return nil
}

func runImport(s *session, db importer.Store, o importOptions) error {
	display := importDisplay{console: s.console}
	o.Timeout, o.Now, o.Note, o.Progress = s.timeout, s.now, display.note, display.progress
	from := importFile
	if o.from != "" {
		from = importSource
	}
	r, err := from(s, db, &o)
	display.clear()
	if stopped, ok := errors.AsType[importer.Stopped](err); ok {
		if patience.IsCut(err) {
			err = fmt.Errorf("%s: %w", stopped.Where, patience.ErrInterrupted)
		}
		err = &failure{err: err, repeat: o.command}
	}
	if r == nil {
		return err
	}
	fields := []output.Field{
		output.Text("name", r.Name), output.Number("lines", r.Lines), output.Number("events", r.Events),
		output.Number("appended", r.Appended), output.Number("already_stored", r.AlreadyStored), output.Number("refused", r.Refused),
	}
	if o.KeepTime {
		fields = append(fields, output.Number("own_time", r.OwnTime))
	}
	if o.DryRun {
		fields = append(fields, output.Bool("dry_run", true))
	}
	return cmp.Or(err, s.print.Object(fields...))
}

func importFile(s *session, db importer.Store, o *importOptions) (*importer.Result, error) {
	f, err := importfile.Open(s.ctx, importfile.Options{
		Path: o.path, Stdin: s.in, Named: o.Name != "", Mapping: o.columns, Command: o.command, Reverse: o.reverse, AnyOrder: o.anyOrder,
	})
	if err != nil {
		return nil, err
	}
	defer f.Close()
	if prepare := f.Prepare; o.DryRun {
		f.Prepare = func(legacy bool) ([]string, error) {
			notes, err := prepare(legacy) // which finds the system that wrote the file
			return slices.Insert(notes, 0, fmt.Sprintf("firn: %s is %s", textfile.ShownPath(o.path), f.Format())), err
		}
	}
	return importer.FromFile(s.ctx, db, &f.File, o.Options)
}

func importSource(s *session, db importer.Store, o *importOptions) (_ *importer.Result, err error) {
	if kurrent.IsURL(o.from) {
		return kurrent.Import(s.ctx, db, kurrent.Options{
			Options: o.Options, URL: o.from, Password: s.env("KURRENTDB_PASSWORD"), IgnoreACL: o.ignoreACL,
		})
	}
	var source importer.Source
	switch scheme, _, _ := strings.Cut(o.from, "://"); scheme {
	case "postgres", "postgresql":
		source, err = postgres.Open(s.ctx, postgres.Options{URL: o.from, Table: o.table, Mapping: o.columns, Timeout: o.Timeout, Note: o.Note})
	default:
		err = usage("--from takes a URL like postgres://user@host:5432/database or kurrentdb://user@host:2113; from other databases, export the events as CSV or JSON and import the file")
	}
	if err != nil {
		return nil, err
	}
	defer source.Close()
	return importer.FromSource(s.ctx, db, source, o.Options)
}

// importDisplay shows notes, and on a terminal a progress bar below them.
type importDisplay struct {
	*console
	bar         *progressbar.ProgressBar
	done, total int64
}

func (d *importDisplay) note(line string) {
	d.clear()
	fmt.Fprintln(d.err, line)
}

func (d *importDisplay) progress(done, total int64) {
	if !d.terminalErr || done == d.done || total == 0 {
		return
	}
	if d.bar == nil || total != d.total {
		d.bar = output.NewBar(d.err, "import", total)
	}
	d.done, d.total = done, total
	d.bar.Set64(done)
}

func (d *importDisplay) clear() {
	if d.bar != nil {
		d.bar.Clear()
	}
}
