package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/firndb/firn/bench"
)

// options are what the command line says.
type options struct {
	duration  time.Duration // of one run
	runs      int           // of which a figure is the median
	size      int           // bytes of an event's data
	streams   int           // of 100 events, that those which read find
	events    int           // in the large store
	arrivals  int           // calls a second of decide-rate
	tagEvents int           // among which tag-load reads
	firn      string        // the binary that runs Firn's nodes
	otherFirn string        // a binary that is compared with it
	idle      int           // subscriptions in the rows of --costs
	accounts  int           // of the row ledger-many
	rate      int           // appends a second that deliver delivers
	dir       string        // where the stores lie
	messageDB string        // the npm package
	format    string
	turn      bench.Turn // of the systems of a row
}

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := run(ctx, os.Args[1:]); err != nil {
		if !errors.Is(err, flag.ErrHelp) {
			fmt.Fprintln(os.Stderr, "peers:", err)
		}
		stop()
		os.Exit(1)
	}
}

func run(ctx context.Context, args []string) (err error) {
	var o options
	var systemNames, rowNames, probe string
	var syncs, fill, ledgers, costs bool
	f := flag.NewFlagSet("peers", flag.ContinueOnError)
	f.StringVar(&systemNames, "systems", "", "which, with commas between them (default: all but firn-kurrentdb, firn-kurrentdb-calls, pebble and raft)")
	f.StringVar(&rowNames, "rows", "", "which, with commas between them (default: all but tag-load)")
	f.IntVar(&o.runs, "runs", 3, "of which a figure is the median")
	f.DurationVar(&o.duration, "duration", time.Second, "of one run")
	f.IntVar(&o.size, "size", 256, "bytes of an event's data")
	f.IntVar(&o.streams, "streams", 1000, "of 100 events, in the small store")
	f.IntVar(&o.events, "events", 6_000_000, "in the large store, which is filled once and kept in --dir")
	f.IntVar(&o.arrivals, "arrivals", 300, "calls a second of decide-rate")
	f.IntVar(&o.tagEvents, "tag-events", 10_000_000, "among which tag-load reads the 100 of one tag")
	f.StringVar(&o.firn, "firn", "firn", "the binary that runs Firn's nodes")
	f.IntVar(&o.rate, "rate", 1000, "appends a second that deliver delivers")
	f.StringVar(&o.dir, "dir", ".", "where the stores lie; on a disk, and open to all users if PostgreSQL is to use it")
	f.StringVar(&o.messageDB, "message-db", "node_modules/@eventide/message-db", "the npm package of Message DB")
	f.StringVar(&o.format, "o", "table", "table, or json: one line a figure, as soon as it is there")
	f.BoolVar(&ledgers, "ledgers", false, "measure the rows of ledgers instead, which have their own systems")
	f.IntVar(&o.accounts, "accounts", 1_000_000, "of the row ledger-many")
	f.StringVar(&o.otherFirn, "other-firn", "", "a binary to compare with --firn; the same one shows the noise")
	f.BoolVar(&costs, "costs", false, "measure the server's processor time for a lone call instead")
	f.IntVar(&o.idle, "idle", 2000, "subscriptions in the rows idle-… of --costs")
	f.BoolVar(&fill, "fill", false, "measure nothing; fill the large stores")
	f.BoolVar(&syncs, "syncs", false, "measure nothing; show with strace that each acknowledged append was synced")
	f.StringVar(&probe, "probe", "", "used by --syncs: append to this system, SYSTEM/NODES, and end")
	if err := f.Parse(args); err != nil {
		return err
	}
	if o.dir, err = filepath.Abs(o.dir); err != nil {
		return err
	}
	if o.messageDB, err = filepath.Abs(o.messageDB); err != nil {
		return err
	}
	chosen, err := selected(words(systemNames))
	if err != nil {
		return err
	}
	if o.otherFirn != "" {
		chosen = append(chosen, otherFirnSystem(o.otherFirn))
	}
	switch {
	case f.NArg() > 0:
		return fmt.Errorf("%q is not a flag", f.Arg(0))
	case o.format != "table" && o.format != "json":
		return fmt.Errorf("-o %s; want table or json", o.format)
	case o.events < bench.StreamEvents || o.streams < 1 || o.arrivals < 1:
		return fmt.Errorf("--events %d, --streams %d, --arrivals %d; give at least %d, 1 and 1", o.events, o.streams, o.arrivals, bench.StreamEvents)
	case o.size < 1 || o.size > bench.SizeMax:
		return fmt.Errorf("--size %d; give 1 to %d", o.size, bench.SizeMax)
	case o.accounts < 2:
		return fmt.Errorf("--accounts %d; give at least 2", o.accounts)
	case ledgers && systemNames != "":
		return errors.New("--ledgers has its own systems; leave out --systems")
	case costs && (ledgers || systemNames != "" || o.format != "table"):
		return errors.New("--costs has its own systems and table; leave out --ledgers, --systems and -o")
	case costs && (o.runs < 1 || o.idle < 1 || o.duration < time.Millisecond):
		return fmt.Errorf("--runs %d, --idle %d, --duration %v; give at least 1, 1 and 1ms", o.runs, o.idle, o.duration)
	case probe != "":
		return o.probe(ctx, probe)
	case bench.InMemory(o.dir):
		return fmt.Errorf("%s is in memory: its syncs cost nothing (--dir takes another directory)", o.dir)
	case costs:
		return o.runCosts(ctx, os.Stdout, words(rowNames))
	case fill:
		return o.fillLarge(ctx, chosen)
	case syncs:
		return o.showSyncs(ctx, os.Stdout, chosen)
	}
	o.turn = bench.NewTurn()
	if ledgers {
		return o.print(func(emit func(figure) error) error { return o.runLedgers(ctx, words(rowNames), emit) }, printLedgerSummary)
	}
	chosenRows, err := selectedRows(words(rowNames))
	if err != nil {
		return err
	}
	return o.print(func(emit func(figure) error) error { return runAll(ctx, o, chosen, chosenRows, emit) }, printSummary)
}

// print measures and prints. The figures so far are printed also where the run ends early.
func (o options) print(measure func(emit func(figure) error) error, summary summaryPrinter) error {
	var figures []figure
	failed := 0
	err := measure(func(f figure) error {
		if f.LastError != nil {
			fmt.Fprintf(os.Stderr, "%s, %s: %d calls failed; the last: %v\n", f.Row, f.System, f.Errors, f.LastError)
		}
		if f.Missing != "" || f.Errors > 0 {
			failed++
		}
		if o.format == "json" {
			line, err := json.Marshal(f)
			if err != nil {
				return err
			}
			_, err = fmt.Println(string(line))
			return err
		}
		figures = append(figures, f)
		what := bench.Grouped(f.EventsPerS) + "/s"
		if f.Missing != "" {
			what = f.Missing
		}
		fmt.Fprintf(os.Stderr, "%s %s, %s: %s\n", time.Now().Format(time.TimeOnly), f.Row, f.System, what)
		return nil
	})
	if len(figures) > 0 {
		err = errors.Join(err, printTables(os.Stdout, o, figures, summary))
	}
	if err == nil && failed > 0 {
		err = fmt.Errorf("%s could not be measured, or had failed calls", plural(failed, "figure"))
	}
	return err
}

func words(list string) []string {
	return strings.FieldsFunc(list, func(c rune) bool { return c == ',' || c == ' ' })
}
