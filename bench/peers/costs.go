package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"

	"golang.org/x/sys/unix"

	"github.com/firndb/firn/bench"
)

// costRow is a row of --costs: the processor time that a server spends on each call of one client.
type costRow struct {
	name, title string
	start       func(context.Context, place) (*costServer, error)
	isPeer      bool // it does not run Firn
}

// costServer is a running server, with its client.
type costServer struct {
	pid  int
	call func(context.Context) error
	stop func() error

	micros, rates []float64 // of each run
}

func (o options) costRows() []costRow {
	beside := "… beside " + bench.Grouped(float64(o.idle)) + " idle "
	return []costRow{
		{name: "append-tcp", title: "append over TCP", start: appendsBeside(nil)},
		{name: "idle-tcp", title: beside + "subscriptions over TCP", start: appendsBeside(idleOverTCP)},
		{name: "idle-http", title: beside + "subscriptions over HTTP", start: appendsBeside(idleOverHTTP)},
		{name: "idle-kurrentdb", title: beside + "subscriptions over KurrentDB's protocol", start: appendsBeside(idleOverKurrentDB)},
		{name: "append-http", title: "append over HTTP", start: appendsOverHTTP},
		{name: "query-http", title: "query for one row over HTTP", start: queriesOverHTTP},
		{name: "query-postgres", title: "… in PostgreSQL", start: queriesInPostgres, isPeer: true},
	}
}

// runCosts measures the rows that are named, or all, each on a server of its own.
func (o options) runCosts(ctx context.Context, w io.Writer, names []string) (err error) {
	chosen, err := chooseRows(o.costRows(), func(r costRow) string { return r.name }, names)
	if err != nil {
		return err
	}
	places, dir, err := o.temporaryPlaces()
	if err != nil {
		return err
	}
	var servers []*costServer
	defer func() {
		for _, s := range servers {
			err = errors.Join(err, s.stop())
		}
		err = errors.Join(err, os.RemoveAll(dir))
	}()
	var titles []string
	for _, r := range chosen {
		programs := []string{o.firn}
		if o.otherFirn != "" && !r.isPeer {
			programs = append(programs, o.otherFirn)
		}
		for i, program := range programs {
			at, err := places()
			if err != nil {
				return err
			}
			at.firn = program
			s, err := r.start(ctx, at)
			if err != nil {
				return fmt.Errorf("%s: %w", r.name, err)
			}
			servers, titles = append(servers, s), append(titles, r.title)
			if i > 0 {
				titles[len(titles)-1] += " (" + filepath.Base(program) + ")"
			}
		}
	}
	for range o.runs {
		for i, s := range servers {
			if err := s.measure(ctx, o.duration); err != nil {
				return fmt.Errorf("%s: %w", titles[i], err)
			}
		}
	}
	printCosts(w, titles, servers)
	return nil
}

// measure makes one run. Its warm-up is as long, so that idle subscriptions get checkpoints
// throughout a run of a second, and those of the previous server have ended.
func (s *costServer) measure(ctx context.Context, d time.Duration) error {
	if _, err := s.callFor(ctx, d); err != nil {
		return err
	}
	before, err := processorTime(s.pid)
	if err != nil {
		return err
	}
	began := time.Now()
	calls, err := s.callFor(ctx, d)
	if err != nil {
		return err
	}
	after, err := processorTime(s.pid)
	s.rates = append(s.rates, calls/time.Since(began).Seconds())
	s.micros = append(s.micros, float64((after-before).Microseconds())/calls)
	return err
}

func (s *costServer) callFor(ctx context.Context, d time.Duration) (calls float64, err error) {
	for began := time.Now(); err == nil && time.Since(began) < d; calls++ {
		err = s.call(ctx)
	}
	return calls, err
}

// processorTime returns what all threads of a process have used.
func processorTime(pid int) (time.Duration, error) {
	var used unix.Timespec
	err := unix.ClockGettime(int32(^pid<<3|2), &used) // the clock that clock_getcpuclockid returns on Linux
	return time.Duration(used.Nano()), err
}

func printCosts(w io.Writer, titles []string, servers []*costServer) {
	lines := [][]string{{"one client", "server's µs a call", "least", "most", "calls a second"}}
	for i, s := range servers {
		slices.Sort(s.micros)
		slices.Sort(s.rates)
		line, n := []string{titles[i]}, len(s.micros)
		for _, value := range []float64{s.micros[n/2], s.micros[0], s.micros[n-1], s.rates[n/2]} {
			line = append(line, bench.Grouped(value))
		}
		lines = append(lines, line)
	}
	printAligned(w, lines, true)
}
