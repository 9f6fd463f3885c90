//go:build integration

package kurrent_test

import (
	"io"
	"log/slog"
	"path/filepath"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"

	"github.com/firndb/firn/backup"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/internal/connect/kurrentdb/pb"
	"github.com/firndb/firn/internal/restore"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/servertest"
)

// restored starts a node from a backup of the shared one. lose runs after the backup.
func (s *session) restored(lose func()) *session {
	backups := s.TempDir()
	place := must(backup.Create(vfs.Default, backups))
	taking := must(place.Take())
	defer taking.Close()
	must(0, s.native().Backup(s.ctx, shared.Client, client.BackupOptions{}, func(_ client.Node, _ uint64, image io.Reader) (err error) {
		_, err = taking.Receive(s.ctx, image, backup.Source{Node: "n1", Taken: time.Now()}, func(int64) {})
		return err
	}))
	lose()
	dir := filepath.Join(s.TempDir(), "restored")
	must(restore.Run(s.ctx, restore.Source{Dir: backups}, restore.Options{To: dir}))
	restored, _ := startNode(s.T, server.Config{Dir: dir})
	return restored
}

// startNode starts a cluster of one, and connects to its door.
func startNode(t *testing.T, c server.Config) (*session, *server.Node) {
	c.Listen = server.Addresses{Client: servertest.FreeAddress(t), Peer: servertest.FreeAddress(t), KurrentDB: servertest.FreeAddress(t)}
	c.ID, c.Bootstrap = "n1", []server.Member{{ID: "n1", Peer: c.Listen.Peer}}
	c.DiskReserve, c.Logger = 16<<20, slog.New(slog.DiscardHandler)
	node := must(server.Start(c))
	t.Cleanup(func() { node.Close() })
	s := connect(t, c.Listen.KurrentDB, insecure.NewCredentials())
	for node.Ready(s.ctx) != nil {
		must(0, s.ctx.Err())
		time.Sleep(10 * time.Millisecond)
	}
	return s, node
}

func TestCheckpointsAfterARestore(t *testing.T) {
	old := newSession(t)
	stream, own := old.name+"-1", prefixes(old.name)
	kept := old.write(stream, "Kept")
	var lost uint64
	s := old.restored(func() { lost = old.write(stream, "Lost", "Lost") })
	follow := func(o *readOptions) string {
		o.Subscription = yes
		return next(must(s.streams.Read(s.ctx, &pb.ReadReq{Options: o})), 1)
	}
	s.equal(follow(from(stream, 2)), codes.InvalidArgument)
	s.equal(follow(from("$$"+stream, 0)), codes.InvalidArgument)

	first := s.write(stream, "New1")
	s.write(stream, "New2", "New3")
	s.equal(follow(all(lost, own)), codes.InvalidArgument)
	s.equal(follow(from("$ce-"+old.name, lost)), codes.InvalidArgument)
	s.equal(next(s.subscribe(from(stream, 0)), 1), "New1")
	s.equal(s.read(all(kept, own)), "Kept New1 New2 New3")
	s.equal(s.read(all(kept+1, own)), "New1 New2 New3")
	s.equal(s.read(backwards(all(first, own))), "Kept")
	s.equal(next(s.subscribe(all(first, own)), 1), "New2")
}
