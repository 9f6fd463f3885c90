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
	"github.com/firndb/firn/server/wire"
)

// unevenCluster has members whose names say how they take the first user.
type unevenCluster struct {
	store
	t       *testing.T
	members []string
	out     *bytes.Buffer
	users   []firn.Definition
	created time.Time
}

func (u *unevenCluster) Definitions(context.Context, firn.DefinitionClass, firn.Point) ([]firn.Definition, error) {
	return u.users, nil
}

func (u *unevenCluster) DefineWithOptions(_ context.Context, _ firn.ID, class firn.DefinitionClass, name string, _ []byte, _ firn.Expectation, _ firn.DefineOptions) (firn.Definition, error) {
	u.created = time.Now()
	u.users = append(u.users, firn.Definition{Class: class, Name: name, Source: []byte(`{"role":"admin"}`)})
	return u.users[0], nil
}

func (u *unevenCluster) Status(ctx context.Context, address string) (wire.ClusterStatus, error) {
	status := wire.ClusterStatus{Leader: "healthy", Access: "open"}
	for _, id := range u.members {
		status.Nodes = append(status.Nodes, wire.NodeStatus{ID: id, Address: strings.TrimPrefix(id, "unseen"), Up: id != "down"})
	}
	hasUsers := u.users != nil
	if hasUsers && !strings.Contains(u.out.String(), `"token"`) {
		u.t.Error("the token waits for the check")
	}
	switch {
	case u.members == nil:
		return status, firn.Errorf(firn.ErrUnavailable, "no status")
	case address == "down":
		<-ctx.Done()
		return status, ctx.Err()
	case address == "untrusted", address == "healthy" && hasUsers:
		return status, firn.Errorf(firn.ErrUnauthenticated, "refused")
	case address == "slow" && hasUsers && time.Since(u.created) > 2*time.Second:
		status.Access = "users"
	}
	return status, nil
}

func TestFirstUserNamesNodes(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		members []string
		want    string
	}{
		{[]string{"healthy", "slow"}, ""},
		{[]string{"healthy", "cut-off"}, "node cut-off has not replicated"},
		{[]string{"healthy", "down"}, "could not check whether node down"},
		{[]string{"healthy", "unseen"}, "could not check whether node unseen"},
		{[]string{"healthy", "untrusted"}, "could not check whether node untrusted"},
		{nil, "could not check whether all nodes"},
	} {
		synctest.Test(t, func(t *testing.T) {
			c := newCLI(t)
			cluster := &unevenCluster{store: c.db, t: t, members: tc.members, out: new(bytes.Buffer)}
			create := func(name string) string {
				var warnings bytes.Buffer
				console := c.console("", cluster.out, &warnings)
				console.dial = func(context.Context, string) (store, error) { return cluster, nil }
				if status := run(t.Context(), []string{"user", "create", name, "--role", "admin", "--tls-ca", "ca.crt"}, console); status != exitDone {
					t.Fatalf("%v: exit %d: %s", tc.members, status, &warnings)
				}
				return warnings.String()
			}
			got := create("boss")
			advises := strings.Contains(got, "--require-users")
			if !strings.Contains(got, tc.want) || strings.Contains(got, "healthy") || advises != (tc.want != "") {
				t.Errorf("%v: got %q, want %q", tc.members, got, tc.want)
			}
			if got := create("second"); got != "" {
				t.Errorf("%v: the second user: %s", tc.members, got)
			}
		})
	}
}
