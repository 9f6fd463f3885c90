package main

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/bench"
)

// driver is a way to reach a database. The program in bench/projections is started with its name
// and with loop or runner. It catches up, and prints the seconds, the sum of the table, and kB.
type driver string

func (d driver) String() string { return string(d) }

var drivers = []driver{"psycopg", "asyncio", "sqlalchemy", "orm", "sqlite3", "pg"}

func compareProjections(ctx context.Context, r *bench.Runner, o options) error {
	events, faults := cmp.Or(o.events, 50_000), r.Faults()
	faults.Add(events < 1, "--events %d is out of range; use 1 or more", events)
	chosen := bench.Choose(&faults, "workload", drivers, o.workloads)
	if err := faults.Err(); err != nil {
		return err
	}
	start, err := buildProgram(ctx, r, "projections")
	if err != nil {
		return err
	}
	node, err := r.StartFirn(ctx, bench.ClusterOptions{})
	if err != nil {
		return err
	}
	dir := filepath.Join(r.Dir, "postgres")
	postgres, err := r.StartPostgres(ctx, dir, "C.UTF-8", "unix_socket_directories="+dir)
	if err != nil {
		return err
	}
	if err := bench.AppendEach(ctx, node, events, 10, func(n int) firn.Write {
		return firn.To(fmt.Sprint("account-", n%10_000), firn.Any, firn.Draft{Type: "Posted", Data: []byte(`{"delta":1}`)})
	}); err != nil {
		return err
	}
	env := append(os.Environ(), "FIRN_URL=http://"+node.HTTP[0], "PGHOST="+dir, "PGPORT="+postgres.Port, "PGUSER=postgres", "PGDATABASE=postgres")
	catchUp := func(d driver, way string) bench.Contender {
		return bench.Contender{Name: way, Run: func(ctx context.Context, _ bench.Turn) (m bench.Measured, err error) {
			if err := postgres.Exec(ctx, "DROP SCHEMA public CASCADE", "CREATE SCHEMA public"); err != nil {
				return m, err
			}
			cmd := exec.CommandContext(ctx, start, d.String(), way)
			cmd.Env = env
			if cmd.Dir, err = os.MkdirTemp(r.Dir, ""); err != nil { // for SQLite's file
				return m, err
			}
			return runCatchUp(cmd, events)
		}}
	}
	for _, d := range chosen {
		if err := r.Race(ctx, d.String(), catchUp(d, "loop"), catchUp(d, "runner")); err != nil {
			return err
		}
	}
	return nil
}

func runCatchUp(cmd *exec.Cmd, events int) (m bench.Measured, _ error) {
	printed, err := bench.Output(cmd)
	if err != nil {
		return m, err
	}
	var seconds float64
	var kilobytes uint64
	if _, err := fmt.Sscan(printed, &seconds, &m.Units, &kilobytes); err != nil || m.Units != int64(events) {
		return m, fmt.Errorf("%s printed %q; want its seconds, the sum %d and its kB", cmd, printed, events)
	}
	m.Elapsed, m.After.ClientMemory = time.Duration(seconds*float64(time.Second)), kilobytes<<10
	return m, nil
}
