//go:build integration

package main

import (
	"log/slog"
	"testing"

	"github.com/firndb/firn/client"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/servertest"
)

func TestRestoreKeepsNoLaterProgressOfAGroup(t *testing.T) {
	t.Parallel()
	url, dir := "file://"+t.TempDir(), t.TempDir()
	o := startWithBucket(t, t.TempDir(), server.Bucket{URL: url}, slog.DiscardHandler)
	o.want(0, "", "group", "create", "mail", "--category", "order")
	o.want(0, "", "group", "create", "unused", "--category", "order")
	o.awaitUpload(url, "2")
	point := o.appendOne()
	o.want(0, "", "append", "mail-1", "--type", "Sent")
	parkFirst(t, servertest.Dial(t, o.addr, client.Options{}), "mail", "later")
	o.awaitUpload(url, o.appendOne())
	o.want(0, "", "backup", "create", dir)

	single := o.serveRestored(server.Bucket{}, "is lost: mail\n", dir, "--at", point)
	single.want(0, `"paused":true`, "group", "show", "mail")
	o.serveRestored(server.Bucket{}, "", url, "--at", point).want(0, `"parked":0`, "group", "show", "mail")
}
