//go:build integration

package views_test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/internal/views/definition"
	"github.com/firndb/firn/server/servertest"
)

// node is a cluster of one, with small layers and a clock that moves only when it is told to.
type node struct {
	t      *testing.T
	config server.Config
	in     server.Surroundings // open adds the rest
	passed atomic.Int64        // ns
	free   atomic.Uint64       // bytes on its disk

	*server.Node
	store server.Store
	views firn.Views
}

func start(t *testing.T) *node {
	t.Helper()
	return startHolding(t, 0)
}

// startHolding keeps the cluster at a version, unless that is 0.
func startHolding(t *testing.T, version uint64) *node {
	t.Helper()
	peer := servertest.FreeAddress(t)
	n := &node{t: t}
	n.config = server.Config{
		ID: "n1", Dir: t.TempDir(), Bootstrap: []server.Member{{ID: "n1", Peer: peer}}, CacheBytes: 16 << 20, Heartbeat: 20 * time.Millisecond,
		Listen: server.Addresses{Client: servertest.FreeAddress(t), HTTP: servertest.FreeAddress(t), Peer: peer}, Logger: testenv.NodeLogger(t),
		DiskReserve: 1 << 20, DiskFree: func() (uint64, error) { return n.free.Load(), nil }, HoldVersion: version,
	}
	n.free.Store(1 << 40)
	n.open()
	t.Cleanup(n.close)
	return n
}

func (n *node) now() time.Time {
	return time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC).Add(time.Duration(n.passed.Load()))
}
func (n *node) pass(d time.Duration) { n.passed.Add(int64(d)) }

func (n *node) open() {
	n.t.Helper()
	elapsed := func() time.Duration { return time.Duration(n.passed.Load()) }
	n.in.Now, n.in.Elapsed, n.in.Store.LayerEvents, n.in.LogFile = n.now, elapsed, 50, 256<<10
	n.Node = must(server.StartIn(n.config, n.in))
	n.store, n.views = n.Store(), n.Views()
	testenv.Await(n.t, "a leader", func() bool {
		_, _, err := n.store.Head(n.t.Context(), firn.Consistency{})
		return err == nil
	})
}

func (n *node) close() { check(n.Close()) }

// applyOld restarts the node with commands that only an earlier release proposes.
func (n *node) applyOld(items ...command.Item) {
	n.close()
	servertest.AppendToLog(n.t, vfs.Default, n.config.Dir, items...)
	n.open()
}

// oldDefinition is one from before decimal numbers.
func oldDefinition(class firn.DefinitionClass, name, source string) command.Item {
	body := must(json.Marshal(map[string]string{"source": source}))
	return &command.Define{ID: firn.NewID(), Class: command.Class(class), Name: []byte(name), Expect: firn.Any, Body: body}
}

func (n *node) dial() *client.Client {
	return servertest.Dial(n.t, n.config.Listen.Client, client.Options{})
}

func (n *node) viewsDir() string { return filepath.Join(n.config.Dir, "views") }

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](v T, err error) T {
	check(err)
	return v
}

// append appends events that are written as a type, a space and the data.
func (n *node) append(stream string, events ...string) firn.Position {
	var drafts []firn.Draft
	for _, e := range events {
		typ, data, _ := strings.Cut(e, " ")
		drafts = append(drafts, firn.Draft{Type: typ, Data: []byte(data)})
	}
	return must(n.store.Append(n.t.Context(), firn.To(stream, firn.Any, drafts...))).Position
}

func (n *node) change(stream string, change firn.Life) firn.Position {
	return must(n.store.Change(n.t.Context(), stream, firn.Any, change))
}

// define defines a view, and waits until it answers.
func (n *node) define(source string) {
	n.t.Helper()
	must(n.store.Define(n.t.Context(), firn.ViewDefinition, must(definition.Parse([]byte(source), false)).Name, []byte(source), firn.Any))
	n.awaitBuilds()
}

func (n *node) awaitBuilds() {
	n.t.Helper()
	testenv.Await(n.t, "the builds", func() bool {
		return !slices.ContainsFunc(must(n.views.Views(n.t.Context(), firn.Consistency{})), func(v firn.View) bool { return v.Building != nil })
	})
}

func (n *node) view(name string) firn.View {
	all := must(n.views.Views(n.t.Context(), firn.Consistency{}))
	return all[slices.IndexFunc(all, func(v firn.View) bool { return v.Name == name })]
}

// ask answers a query, and tries again while a view is being built.
func (n *node) ask(q firn.SQLQuery) (result firn.SQLResult) {
	n.t.Helper()
	var err error
	testenv.Await(n.t, "an answer", func() bool {
		result, err = n.views.SQL(n.t.Context(), q)
		return !errors.Is(err, firn.ErrUnavailable)
	})
	if err != nil {
		n.t.Fatalf("%s: %v", q.SQL, err)
	}
	return result
}

// rowsText returns rows as JSON.
func rowsText(rows [][]any) string {
	if len(rows) == 0 {
		return "[]"
	}
	return string(must(json.Marshal(rows)))
}

func (n *node) want(sql, rows string, args ...any) {
	n.t.Helper()
	if got := rowsText(n.ask(firn.SQLQuery{SQL: sql, Args: args}).Rows); got != rows {
		n.t.Errorf("%s\n got %s\nwant %s", sql, got, rows)
	}
}

// wantRest is like want for a view that may be incomplete.
func (n *node) wantRest(sql, rows string) {
	n.t.Helper()
	if got := rowsText(n.ask(firn.SQLQuery{SQL: sql, AllowIncomplete: true}).Rows); got != rows {
		n.t.Errorf("%s\n got %s\nwant %s", sql, got, rows)
	}
}

func (n *node) wantAt(at firn.Position, sql, rows string) {
	n.t.Helper()
	if got := rowsText(n.ask(firn.SQLQuery{SQL: sql, At: firn.PositionPoint(at)}).Rows); got != rows {
		n.t.Errorf("%s, at %d\n got %s\nwant %s", sql, at, got, rows)
	}
}

func wantError(t *testing.T, err error, kind firn.Kind, words ...string) {
	t.Helper()
	lacks := func(word string) bool { return !strings.Contains(fmt.Sprint(err), word) }
	if !errors.Is(err, kind) || slices.ContainsFunc(words, lacks) {
		t.Errorf("got %v; want an error of kind %v with %q", err, kind, words)
	}
}

func (n *node) refuses(sql string, kind firn.Kind, words ...string) {
	n.t.Helper()
	_, err := n.views.SQL(context.Background(), firn.SQLQuery{SQL: sql})
	wantError(n.t, err, kind, words...)
}

// viewFiles returns the files of the views as a crash would leave them. It reads them again after a
// checkpoint, which could leave a file and a log that do not match.
func (n *node) viewFiles() map[string][]byte {
	for {
		files := map[string][]byte{}
		for _, name := range []string{"views.db", "views.db-wal"} {
			if b, err := os.ReadFile(filepath.Join(n.viewsDir(), name)); err == nil {
				files[name] = b
			}
		}
		if again, _ := os.ReadFile(filepath.Join(n.viewsDir(), "views.db")); bytes.Equal(again, files["views.db"]) {
			return files
		}
	}
}

// restartWith stops the node, and starts it with other files of views.
func (n *node) restartWith(files map[string][]byte) {
	n.t.Helper()
	n.close()
	check(os.RemoveAll(n.viewsDir()))
	check(os.Mkdir(n.viewsDir(), 0o700))
	for name, b := range files {
		check(os.WriteFile(filepath.Join(n.viewsDir(), name), b, 0o600))
	}
	n.open()
}
