//go:build integration

package servertest_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/servertest"
)

func TestClientWithTokenLifecycle(t *testing.T) {
	t.Parallel()
	cluster := servertest.SpawnWith(t, 1, func(*server.Config) {})
	service := servertest.Dial(t, cluster.Addresses, client.Options{Timeout: time.Minute})
	token := defineUser(t, service, "boss", firn.RoleAdmin)
	write := func(db *client.Client) error {
		return errorOf(db.Append(t.Context(), firn.To("a-1", firn.Any, firn.Draft{Type: "A"})))
	}

	if _, err := service.WithTokenSource(nil); !errors.Is(err, firn.ErrUnauthenticated) {
		t.Errorf("without a source: %v", err)
	}
	parent, err := service.WithTokenSource(func(context.Context) (string, error) { return token, nil })
	if err != nil {
		t.Fatal(err)
	}
	child, err := parent.WithToken(token)
	if err != nil {
		t.Fatal(err)
	}
	if child.ClusterID() != service.ClusterID() {
		t.Errorf("the client is of cluster %v, want %v", child.ClusterID(), service.ClusterID())
	}
	if err := write(child); err != nil {
		t.Fatal(err)
	}
	child.Close()
	if err := write(parent); err != nil {
		t.Errorf("after a derived client was closed: %v", err)
	}

	service.Close()
	for end := time.Now().Add(time.Minute); len(parent.Connected()) > 0; time.Sleep(time.Millisecond) {
		if time.Now().After(end) {
			t.Fatal("a derived client keeps its connection")
		}
	}
	if write(parent) == nil || errorOf(service.WithToken(token)) == nil {
		t.Error("a closed client still serves other users")
	}
}
