//go:build integration

package main

import (
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn/cmd/firn/internal/local"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server"
)

func TestArchiveFlagsReachTheNode(t *testing.T) {
	t.Parallel()
	const serve = "serve --id n1 --dir D --listen 127.0.0.1:7400 --peer 127.0.0.1:7410 --bucket file:///backups "
	for flags, want := range map[string]server.Archive{
		"--archive-after 90d --archive-above 500GiB --archive-cache 20GiB": {After: 90 * 24 * time.Hour, AboveBytes: 500 << 30, CacheBytes: 20 << 30},
		"--archive-off": {Off: true},
		"--archive-off=false --archive-after 36h": {After: 36 * time.Hour},
	} {
		l := &fakeLauncher{}
		if r := newCLI(t).runUntilReady(l, strings.Fields(serve+flags)...); r.status != exitDone || l.started[0].Archive != want {
			t.Errorf("%s: exit %d, %s, started %+v", flags, r.status, r.err, l.started)
		}
	}
}

// archiving starts nodes that move layers of four events to a bucket at once.
type archiving struct {
	local.InProcess
	url string
}

func (a archiving) Start(c server.Config) (local.Node, error) {
	c.Bucket, c.Archive = server.Bucket{URL: a.url, Every: 10 * time.Millisecond}, server.Archive{After: time.Nanosecond}
	return server.StartIn(c, server.Surroundings{Store: engine.Settings{LayerEvents: 4, Window: 4}})
}

func TestArchiveIsShown(t *testing.T) {
	t.Parallel()
	l, err := local.Start(archiving{url: "file://" + t.TempDir()}, t.TempDir(), testPlaces(t, 1), testenv.NodeLogger(t))
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	if err := l.Ready(t.Context()); err != nil {
		t.Fatal(err)
	}
	o := &overTCP{t: t, Cluster: l, addr: l.Addrs()}
	for range 9 {
		o.want(0, "", "append", "order-1", "--type", "Placed")
	}
	o.await(`"local_layers":1,"archived_layers":1,"archived_position":4,`, "stats")
	o.want(0, `"archive":"on","archived_layers":1,"archived_position":4,`, "bucket", "status")
	o.want(0, `"ok":true,"events":4,`, "verify", "--archive")
}
