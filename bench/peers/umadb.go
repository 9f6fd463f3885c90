package main

import (
	"bytes"
	"context"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"syscall"

	"github.com/firndb/firn/bench"
)

// umaDBCacheMB is as much as Firn's default. UmaDB's own default is no cache, with which it
// reads at a third of the rate.
const umaDBCacheMB = "256"

// umaDBSystem is UmaDB with its own client, which is written in Rust: the program in umadb/
// makes the calls.
func umaDBSystem() *system {
	return &system{name: "umadb", version: []string{"umadb", "--version"}, reads: true, tags: true, large: true, start: startUmaDB}
}

func startUmaDB(ctx context.Context, at place) (*server, error) {
	addresses, err := bench.Addresses(1)
	if err != nil {
		return nil, err
	}
	p := &loadProgram{url: "http://" + addresses[0], samples: filepath.Join(at.dir, "samples")}
	if err := os.WriteFile(p.samples, bench.NewSamples(eventBytes).Bytes(), 0o644); err != nil {
		return nil, err
	}
	cmd := exec.Command("umadb", "--listen", addresses[0], "--db-path", filepath.Join(at.dir, "uma.db"), "--page-cache-max-mb", umaDBCacheMB)
	if _, err := at.Start(cmd, syscall.SIGTERM); err != nil {
		return nil, err
	}
	return &server{program: p}, bench.Eventually(ctx, func(ctx context.Context) error {
		_, err := p.run(ctx, nil, "ping")
		return err
	})
}

// loadProgram runs umadb-load.
type loadProgram struct {
	url          string
	samples      string // the file with the events' data
	acknowledged contents
}

// contents stand for a set of events: their number and the sum of their ids.
type contents struct{ Stored, IDs uint64 }

// tally is what the program prints.
type tally struct {
	bench.Driven
	contents
}

func (p *loadProgram) fill(ctx context.Context, l bench.Layout, streams int) error {
	var tags []byte
	for stream := range l.Order(streams) {
		tags = binary.LittleEndian.AppendUint32(tags, uint32(stream))
	}
	t, err := p.run(ctx, tags, "fill")
	p.acknowledge(t.contents)
	return err
}

func (p *loadProgram) drive(ctx context.Context, job bench.Job) (bench.Driven, error) {
	t, err := p.run(ctx, nil, "run", job.Workload, job.Clients, job.Duration.Microseconds(), job.Streams, job.Arrivals)
	p.acknowledge(t.contents)
	return t.Driven, err
}

func (p *loadProgram) acknowledge(c contents) {
	p.acknowledged.Stored += c.Stored
	p.acknowledged.IDs += c.IDs
}

// verify reads everything and compares it with what was acknowledged.
func (p *loadProgram) verify(ctx context.Context) error {
	t, err := p.run(ctx, nil, "count")
	if err == nil && t.contents != p.acknowledged {
		return fmt.Errorf("%d events are there, and not those %d that were acknowledged", t.Stored, p.acknowledged.Stored)
	}
	return err
}

func (p *loadProgram) run(ctx context.Context, input []byte, command ...any) (t tally, err error) {
	args := []string{p.url, p.samples, strconv.Itoa(eventBytes)}
	for _, word := range command {
		args = append(args, fmt.Sprint(word))
	}
	cmd := exec.CommandContext(ctx, "umadb-load", args...)
	cmd.Stdin = bytes.NewReader(input)
	text, err := bench.Output(cmd)
	if err == nil {
		err = json.Unmarshal([]byte(text), &t)
	}
	return t, err
}
