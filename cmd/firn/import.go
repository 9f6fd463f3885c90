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
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/cmd/firn/internal/patience"
	"github.com/firndb/firn/internal/connect/importer"
	importfile "github.com/firndb/firn/internal/connect/importer/file"
	"github.com/firndb/firn/internal/connect/importer/kurrent"
	"github.com/firndb/firn/internal/connect/importer/mapping"
	"github.com/firndb/firn/internal/connect/importer/postgres"
	"github.com/firndb/firn/internal/encoding/textfile"
	"github.com/firndb/firn/internal/shell"
)

const importHelp = `Import events, in their original order, from a file or from another running event store.

The file format is detected from the content: JSON (lines, an array or pretty-printed
objects), CSV, TSV, PostgreSQL's COPY text, or the output of Kafka's console consumer or
kcat. The file can be UTF-8 or UTF-16, and can be compressed with gzip, zstd, bzip2, xz
or zip.

CloudEvents, the output of firn read, and exports from KurrentDB, Marten, Message DB,
Rails Event Store and Axon need no flags. For other layouts, map the columns with
--stream, --type and the related flags. Each takes a column, a field within a column
(payload.type), the whole row (.), or a constant ('=OrderPlaced').

--from postgres://… reads the tables of Marten, Message DB or Rails Event Store. With
--follow, the import keeps copying new events until Ctrl-C, and then copies the
remaining events. It finishes by comparing the event ids of each stream on both sides.

--from kurrentdb://… takes a KurrentDB or EventStoreDB connection string for an admin
user. The password can be in KURRENTDB_PASSWORD instead. Events keep their revisions and
ids, and streams keep their metadata and tombstones. Every stream is then read on both
sides and compared. --follow works as it does for PostgreSQL.

If an import is interrupted, run it again: it resumes where it stopped, without creating
duplicates. An import is identified by the file's SHA-256, or by --name. A name belongs
to one file, which may grow between runs.

With --keep-time, which --from implies, events are recorded under their original times.
This requires an empty store, because time never goes backwards in a store. With or
without the flag, the original time is kept in the "occurred" field.

If a file's format, encoding or columns are wrong, nothing is stored. The import stops
at an invalid line, with exit status 1. Correct or delete the line, and run the same
command again to resume. --dry-run lists the invalid lines.

The import also stops before it would put an event after a newer one of its stream,
unless you pass --allow-older. For a file that lists its newest event first, pass
--reverse.

Rows that an earlier import stored are recognised, even if a spreadsheet has rewritten
100.10 as 100.1. If rows without an id are similar but not identical to stored events,
the import stops before it stores anything. Use --similar to skip or append those rows.

See firn docs guides/importing for the steps, and firn docs reference/imports for the exact
rules.`

type importOptions struct {
	importer.Options
	columns     mapping.Options
	path        string
	from, table string
	ignoreACL   bool
	reverse     bool
	command     string // that continues this import
}

func newImportCommand(c *console) *cobra.Command {
	var o importOptions
	cmd := &cobra.Command{
		Use:   "import FILE|-|--from URL",
		Short: "Import events from a file or another event store",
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
			fmt.Fprintf(c.err, "firn: no node responds at %s; the dry run assumes an empty store\n", c.addr)
			return c.local(cmd, func(s *session) error { return runImport(s, firn.Memory().(importer.Store), o) })
		},
	}
	o.addFlags(cmd.Flags())
	return cmd
}

func (o *importOptions) addFlags(f *pflag.FlagSet) {
	f.StringVar(&o.Name, "name", "", "name that identifies this import, so that its file can grow between runs (default: the file's SHA-256, or the source's name)")
	f.Uint64Var(&o.Rate, "rate", 0, "maximum number of events per second (default: no limit)")
	f.IntVar(&o.Batch, "batch", 500, "maximum number of events per atomic append")
	f.BoolVar(&o.KeepTime, "keep-time", false, "record each event under its original time, as long as time does not go backwards (default with --from)")
	f.BoolVar(&o.Again, "again", false, "start from the first line, regardless of what was imported before")
	f.BoolVar(&o.DryRun, "dry-run", false, "report what would be stored and rejected, without storing anything")
	f.BoolVar(&o.AllowOlder, "allow-older", false, "append an event even if its stream has a newer one, in the store or earlier in the file")
	f.BoolVar(&o.AllowGaps, "allow-gaps", false, "accept streams with missing versions")
	f.BoolVar(&o.IgnoreVersions, "ignore-versions", false, "accept any version numbers; in a custom layout, the version column then does not determine the order")
	f.BoolVar(&o.reverse, "reverse", false, "read the file backwards, for a file that lists its newest event first; --reverse=false keeps the file order regardless of the times")
	f.StringVar(&o.Similar, "similar", "", "what to do with rows that are similar but not identical to stored events: skip or append (default: stop before storing anything)")

	f.StringVar(&o.from, "from", "", "URL of a running store to read instead of a file: postgres://user@host/database or kurrentdb://user@host:2113")
	f.StringVar(&o.table, "table", "", "with --from: event table to read, as schema.table, if the database has several")
	f.BoolVar(&o.Follow, "follow", false, "with --from: keep copying new events until Ctrl-C or SIGTERM, then finish the cut-over")
	f.BoolVar(&o.ignoreACL, "ignore-acl", false, "with --from kurrentdb://: also import streams that have an ACL, which Firn does not enforce")

	m := &o.columns
	f.StringVar(&m.Stream, "stream", "", "column that holds the stream name")
	f.StringVar(&m.Type, "type", "", "column that holds the event type")
	f.StringVar(&m.Data, "data", "", "column that holds the event data")
	f.StringVar(&m.Time, "time", "", "column that holds the event time")
	f.StringVar(&m.ID, "id", "", "column that holds the event id")
	f.StringVar(&m.Metadata, "metadata", "", "column that holds the event metadata")
	f.StringVar(&m.Version, "version", "", "column that holds the event's sequence number within its stream")
	flags.AddList(f, &m.Tags, "tags", "column that holds a list of tags, or KEY=COLUMN to create the tag KEY:VALUE; may be repeated (default: the tags column)")
	f.StringVar(&m.Category, "category", "", "category to put before the stream names from --stream, joined with '-'; without --stream, applies only to names that are GUIDs or contain no '-'")
	f.StringVar(&m.TimeZone, "time-zone", "", "time zone for times that have none, such as UTC, Europe/Berlin or +01:00")
	f.BoolVar(&m.GuessTimes, "guess-times", false, "accept local times that daylight saving repeats or skips; they may be off by an hour")
	f.StringVar(&m.TimeFormat, "time-format", "", "strptime format for times that begin with the day or the month, such as '%d.%m.%Y %H:%M'")
	f.StringVar(&m.ContentType, "content-type", "", "content type of the data column, if it is not JSON")
	f.StringVar(&m.Columns, "columns", "", "comma-separated column names, for a table without a header row")
}

// complete checks the flags, and sets what follows from them.
func (o *importOptions) complete(cmd *cobra.Command, words []string) error {
	o.path, o.Mapping = strings.Join(words, ""), o.columns.String()
	switch {
	case o.from == "" && len(words) == 0:
		return cmdline.Args("FILE")(cmd, words)
	case o.from != "" && (len(words) > 0 || o.columns.Columns != ""):
		return usage("--from cannot be combined with a file or --columns")
	case strings.Contains(o.path, "://"):
		return usage("the argument is a URL, not a file; to import from a running store, use --from URL")
	case o.from == "" && (o.Follow || o.table != ""):
		return usage("--follow and --table require --from; if a file has grown, import it again with the same --name")
	case o.from != "" && (o.reverse || o.Similar != ""):
		return usage("--reverse and --similar apply only to files, and cannot be combined with --from")
	case !slices.Contains([]string{"", importer.SkipSimilar, importer.AppendSimilar}, o.Similar):
		return usage("--similar %.64q is not valid; use skip or append", o.Similar)
	case o.ignoreACL && !kurrent.IsURL(o.from):
		return usage("--ignore-acl needs --from kurrentdb://…")
	case kurrent.IsURL(o.from) && (o.Again || o.table != "" || o.Mapping != ""):
		return usage("KurrentDB events are copied unchanged, and only once; omit --again, --table and the column flags")
	case kurrent.IsURL(o.from) && (o.AllowOlder || o.AllowGaps || o.IgnoreVersions):
		return usage("KurrentDB events keep their revisions; omit --allow-older, --allow-gaps and --ignore-versions")
	case o.Follow && o.DryRun:
		return usage("--follow cannot be combined with --dry-run")
	case o.Batch < 1 || o.Batch > importer.BatchMax:
		return usage("--batch %d is out of range; use 1 to %d", o.Batch, importer.BatchMax)
	}
	if o.KeepOrder = cmd.Flags().Changed("reverse") && !o.reverse; o.reverse {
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
		s.noteUncheckedImport()
		fields = append(fields, output.Bool("dry_run", true))
	}
	return cmp.Or(err, s.print.Object(fields...))
}

func importFile(s *session, db importer.Store, o *importOptions) (*importer.Result, error) {
	f, err := importfile.Open(s.ctx, importfile.Options{
		Path: o.path, Stdin: s.in, Named: o.Name != "", Mapping: o.columns, Command: o.command, Reverse: o.reverse, AnyOrder: o.KeepOrder || o.AllowOlder && !o.reverse,
	})
	if err != nil {
		return nil, err
	}
	defer f.Close()
	if prepare := f.Prepare; o.DryRun {
		f.Prepare = func() ([]string, error) {
			notes, err := prepare() // which finds the system that wrote the file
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
