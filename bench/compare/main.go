// Command compare measures Firn beside PostgreSQL.
//
//	go run ./bench/compare ledgers --firn ./firn        constraints beside a CHECK
//	go run ./bench/compare clients --firn ./firn        each language's client beside its drivers
//	go run ./bench/compare projections --firn ./firn    projection runners beside plain loops
//
// It needs Linux and PostgreSQL's server, and runs in the root of the repository.
// docs/internals/benchmarks.md has the methods.
package main

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"

	"github.com/spf13/pflag"

	"github.com/firndb/firn/bench"
)

// options choose and size the workloads of a comparison.
type options struct {
	workloads, languages []string // nil: all
	events               int      // 0: the comparison's default
	accounts             int
}

var comparisons = map[string]func(context.Context, *bench.Runner, options) error{
	"ledgers":     compareLedgers,
	"clients":     compareClients,
	"projections": compareProjections,
}

func main() {
	var o options
	pflag.StringSliceVar(&o.workloads, "workloads", nil, "workloads to run (default: all)")
	pflag.StringSliceVar(&o.languages, "languages", nil, "languages of clients (default: all)")
	pflag.IntVar(&o.events, "events", 0, "events that are stored first (default: 300000 for clients, 50000 for projections)")
	pflag.IntVar(&o.accounts, "accounts", 1_000_000, "accounts of ledger-many")
	bench.Main(5, func(ctx context.Context, r *bench.Runner) error {
		compare := comparisons[pflag.Arg(0)]
		if compare == nil || pflag.NArg() > 1 {
			return errors.New("name one comparison: ledgers, clients or projections")
		}
		if err := os.Setenv("FIRN_CONTEXT", ""); err != nil { // the current one may be production
			return err
		}
		return r.Scope(ctx, pflag.Arg(0), func(ctx context.Context, r *bench.Runner) error { return compare(ctx, r, o) })
	})
}

// buildProgram runs the script `prepare DIR` of a directory below bench, which writes DIR/start.
func buildProgram(ctx context.Context, r *bench.Runner, source string) (start string, _ error) {
	dir := filepath.Join(r.Dir, source)
	_, err := bench.Output(exec.CommandContext(ctx, filepath.Join("bench", source, "prepare"), dir))
	return filepath.Join(dir, "start"), err
}
