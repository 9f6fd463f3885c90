package bench

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"syscall"
	"time"

	"github.com/spf13/pflag"
)

// Main is the main function of a command that compares systems. It adds the runner's flags to
// those of [pflag.CommandLine], and exits if run fails.
func Main(runs int, run func(context.Context, *Runner) error) {
	r := &Runner{Table: &Table{W: os.Stdout}}
	pflag.StringVar(&r.Firn, "firn", "firn", "the executable that runs Firn's nodes")
	pflag.StringVar(&r.Dir, "dir", "/var/tmp", "directory for the stores, on the disk to measure; PostgreSQL's user must be able to enter it")
	pflag.IntVar(&r.Runs, "runs", runs, "number of runs per result; the median is reported")
	pflag.DurationVar(&r.Duration, "duration", time.Second, "duration of each run")
	pflag.BoolVar(&r.Table.JSON, "json", false, "print each result as a line of JSON")
	pflag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := r.checkDisk()
	if err == nil {
		err = run(ctx, r)
	}
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// checkDisk refuses a directory whose syncs cost nothing, and says what the results depend on.
func (r *Runner) checkDisk() (err error) {
	if r.Dir, err = filepath.Abs(r.Dir); err != nil {
		return err
	}
	if InMemory(r.Dir) {
		return fmt.Errorf("%s is in memory, so its syncs cost nothing; choose another directory with --dir", r.Dir)
	}
	file, err := openFileFloor(r.Dir, 1<<20)
	if err != nil {
		return err
	}
	if sync, err := file.syncTime(); err == nil {
		m := ThisMachine()
		fmt.Fprintf(os.Stderr, "%s, %d cores, %s. The disk syncs %s times a second.\n", m.CPU, m.Cores, m.OS, Grouped(1/sync.Seconds()))
	}
	return file.close()
}
