//go:build integration && unix

package main

import (
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/firndb/firn/cmd/firn/internal/reload"
	"github.com/firndb/firn/internal/certificate"
	"github.com/firndb/firn/internal/testing/testenv"
)

// unitNode is a node that the unit's ExecStart has started.
type unitNode struct {
	*exec.Cmd
	t   *testing.T
	log string // a file
}

func unitSetting(t *testing.T, prefix string) string {
	t.Helper()
	found := regexp.MustCompile("(?m)^" + prefix + "(.+)$").FindStringSubmatch(deployed(t, "systemd/firn.service"))
	if found == nil {
		t.Fatalf("the unit has no %s", prefix)
	}
	return found[1]
}

func unitSocket(t *testing.T) string {
	name := unitSetting(t, "Environment="+reload.Variable+"=/run/"+unitSetting(t, "RuntimeDirectory=")+"/")
	return reload.Variable + "=" + filepath.Join(socketDir(t), name)
}

func startUnit(t *testing.T, variable string, flags ...string) unitNode {
	t.Helper()
	at := testPlaces(t, 1)[0]
	log, err := os.Create(filepath.Join(t.TempDir(), "log"))
	if err != nil {
		t.Fatal(err)
	}
	defer log.Close()
	n := unitNode{command(t, append(strings.Fields(unitSetting(t, "ExecStart=/usr/local/bin/firn ")), flags...)...), t, log.Name()}
	n.Env = append(n.Env, variable, "FIRN_SERVE_ID=n1", "FIRN_SERVE_DIR="+t.TempDir(),
		"FIRN_SERVE_LISTEN="+at.Client, "FIRN_SERVE_PEER="+at.Peer, "FIRN_SERVE_BOOTSTRAP=n1="+at.Peer)
	n.Stderr = log
	if err := n.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = n.Wait() }) // the test's context kills it
	n.awaitLog("listening")
	return n
}

func (n unitNode) awaitLog(text string) {
	n.t.Helper()
	testenv.Await(n.t, "the log line "+text, func() bool {
		log, _ := os.ReadFile(n.log)
		return strings.Contains(string(log), text)
	})
}

// reload runs the unit's ExecReload.
func (n unitNode) reload(status int, text string) {
	n.t.Helper()
	line := `"$PROGRAM" ` + unitSetting(n.t, "ExecReload=/usr/local/bin/firn ")
	sh := exec.CommandContext(n.t.Context(), "/bin/sh", "-c", line)
	sh.Env = append(slices.Clone(n.Env), "PROGRAM="+n.Path)
	if out, err := sh.CombinedOutput(); sh.ProcessState.ExitCode() != status || !strings.Contains(string(out), text) {
		n.t.Errorf("%v: %s\nwant status %d and %q", err, out, status, text)
	}
}

// socketDir is shorter than t.TempDir, because the path of a socket has about 100 bytes at most.
func socketDir(t *testing.T) string {
	t.Helper()
	dir, err := os.MkdirTemp("", "") // TestMain removes it
	if err != nil {
		t.Fatal(err)
	}
	return dir
}

func TestUnitReloads(t *testing.T) {
	t.Parallel()
	c, certs, issuers := newCLI(t), t.TempDir(), settingsFile(t, "[]")
	c.now = time.Now()
	c.ok("cert", "create", "ca", "--dir", certs)
	c.ok("cert", "create", "node", "n1", "--dir", certs, "--host", "127.0.0.1")
	cert, _ := certificate.Files(certs, certificate.Subject{Kind: certificate.Node, Name: "n1"})
	n := startUnit(t, unitSocket(t), "--issuers", issuers, "--tls", certs)
	n.Env = append(n.Env, "FIRN_SERVE_CONFIG="+settingsFile(t, "misspelt: since the start"))
	rename := func(from, to string) {
		if err := os.Rename(from, to); err != nil {
			t.Fatal(err)
		}
	}
	rename(issuers, issuers+".away")
	n.reload(exitUsage, "keeps its previous issuers")
	rename(cert, cert+".away")
	n.reload(exitUsage, "keeps its previous issuers")
	rename(issuers+".away", issuers)
	n.reload(exitUsage, "keeps its previous certificates")
	rename(cert+".away", cert)
	n.reload(exitDone, issuers)
	risky := fmt.Sprintf("- {issuer: 'http://%s', audience: firn, users: [{subject: /email, user: staff}]}", testPlaces(t, 1)[0].Client)
	rename(settingsFile(t, risky), issuers)
	n.reload(exitUsage, "allow-email: true")
	rename(settingsFile(t, "- {issuer: 'https://sts.windows.net/common/', keys: 'http://"+testPlaces(t, 1)[0].Client+"', audience: firn, users: [{user: staff}]}"), issuers)
	n.reload(exitDone, "names a tenant by its id")
}

func TestUnitReloadsNothing(t *testing.T) {
	t.Parallel()
	n := startUnit(t, unitSocket(t))
	for range 2 { // the node survives the first
		n.reload(exitDone, "nothing to reload")
	}
}

func TestReloadRefusesChangedProtections(t *testing.T) {
	t.Parallel()
	path := settingsFile(t, "audit: true\n")
	n := startUnit(t, unitSocket(t), "--config", path)
	for text, want := range map[string]string{"require-user: true": `did you mean "require-users"?`, "audit: true\nrequire-users: true": "restart the node", "cache: 1GiB": "audit has changed"} {
		putFile(t, path, text)
		n.reload(exitUsage, want)
	}
	putFile(t, path, "audit: yes\ncache: 1GiB\nrequire-users: false\npurge-within: 1d")
	n.reload(exitDone, "nothing to reload")
}

// systemd lets a reload begin as soon as the process exists.
func TestUnitWaitsForTheSocket(t *testing.T) {
	t.Parallel()
	early, late := filepath.Join(socketDir(t), "s"), filepath.Join(socketDir(t), "s")
	n := startUnit(t, reload.Variable+"="+early)
	n.Env = append(n.Env, reload.Variable+"="+late)
	time.AfterFunc(300*time.Millisecond, func() { _ = os.Rename(early, late) })
	n.reload(exitDone, "nothing to reload")
}

// A second node with the same path connects, to see whether the socket is abandoned.
func TestReloadNeedsARequest(t *testing.T) {
	t.Parallel()
	path := filepath.Join(socketDir(t), "s")
	l, err := reload.Listen(path)
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	var reloads atomic.Int32
	go reload.Serve(l, func() reload.Outcome { reloads.Add(1); return reload.Outcome{} })
	silent, err := net.DialUnix("unix", nil, &net.UnixAddr{Name: path})
	if err != nil {
		t.Fatal(err)
	}
	defer silent.Close()
	if _, err := reload.Ask(t.Context(), path); err != nil {
		t.Fatal(err)
	}
	_ = silent.CloseWrite()
	if _, err := io.ReadAll(silent); err != nil || reloads.Load() != 1 {
		t.Errorf("%d reloads for one request: %v", reloads.Load(), err)
	}
}

func TestReloadWithoutAnAnswer(t *testing.T) {
	t.Parallel()
	c, path := newCLI(t), filepath.Join(socketDir(t), "s")
	c.fails(exitUsage, "FIRN_RELOAD_SOCKET is not set", "reload")
	c.env[reload.Variable] = path
	c.fails(exitUsage, "run it on the node's machine", "reload", "--addr", "127.0.0.1:1")
	c.fails(exitUnavailable, "no node listens", "reload", "--timeout", "1ms")
	l, err := reload.Listen(path)
	if err != nil {
		t.Fatal(err)
	}
	c.fails(exitUnknown, "did not report", "reload", "--timeout", "1ms")
	for _, taken := range []string{path, settingsFile(t, "no socket")} {
		if _, err := reload.Listen(taken); err == nil {
			t.Errorf("%s was replaced", taken)
		}
	}
	l.(*net.UnixListener).SetUnlinkOnClose(false)
	_ = l.Close()
	testenv.Await(t, "that an abandoned socket is replaced", func() bool { // another test's fork may still hold it
		l, err = reload.Listen(path)
		return err == nil
	})
	_ = l.Close()
}
