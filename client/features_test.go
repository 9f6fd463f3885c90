package client_test

import (
	"context"
	"errors"
	"io"
	"net"
	"testing"
	"testing/synctest"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/server/wire"
)

// An earlier release would skip the field, purge, and keep the backups. It cannot erase either.
func TestCallsThatNeedFeatures(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		db, err := client.Dial(t.Context(), "old:1", client.Options{Dial: func(context.Context, string) (net.Conn, error) {
			near, far := net.Pipe()
			go func() { _, _ = io.Copy(io.Discard, far) }()
			welcome := &wire.Welcome{Version: 1, Limits: wire.DefaultLimits(), Node: "n1", Features: []string{wire.FeatureTags, wire.FeatureViews}}
			go func() { _, _ = far.Write(wire.AppendFrame(nil, 0, welcome)) }() // a failure shows in Dial
			return near, nil
		}})
		if err != nil {
			t.Fatal(err)
		}
		defer db.Close()
		if _, err := db.PurgeAndDropBackups(t.Context(), firn.NewID(), nil); !errors.Is(err, firn.ErrUnsupported) {
			t.Errorf("got %v", err)
		}
		if _, err := db.Erase(t.Context(), firn.EraseRequest{Stream: "person-1"}); !errors.Is(err, firn.ErrUnsupported) {
			t.Errorf("an erasure: got %v", err)
		}
		q := firn.SQLQuery{SQL: "SELECT 1", FailOnWarning: true}
		if _, err := db.SQL(t.Context(), q); !errors.Is(err, firn.ErrUnsupported) {
			t.Errorf("a query that fails on warnings: got %v", err)
		}
		for _, err := range db.WatchSQL(t.Context(), q) {
			if !errors.Is(err, firn.ErrUnsupported) {
				t.Errorf("a watch that fails on warnings: got %v", err)
			}
		}
	})
}
