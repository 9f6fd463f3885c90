package client_test

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/server/wire"
)

// versioned is a node that shows a cluster version, and carries out every other request.
type versioned struct {
	features []string
	version  atomic.Uint64
	changes  atomic.Int32
}

func nodeAt(version uint64, features ...string) *versioned {
	n := &versioned{features: features}
	n.version.Store(version)
	return n
}

func (n *versioned) serve(nc net.Conn, name string) {
	in := bufio.NewReader(nc)
	if _, err := in.Discard(len(wire.Magic)); err != nil {
		return
	}
	for {
		h, err := wire.ReadHeader(in)
		if err != nil {
			return
		}
		if _, err := in.Discard(h.BodyBytes); err != nil {
			return
		}
		var answer wire.Message
		switch h.Kind {
		case wire.KindHello:
			answer = &wire.Welcome{Version: 1, Limits: wire.DefaultLimits(), Node: name, Release: "devel", Features: n.features}
		case wire.KindStatus:
			answer = &wire.ClusterStatus{Version: n.version.Load()}
		case wire.KindHead:
			answer = &wire.HeadAt{}
		case wire.KindSQL:
			answer = &wire.SQLAnswer{}
		case wire.KindPing:
			answer = &wire.Plain{Is: wire.KindPong}
		default:
			n.changes.Add(1)
			answer = &wire.Plain{Is: wire.KindDone}
		}
		if _, err := nc.Write(wire.AppendFrame(nil, h.Call, answer)); err != nil {
			return
		}
	}
}

// dialVersioned gives the nodes the names a, b and so on.
func dialVersioned(t *testing.T, nodes ...*versioned) *client.Client {
	var addresses []string
	for i := range nodes {
		addresses = append(addresses, string(rune('a'+i))+":1")
	}
	db, err := client.Dial(t.Context(), strings.Join(addresses, ","), client.Options{Dial: func(_ context.Context, address string) (net.Conn, error) {
		near, far := net.Pipe()
		go nodes[address[0]-'a'].serve(far, address[:1])
		return near, nil
	}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = db.Close() })
	return db
}

func TestOlderNodesAreRefusedUntilTheyAreUpgraded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, a, b := t.Context(), nodeAt(command.VersionMin-1), nodeAt(command.VersionMin-1)
		db := dialVersioned(t, a, b)
		_, queryErr := db.SQL(ctx, firn.SQLQuery{SQL: "SELECT 1"})
		for _, err := range []error{db.ForceRemoveNode(ctx, "c"), queryErr} {
			if !errors.Is(err, firn.ErrUnsupported) || !strings.Contains(err.Error(), fmt.Sprint("the cluster version is ", command.VersionMin-1)) {
				t.Errorf("got %v", err)
			}
		}
		if n := a.changes.Load() + b.changes.Load(); n > 0 {
			t.Errorf("%d requests were sent", n)
		}
		if _, err := db.Status(ctx, ""); err != nil {
			t.Errorf("the status: %v", err)
		}
		a.version.Store(command.VersionMin)
		if err := db.RemoveNode(ctx, "c"); err != nil {
			t.Errorf("after the upgrade: %v", err)
		}
	})
}

// The previous release serves one version below this client's minimum.
func TestANodeOfThePreviousReleaseIsAskedForTheVersion(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		node := nodeAt(command.VersionMin-1, fmt.Sprint(wire.FeatureVersionMin, command.VersionMin-1))
		if err := dialVersioned(t, node).RemoveNode(t.Context(), "c"); !errors.Is(err, firn.ErrUnsupported) || node.changes.Load() > 0 {
			t.Errorf("got %v; the node has %d changes", err, node.changes.Load())
		}
	})
}

func TestAnOlderNodeIsPassedOver(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		older, current := nodeAt(command.VersionMin-1), nodeAt(command.VersionMin)
		if err := dialVersioned(t, older, current).RemoveNode(t.Context(), "c"); err != nil || older.changes.Load() > 0 {
			t.Errorf("got %v; the older node has %d changes", err, older.changes.Load())
		}
	})
}

func TestAQueryWithATimeoutWorksAtProtocolVersion1(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		if _, err := dialVersioned(t, nodeAt(command.VersionMin)).SQL(t.Context(), firn.SQLQuery{SQL: "SELECT 1", Timeout: time.Minute}); err != nil {
			t.Error(err)
		}
	})
}

func TestANewClusterIsUnavailableUntilItHasAVersion(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		if err := dialVersioned(t, nodeAt(0)).RemoveNode(t.Context(), "c"); !errors.Is(err, firn.ErrUnavailable) {
			t.Errorf("got %v", err)
		}
	})
}

// Such a node allows the removal that lets its cluster reach the version.
func TestANodeOfThisReleaseChecksItsOwnVersion(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		if err := dialVersioned(t, nodeAt(command.VersionMin-1, wire.Version(1).Features()...)).RemoveNode(t.Context(), "c"); err != nil {
			t.Error(err)
		}
	})
}
