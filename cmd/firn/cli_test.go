//go:build integration

package main

import (
	"bytes"
	"context"
	"iter"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/local"
	"github.com/firndb/firn/cron"
	"github.com/firndb/firn/server/wire"
)

// cli runs command lines in this process against one store in memory.
type cli struct {
	t        *testing.T
	db       *memory
	terminal bool // what stdin, stdout and stderr are
	width    int  // of the terminal; 0: not known
	now      time.Time
	env      map[string]string
	launch   local.Launcher
}

func newCLI(t *testing.T) *cli {
	t.Helper()
	c := &cli{t: t, now: time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC), env: map[string]string{}}
	c.db = &memory{Store: firn.NewMemory(firn.MemoryOptions{Now: func() time.Time { return c.now }, Cron: cron.Parse})}
	c.db.Scheduler = c.db.Store.(firn.Scheduler)
	return c
}

// result is what one command line did.
type result struct {
	status   int
	out, err string
}

func (c *cli) console(stdin string, out, err *bytes.Buffer) *console {
	return &console{
		in: strings.NewReader(stdin), out: out, err: err,
		env: func(name string) string { return c.env[name] },
		environ: func() (all []string) {
			for name, value := range c.env {
				all = append(all, name+"="+value)
			}
			return all
		},
		now: func() time.Time { return c.now },

		terminalIn: c.terminal, terminalOut: c.terminal, terminalErr: c.terminal, width: c.width,
		dial:   func(context.Context, string) (store, error) { return c.db, nil },
		launch: c.launch,
	}
}

func (c *cli) run(stdin string, args ...string) result {
	var out, err bytes.Buffer
	status := run(c.t.Context(), args, c.console(stdin, &out, &err))
	return result{status, out.String(), err.String()}
}

// ok runs a command line that must succeed and returns what it printed.
func (c *cli) ok(args ...string) string {
	c.t.Helper()
	r := c.run("", args...)
	if r.status != exitDone {
		c.t.Fatalf("firn %s: exit %d\n%s%s", strings.Join(args, " "), r.status, r.out, r.err)
	}
	return r.out
}

// fails runs a command line that must fail so, with these words on stderr.
func (c *cli) fails(status int, words string, args ...string) result {
	c.t.Helper()
	r := c.run("", args...)
	if r.status != status || !strings.Contains(r.err, words) {
		c.t.Errorf("firn %s: exit %d (want %d)\n%s\nwant in it: %s", strings.Join(args, " "), r.status, status, r.err, words)
	}
	return r
}

// noGroups stands for groups where nobody asks for any: they are kept by nodes.
type noGroups = firn.Groups

// noHistory stands for states, which nodes compute.
type noHistory = firn.History

// noBackups stands for images, which only nodes with files have.
type noBackups = backups

// memory is a store in memory that answers what only running nodes are asked.
type memory struct {
	firn.Store
	firn.Scheduler
	noGroups
	noDefinitions
	noHistory
	noBackups
	accessCalls // nil: only nodes have users
	bucketDecisions
	eraseCalls
	pauseCalls
	unsettledCalls
	repairCalls
	clockCalls
	snapshotCalls
	viewCalls

	refuse func(writes []firn.Write) error // before an append
	lose   func(writes []firn.Write) error // its answer, after it was done
	admin  []string                        // what was asked about the cluster
	report wire.Report
	caller *firn.Caller // nil: not known
	mu     sync.Mutex
}

var _ store = (*memory)(nil)

func (*memory) Clock(context.Context) (firn.ClockStatus, error) {
	return firn.ClockStatus{}, firn.ErrUnsupported
}

func (m *memory) Append(ctx context.Context, writes ...firn.Write) (firn.Appended, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.refuse != nil {
		if err := m.refuse(writes); err != nil {
			return firn.Appended{}, err
		}
	}
	done, err := m.Store.Append(ctx, writes...)
	if err == nil && m.lose != nil {
		err = m.lose(writes)
	}
	return done, err
}

func (m *memory) AppendAt(ctx context.Context, at time.Time, writes ...firn.Write) (firn.Appended, error) {
	return m.Store.(firn.Dated).AppendAt(ctx, at, writes...)
}

func (m *memory) Resolve(ctx context.Context, p firn.Point, c firn.Consistency) (firn.Position, bool, error) {
	q := firn.Query{All: true, System: true, Bound: p, Backwards: true, Limit: 1, Consistency: c}
	for e, err := range m.Store.Read(ctx, q) {
		return e.Position, false, err
	}
	return 0, false, nil
}

func (m *memory) Stats(ctx context.Context, _ string) (s wire.Stats, err error) {
	for i, err := range m.Streams(ctx, firn.StreamQuery{Bytes: true}) {
		if err != nil {
			return s, err
		}
		s.Streams++
		s.Events += i.Events
		s.Bytes += i.Bytes
	}
	s.Head, s.HeadTime, err = m.Head(ctx, firn.Consistency{})
	s.Figures = []wire.Figure{{Name: "open_events", Value: s.Events}}
	return s, err
}

func (*memory) VerifyArchive(context.Context, string, func(done, total uint64)) (wire.Report, error) {
	return wire.Report{}, nil
}

func (m *memory) Verify(_ context.Context, _ string, progress func(done, total uint64)) (wire.Report, error) {
	progress(1, 1)
	return m.report, nil
}

func (m *memory) Scavengeable(_ context.Context, _ string, progress func(done, total uint64)) (wire.Scavenged, error) {
	progress(1, 2)
	return wire.Scavenged{Layers: 2, Events: 30, Bytes: 4000}, nil
}

func (m *memory) Scavenge(_ context.Context, _ firn.ID, progress func(done, total uint64)) (wire.Scavenged, error) {
	progress(2, 2)
	m.admin = append(m.admin, "scavenge")
	return wire.Scavenged{Position: 17, Time: time.UnixMicro(1_772_000_000_000_000), Layers: 2, Events: 30, Bytes: 4000}, nil
}

func (m *memory) Purge(ctx context.Context, id firn.ID, progress func(done, total uint64)) (wire.Purged, error) {
	done, err := m.Scavenge(ctx, id, progress)
	return wire.Purged{Scavenged: done, Members: []wire.PurgedMember{{ID: "n1"}, {ID: "n2", Left: "it does not answer"}}}, err
}

func (m *memory) PurgeAndDropBackups(ctx context.Context, id firn.ID, progress func(done, total uint64)) (wire.Purged, error) {
	done, err := m.Scavenge(ctx, id, progress)
	held := wire.PurgedBucket{Until: done.Time.AddDate(0, 0, 30), Others: []firn.ID{{1}}, NotDropped: "the bucket does not answer"}
	return wire.Purged{Scavenged: done, Members: []wire.PurgedMember{{ID: "n1"}}, Bucket: &held}, err
}

func (m *memory) Status(context.Context, string) (wire.ClusterStatus, error) {
	return wire.ClusterStatus{Leader: "n1", Term: 7, Access: "users", Nodes: []wire.NodeStatus{
		{ID: "n1", Role: "voter", Up: true, Address: "127.0.0.1:7400", Peer: "127.0.0.1:7410", HTTP: "127.0.0.1:7420", Applied: 12, Version: "v1", DiskFree: 99},
	}, Warnings: []string{"the store's time is ahead"}, Tasks: []wire.TaskStatus{
		{Node: "n1", Name: "scrub", Scope: "node", Failures: 2, LastError: "the disk\nis full", FailedAt: time.Unix(1790000000, 0).UTC()},
		{Node: "n1", Name: "audit", Scope: "replica", LastError: "no leader", FailedAt: time.Unix(1780000000, 0).UTC()},
		{Node: "n1", Name: "schedules", Scope: "term"},
	}}, nil
}

func (m *memory) WhoAmI(context.Context) (firn.Caller, error) {
	if m.caller == nil {
		return firn.Caller{}, errNoDefinitions
	}
	return *m.caller, nil
}

func (*memory) Snapshots(context.Context, string) iter.Seq2[wire.SnapshotInfo, error] {
	return func(func(wire.SnapshotInfo, error) bool) {}
}

// noDefinitions: what defines is tried on nodes.
type noDefinitions struct{}

var errNoDefinitions = firn.Errorf(firn.ErrUnsupported, "a store in memory keeps no definitions")

func (noDefinitions) Define(context.Context, firn.DefinitionClass, string, []byte, firn.Expectation) (firn.Definition, error) {
	return firn.Definition{}, errNoDefinitions
}

func (noDefinitions) DefineWithOptions(context.Context, firn.ID, firn.DefinitionClass, string, []byte, firn.Expectation, firn.DefineOptions) (firn.Definition, error) {
	return firn.Definition{}, errNoDefinitions
}

func (noDefinitions) Deploy(context.Context, firn.Deployment) (firn.Position, error) {
	return 0, errNoDefinitions
}

func (noDefinitions) UpdateGroupFilter(context.Context, firn.Group) (firn.Position, error) {
	return 0, errNoDefinitions
}

func (noDefinitions) Definitions(context.Context, firn.DefinitionClass, firn.Point) ([]firn.Definition, error) {
	return nil, nil
}

func (noDefinitions) DefinitionVersions(context.Context, firn.DefinitionClass, string) ([]firn.Definition, error) {
	return nil, errNoDefinitions
}

func (*memory) Outstanding(context.Context, firn.OutstandingQuery) (firn.Outstanding, error) {
	return firn.Outstanding{}, nil
}

func (m *memory) ask(words ...string) error {
	m.admin = append(m.admin, strings.Join(words, " "))
	return nil
}

func (m *memory) ForceRemoveNode(_ context.Context, id string) error {
	return m.ask("remove", id, "--force")
}

func (m *memory) ForcePromoteNode(_ context.Context, id string) error {
	return m.ask("promote", id, "--force")
}

func (m *memory) AddNode(_ context.Context, id, peer string) error { return m.ask("add", id, peer) }
func (m *memory) RemoveNode(_ context.Context, id string) error    { return m.ask("remove", id) }
func (m *memory) Dismiss(_ context.Context, id string) error       { return m.ask("dismiss", id) }
func (m *memory) DismissRecovery(_ context.Context, at string) error {
	return m.ask("dismiss recovery", at)
}
func (m *memory) PromoteNode(_ context.Context, id string) error { return m.ask("promote", id) }
func (m *memory) Transfer(_ context.Context, id string) error    { return m.ask("transfer", id) }
func (m *memory) Close() error                                   { return nil }
