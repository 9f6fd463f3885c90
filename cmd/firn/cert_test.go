//go:build integration

package main

import (
	"crypto/tls"
	"path/filepath"
	"strings"
	"testing"
)

// TestCert makes what a node and a user need, and shows it.
func TestCert(t *testing.T) {
	t.Parallel()
	c, dir := newCLI(t), filepath.Join(t.TempDir(), "certs")
	at := func(words ...string) []string { return append(append([]string{"cert"}, words...), "--dir", dir) }
	c.fails(exitNotFound, "firn cert create ca", at("create", "node", "n1", "--host", "127.0.0.1")...)
	c.ok(at("create", "ca")...)
	c.fails(exitUsage, "requires a host", at("create", "node", "n1")...)
	c.fails(exitUsage, `"../n1" is not a valid node name`, at("create", "node", "../n1", "--host", "a")...)
	c.fails(exitUsage, "--days must be at least 1, not 0", at("create", "user", "alice", "--days", "0")...)
	if out := c.ok(at("create", "node", "n1", "--host", "db1,127.0.0.1")...); !strings.Contains(out, `"kind":"node","name":"n1"`) || !strings.Contains(out, `"hosts":["127.0.0.1","db1"],"expires":"2027-03-01T12:00:00.000000Z","days":365,"problem":"","serial":"`) {
		t.Error(out)
	}
	c.ok(at("create", "user", "alice", "--days", "30")...)
	c.fails(exitConflict, "already exists; remove it", at("create", "user", "alice")...)
	c.ok(at("create", "user", "alice", "--renew", "--days", "31")...)
	out := c.ok(at("list", "-o", "text")...)
	if lines := strings.Split(strings.TrimSpace(out), "\n"); len(lines) != 3 || !strings.HasPrefix(lines[0], "ca\tFirn CA ") || !strings.HasPrefix(lines[1], "node\tn1\t") || !strings.HasPrefix(lines[2], "user\talice\t") || !strings.Contains(lines[2], "\t31\t") {
		t.Error(out)
	}
	c.fails(exitUsage, "is not a certificate that", at("revoke", filepath.Join(dir, "ca.crt"))...)
	c.fails(exitNotFound, "cannot read the certificate", at("revoke", "ada")...)
	for _, name := range []string{"user-alice.crt", "node-n1.crt", "node-n1.crt"} {
		c.ok(at("revoke", filepath.Join(dir, name))...)
	}
	if out := c.ok(at("list")...); strings.Count(out, `"problem":"revoked"`) != 2 {
		t.Error(out)
	}
	if _, err := tls.LoadX509KeyPair(filepath.Join(dir, "user-alice.crt"), filepath.Join(dir, "user-alice.key")); err != nil {
		t.Error(err)
	}
}

// TestTLSFlags: what belongs together is asked for together.
func TestTLSFlags(t *testing.T) {
	t.Parallel()
	o := &overTCP{t: t, addr: "127.0.0.1:1"}
	o.want(exitUsage, "require --tls-ca", "stats", "--tls-cert", "a", "--tls-key", "b")
	o.want(exitUsage, "must be set together", "stats", "--tls-ca", "ca.crt", "--tls-cert", "a")
	o.want(exitUsage, "no such file", "stats", "--tls-ca", filepath.Join(t.TempDir(), "ca.crt"))
}
