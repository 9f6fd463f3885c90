//go:build integration

package main

import (
	"bytes"
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/wire"
)

// justStopped is a cluster whose member c has stopped, which the others notice a second later.
type justStopped struct {
	store
	leaderRelease string
	stopped       time.Time // zero: c runs
	users         []firn.Definition
}

func (j *justStopped) Definitions(context.Context, firn.DefinitionClass, firn.Point) ([]firn.Definition, error) {
	return j.users, nil
}

func (j *justStopped) DefineWithOptions(_ context.Context, _ firn.ID, class firn.DefinitionClass, name string, _ []byte, _ firn.Expectation, _ firn.DefineOptions) (firn.Definition, error) {
	return firn.Definition{Class: class, Name: name, Source: []byte(`{"role":"admin"}`)}, nil
}

func (j *justStopped) Status(context.Context, string) (wire.ClusterStatus, error) {
	return wire.ClusterStatus{Leader: "a", Version: 7, Nodes: []wire.NodeStatus{
		{ID: "a", Up: true, Version: j.leaderRelease}, {ID: "b", Up: true},
		{ID: "c", Up: j.stopped.IsZero() || time.Since(j.stopped) < time.Second},
	}}, nil
}

func TestFirstUserUnderOldLeader(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		for name, tc := range map[string]struct {
			cluster          justStopped
			stops, isRefused bool
		}{
			"old leader":      {justStopped{leaderRelease: "v0.6.0"}, true, true},
			"all are up":      {justStopped{leaderRelease: "v0.6.0"}, false, false},
			"second user":     {justStopped{leaderRelease: "v0.6.0", users: make([]firn.Definition, 1)}, true, false},
			"the node checks": {justStopped{leaderRelease: server.Version()}, true, false},
		} {
			c := newCLI(t)
			if tc.cluster.store = c.db; tc.stops {
				tc.cluster.stopped = time.Now()
			}
			var out, said bytes.Buffer
			console := c.console("", &out, &said)
			console.dial = func(context.Context, string) (store, error) { return &tc.cluster, nil }
			status := run(t.Context(), words("user create root --role admin"), console)
			if (status != exitDone) != tc.isRefused || strings.Contains(said.String(), "firn cluster remove c") != tc.isRefused {
				t.Errorf("%s: exit %d: %s", name, status, &said)
			}
		}
	})
}
