package main

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"

	"github.com/firndb/firn/bench"
)

// language has a directory in bench/clients. Its program is started with a system's name, the
// server's URL and the most connections to PostgreSQL. For each line `WORKLOAD NAME COUNT CALLERS`
// of input, it does that work, and prints how many items it has handled and the sum of the
// quantities that it has read.
type language struct {
	name    string
	systems []string // the names of Firn's begin with firn
	warmUps int      // compilers need tens of thousands of calls
}

func (l language) String() string { return l.name }

var languages = []language{
	{"typescript", []string{"firn", "pg", "postgres"}, 10},
	{"python", []string{"firn", "firn-async", "psycopg", "asyncpg"}, 2},
	{"java", []string{"firn", "jdbc"}, 25},
}

const (
	feedStreams    = 1000
	loadedStreams  = 100
	loadedEvents   = 100
	decidedEvents  = 20
	connectionsMax = "64" // one for each caller
)

type clientWorkload struct {
	name, call string // the programs know the call
	firstCount int
	callers    int
	items      int    // for each count
	eventsRead int    // for each item
	reads      string // a category that is there; "": each run gets a new name
}

func (w clientWorkload) String() string { return w.name }

var clientWorkloads = []clientWorkload{
	{name: "append-64", call: "append", firstCount: 640, callers: 64, items: 1},
	{name: "append", call: "append", firstCount: 100, callers: 1, items: 1},
	{name: "load", call: "load", firstCount: 50, callers: 1, items: loadedEvents, eventsRead: 1, reads: "loaded"},
	{name: "decide", call: "decide", firstCount: 100, callers: 1, items: 1, eventsRead: decidedEvents},
	{name: "catchup", call: "catchup", firstCount: 5000, callers: 1, items: 1, eventsRead: 1, reads: "feed"},
	{name: "group", call: "group", firstCount: 1000, callers: 1, items: 1, eventsRead: 1},
	// The last one, so that Firn's appends do not pay for a view.
	{name: "query", call: "query", firstCount: 200, callers: 1, items: 1, eventsRead: 1},
}

func compareClients(ctx context.Context, r *bench.Runner, o options) error {
	events, faults := cmp.Or(o.events, 300_000), r.Faults()
	faults.Add(events < 10_000 || events%feedStreams != 0, "--events %d is not valid; use a multiple of %d from 10000", events, feedStreams)
	workloads := bench.Choose(&faults, "workload", clientWorkloads, o.workloads)
	chosen := bench.Choose(&faults, "language", languages, o.languages)
	if err := faults.Err(); err != nil {
		return err
	}
	node, postgres, err := startOrderServers(ctx, r, events)
	if err != nil {
		return err
	}
	var programs []*program
	for _, l := range chosen {
		start, err := buildProgram(ctx, r, "clients/"+l.name)
		if err != nil {
			return err
		}
		r.WarmUps = max(r.WarmUps, l.warmUps)
		for _, system := range l.systems {
			p := &program{language: l, system: system, server: postgres}
			if strings.HasPrefix(system, "firn") {
				p.server = node
			}
			if err := p.start(ctx, r, exec.Command(start, system, p.server.url(), connectionsMax)); err != nil {
				return err
			}
			programs = append(programs, p)
		}
	}
	for _, w := range workloads {
		if w.call == "query" {
			if err := errors.Join(node.createOrders(ctx), postgres.createOrders(ctx)); err != nil {
				return err
			}
		}
		var contenders []bench.Contender
		for _, p := range programs {
			contenders = append(contenders, p.contender(w, events))
		}
		if err := r.Race(ctx, w.name, contenders...); err != nil {
			return err
		}
	}
	return nil
}

// program is one system of one language, in its own process.
type program struct {
	language language
	system   string
	server   orderServer
	process  *bench.Process
	in       io.Writer
	out      *bufio.Reader
	runs     int
}

func (p *program) start(ctx context.Context, r *bench.Runner, cmd *exec.Cmd) error {
	in, err := cmd.StdinPipe()
	if err != nil {
		return err
	}
	out, err := cmd.StdoutPipe()
	if err != nil {
		return err
	}
	context.AfterFunc(ctx, func() { out.Close() })
	p.in, p.out = in, bufio.NewReader(out)
	cmd.Stderr = os.Stderr
	p.process, err = r.Start(cmd, os.Kill)
	return err
}

// contender sizes each run by the rate of the one before.
func (p *program) contender(w clientWorkload, countMax int) bench.Contender {
	count := w.firstCount
	return bench.Contender{Name: p.language.name + " " + p.system, Run: func(ctx context.Context, t bench.Turn) (m bench.Measured, err error) {
		if t.Round < -p.language.warmUps {
			return m, nil
		}
		p.runs++
		name := cmp.Or(w.reads, fmt.Sprint(p.language.name, strings.ReplaceAll(p.system, "-", ""), p.runs))
		run := func() error {
			m, err = bench.Meter(p.usage).Time(ctx, func() (int, error) { return p.work(w, name, count) })
			return err
		}
		switch w.call {
		case "group":
			err = p.server.withGroup(ctx, name, run)
		case "decide":
			if err = p.server.fill(ctx, name, count, decidedEvents); err == nil {
				err = run()
			}
		default:
			err = run()
		}
		wanted := int(m.Rate() / float64(w.items) * t.Duration.Seconds())
		count = max(1, min(wanted, countMax)/w.callers) * w.callers
		return m, err
	}}
}

func (p *program) usage(ctx context.Context) (bench.Usage, error) {
	own, err := p.process.Usage(ctx)
	if err != nil {
		return own, err
	}
	server, err := p.server.Usage(ctx)
	return bench.Usage{CPU: server.CPU, ClientCPU: own.CPU}, err
}

// work asks the program to do something, and checks its answer.
func (p *program) work(w clientWorkload, name string, count int) (items int, _ error) {
	var sum int
	_, err := fmt.Fprintln(p.in, w.call, name, count, w.callers)
	if err == nil {
		_, err = fmt.Fscanln(p.out, &items, &sum)
	}
	misread := w.eventsRead > 0 && sum != items*w.eventsRead*quantity
	if err == nil && (items < count*w.items || misread) {
		err = fmt.Errorf("it answered %d items with the sum %d to %d of %s", items, sum, count, w.name)
	}
	return items, err
}
