//go:build integration

package main

import "testing"

// What a dump prints is tested with a node (server/servertest).
func TestDumpIsRefused(t *testing.T) {
	t.Parallel()
	c, dir := newCLI(t), t.TempDir()
	c.fails(exitUsage, "--engine cannot be combined with --raft", "dump", dir, "--raft", "--engine")
	c.fails(exitUsage, "needs --engine", "dump", dir, "--from", "1")
	c.fails(exitUsage, "not an index", "dump", dir, "--raft", "--from", "-1")
	c.fails(exitUsage, "not a key in hexadecimal", "dump", dir, "--engine", "--from", "650")
	c.fails(exitUsage, "applies only to the store", "dump", dir, "--raft", "--keys", "e")
	c.fails(exitUsage, "single letters", "dump", dir, "--keys", "event")
	c.fails(exitUsage, "from eilsocrdgnvm", "dump", dir, "--keys", "z")
	c.fails(exitUsage, "not the data directory", "dump", dir)
}
