//go:build integration

package main

import (
	"bytes"
	"context"
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/wire"
)

// degraded is a cluster that knows only some of its numbers.
type degraded struct {
	store
	leader string
}

func (d degraded) Status(context.Context, string) (wire.ClusterStatus, error) {
	return wire.ClusterStatus{Leader: d.leader, Nodes: []wire.NodeStatus{
		{ID: "n1", Role: "voter", Up: true, DiskFree: 1 << 30}, {ID: "n2", Role: "voter"}, {ID: "n3", Role: "voter", Up: true, Lag: 4, Damage: "a layer"},
	}}, nil
}

func (degraded) Groups(context.Context) ([]firn.Group, error) {
	return []firn.Group{{Name: "billing"}, {Name: "shipping"}}, nil
}

func (degraded) GroupInfo(_ context.Context, name string) (firn.GroupInfo, error) {
	if name == "shipping" {
		return firn.GroupInfo{}, firn.ErrUnavailable
	}
	return firn.GroupInfo{Lag: 12, LagExact: true, Parked: 3}, nil
}

func TestTablesMarkUnknownNumbers(t *testing.T) {
	t.Parallel()
	c := newCLI(t)
	c.terminal, c.width = true, 80
	for _, step := range []struct{ leader, line, want string }{
		{"n1", "status", "n1 leader up 0 0 1.0 GiB n2 voter down ? ? ? n3 voter corrupt 0 4 0 B a layer"},
		{"", "status", "n1 voter no leader 0 ? 1.0 GiB"},
		{"n1", "status -o wide", "1073741824 n2 voter down false ? ? ?"},
		{"n1", "group list", "billing 12 3 0 0 all shipping ? ? ? ? all"},
	} {
		var out, errs bytes.Buffer
		console := c.console("", &out, &errs)
		console.dial = func(context.Context, string) (store, error) { return degraded{c.db, step.leader}, nil }
		status := run(t.Context(), strings.Fields(step.line), console)
		if status != exitDone || !strings.Contains(strings.Join(strings.Fields(out.String()), " "), step.want) {
			t.Errorf("firn %s: exit %d\n%s%s\nwant: %s", step.line, status, &out, &errs, step.want)
		}
	}
}

func TestTerminalOutputOfANode(t *testing.T) {
	t.Parallel()
	o := startNodes(t, 1)
	token := tokenOf(t, o.run("", words("user create boss --role admin")...))
	for _, line := range []string{"role create shop --allow all:order-", "user create ann --role read --role shop --allow append:a-"} {
		o.want(exitDone, `"version":1`, append(words(line), "--token", token)...)
	}
	o.terminal, o.width = true, 80
	for line, want := range map[string]string{
		"user list":                "USER ROLES STREAMS TOKENS ALLOW ann read shop * 1 append:a- boss admin",
		"user show ann --versions": "USER ROLES STREAMS TOKENS VERSION TIME ACTOR ALLOW",
		"cluster connections":      "NODE PROTOCOL ADDRESS USER AUTH",
		"sql 'SELECT 1 WHERE 0'":   "(0 rows in ",
	} {
		r := o.run("", append(words(line), "--token", token)...)
		if got := strings.Join(strings.Fields(r.out+r.err), " "); !strings.HasPrefix(got, want) {
			t.Errorf("firn %s printed %q, want it to start with %q", line, got, want)
		}
	}
}
