//go:build integration

package main

import (
	"bytes"
	"context"
	"iter"
	"strings"
	"sync"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/wire"
)

// builders is a cluster that has version 2 of the view v. Each node gives its answers in turn,
// and then repeats the last. A node without answers keeps no views.
type builders struct {
	*memory
	mu      sync.Mutex
	answers map[string][]firn.View // by address
}

func (b *builders) Status(context.Context, string) (wire.ClusterStatus, error) {
	return wire.ClusterStatus{Nodes: []wire.NodeStatus{{ID: "n1", Up: true, Address: "a"}, {ID: "n2", Up: true, Address: "b"}, {ID: "n3", Address: "c"}}}, nil
}

func (b *builders) RebuildViewWithID(context.Context, firn.ID, string) (firn.Definition, error) {
	return firn.Definition{Class: firn.ViewDefinition, Name: "v", Version: 2, Source: []byte("view: v")}, nil
}

func (b *builders) DefinitionVersions(ctx context.Context, _ firn.DefinitionClass, name string) ([]firn.Definition, error) {
	d, err := b.RebuildViewWithID(ctx, firn.ID{}, name)
	return []firn.Definition{d}, err
}

func (b *builders) NodeViews(_ context.Context, address string, _ firn.Consistency) ([]firn.View, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	left := b.answers[address]
	if len(left) == 0 {
		return nil, firn.Errorf(firn.ErrUnavailable, "views are disabled")
	}
	b.answers[address] = left[min(1, len(left)-1):]
	return left[:1], nil
}

func (b *builders) WatchSQL(context.Context, firn.SQLQuery) iter.Seq2[firn.SQLResult, error] {
	return func(yield func(firn.SQLResult, error) bool) {
		for n := range int64(2) {
			answer := firn.SQLResult{Columns: []firn.Column{{Name: "n"}}, Rows: [][]any{{n}}, Position: 7, Views: []firn.ViewUsed{{Name: "v", Version: 2, Failed: 1}}}
			answer.Warnings = []firn.SQLWarning{{Kind: firn.WarnIncomplete, Message: "firn view failures v"}}
			if !yield(answer, nil) {
				return
			}
		}
	}
}

func (b *builders) run(t *testing.T, terminal bool, args ...string) result {
	c := newCLI(t)
	c.terminal, b.memory = terminal, c.db
	var out, errs bytes.Buffer
	console := c.console("", &out, &errs)
	console.dial = func(context.Context, string) (store, error) { return b, nil }
	return result{run(t.Context(), args, console), out.String(), errs.String()}
}

func TestWaitForViews(t *testing.T) {
	t.Parallel()
	old, ready := firn.View{Name: "v", Version: 1}, firn.View{Name: "v", Version: 2}
	building := firn.View{Name: "v", Version: 1, Building: &firn.ViewBuild{Version: 2, Position: 1, Head: 9}}
	troubled := firn.View{Name: "v", Version: 1, Trouble: "the disk is full"}
	for _, c := range []struct {
		name    string
		answers map[string][]firn.View
		timeout string
		status  int
		says    string
	}{
		{"the slowest counts", map[string][]firn.View{"a": {ready}, "b": {old, building, {Name: "v", Version: 2, Failed: 3}}}, "1m", exitDone, "leaves out 3 failed rows"},
		{"a node is down", map[string][]firn.View{"a": {ready}, "b": {ready}}, "1m", exitDone, "did not wait for node n3: it is down"},
		{"views are disabled", map[string][]firn.View{"a": {ready}}, "1m", exitDone, "did not wait for node n2: views are disabled"},
		{"only --addr can be reached", map[string][]firn.View{"": {building, ready}}, "1m", exitDone, "did not wait for node n1"},
		{"nobody builds", nil, "1m", exitUnavailable, "no node that maintains views responded"},
		{"trouble", map[string][]firn.View{"a": {ready}, "b": {troubled}}, "1m", exitOther, "node n2 cannot build the view v: the disk is full"},
		{"trouble of the old version", map[string][]firn.View{"a": {troubled, building, ready}}, "1m", exitDone, ""},
		{"no progress", map[string][]firn.View{"a": {building}}, "200ms", exitUnavailable, "within 200ms"},
	} {
		r := (&builders{answers: c.answers}).run(t, false, "view", "rebuild", "v", "--wait", "--timeout", c.timeout)
		if r.status != c.status || !strings.Contains(r.err, c.says) {
			t.Errorf("%s: exit %d, want %d and %q:\n%s", c.name, r.status, c.status, c.says, r.err)
		}
	}
}

func TestViewListSaysThatRowsAreFoldedAgain(t *testing.T) {
	t.Parallel()
	b := &builders{answers: map[string][]firn.View{"": {{Name: "v", Version: 1, Refolding: true}}}}
	for terminal, want := range map[bool]string{true: "folding rows again", false: `"refolding":true`} {
		if r := b.run(t, terminal, "view", "list"); !strings.Contains(r.out, want) {
			t.Errorf("want %s in %+v", want, r)
		}
	}
}

func TestWatchPrints(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		terminal bool
		last     string
		warnings int
	}{
		{false, "}\n" + `{"columns":["n"],"types":[null],"rows":[[1]],"position":7,"views":{"v":{"version":2,"failed":1}},"warnings":[{"kind":"incomplete","message":"firn view failures v"}]}` + "\n", 1},
		{true, clearScreen + "N\n1\n(1 row at position 7)\n", 2},
	} {
		r := new(builders).run(t, c.terminal, "sql", "SELECT n FROM v", "--watch")
		if r.status != exitDone || !strings.HasSuffix(r.out, c.last) || strings.Count(r.err, "firn view failures v") != c.warnings {
			t.Errorf("on a terminal: %v: %+v", c.terminal, r)
		}
	}
}
