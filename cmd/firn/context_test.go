//go:build integration

package main

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
)

// withContexts has production, which is current and demands confirmation, and staging.
func withContexts(t *testing.T) *cli {
	t.Helper()
	c := newCLI(t)
	c.env["FIRN_CONFIG_DIR"] = t.TempDir()
	c.ok("context", "create", "production", "--addr", "p1:1,p2:1", "--token-file", file(t, "secret\n"), "--tls-server-name", "p", "--confirm")
	c.ok("context", "create", "staging", "--addr", "s1:1")
	c.ok("context", "use", "production")
	return c
}

func TestContextPrecedence(t *testing.T) {
	t.Parallel()
	c := withContexts(t)
	base := c.env
	for _, test := range []struct{ env, flags, want string }{
		{"", "", "p1:1,p2:1|secret|p"},
		{"", "--at yesterday --context staging", "s1:1||"},
		{"", "--addr p2:1", "p2:1|secret|p"},
		{"", "--addr p2:1,x:1", "p2:1,x:1||"},
		{"", "--addr x:1 --context production --token mine", "x:1|mine|p"},
		{"", "--tls-cert alice.crt", "p1:1,p2:1||p"},
		{"FIRN_TLS_CERT=alice.crt", "", "p1:1,p2:1||p"},
		{"", "--token-file=", "p1:1,p2:1||p"},
		{"FIRN_ADDR=x:1", "", "x:1||"},
		{"FIRN_TOKEN=mine", "", "p1:1,p2:1|mine|p"},
		{"FIRN_TOKEN=mine", "--context production", "p1:1,p2:1|secret|p"},
		{"FIRN_TOKEN=mine", "--context staging", "s1:1|mine|"},
		{"FIRN_ADDR=x:1 FIRN_TOKEN=x FIRN_TLS_SERVER_NAME=x", "--context staging", "s1:1||"},
		{"FIRN_CONTEXT=staging", "", "s1:1||"},
		{"FIRN_CONTEXT=staging FIRN_ADDR=x:1", "", ""},
		{"FIRN_CONTEXT=gone", "", ""},
		{"", "--context=", ""},
	} {
		c.env = maps.Clone(base)
		for variable := range strings.FieldsSeq(test.env) {
			name, value, _ := strings.Cut(variable, "=")
			c.env[name] = value
		}
		var out bytes.Buffer
		console, dialled := c.console("", &out, &out), ""
		console.dial = func(_ context.Context, addr string) (store, error) {
			token, err := console.callerToken()
			dialled = fmt.Sprintf("%s|%s|%s", addr, token, console.tls.ServerName)
			return c.db, err
		}
		run(t.Context(), strings.Fields("streams "+test.flags), console)
		if dialled != test.want {
			t.Errorf("%s firn streams %s connects with %q, want %q: %s", test.env, test.flags, dialled, test.want, &out)
		}
	}
}

func TestContextFiles(t *testing.T) {
	t.Parallel()
	c := withContexts(t)
	c.fails(exitUsage, `did you mean "staging"?`, "streams", "--context", "stagign")
	c.fails(exitUsage, "has no effect", "health", "--context", "staging")
	c.fails(exitConflict, "already exists", "context", "create", "production", "--addr", "x:1")
	c.fails(exitUsage, "not a valid name", "context", "create", "../x", "--addr", "x:1")
	c.fails(exitUsage, "--addr is required", "context", "create", "x")
	c.fails(exitUsage, "does not store a token", "context", "update", "staging", "--token", "t")

	path := filepath.Join(c.env["FIRN_CONFIG_DIR"], "contexts", "staging.yaml")
	write := func(text string) {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	write("\ufeffaddr: s1:1 # tunnel\r\ntls-server-name: s\r\nconfirm: yes\r\n")
	c.ok("context", "update", "staging", "--addr", "s2:1", "--tls-server-name=")
	if text, err := os.ReadFile(path); string(text) != "addr: s2:1 # tunnel\nconfirm: yes\n" {
		t.Errorf("%q, %v", text, err)
	}
	for _, list := range []string{"addr: [s1:1, s2:1]\n", "addr:\n  - s1:1\n  - s2:1\n"} {
		write(list)
		if shown := c.ok("context", "list"); !strings.Contains(shown, `"s1:1,s2:1"`) {
			t.Errorf("%q is shown as %s", list, shown)
		}
		c.ok("context", "update", "staging", "--addr", "s3:1,s4:1")
		if shown := c.ok("context", "list"); !strings.Contains(shown, `"s3:1,s4:1"`) {
			t.Errorf("after an update, %q is shown as %s", list, shown)
		}
	}
	write("addr: []\n")
	c.fails(exitUsage, "addr is required", "streams", "--context", "staging")
	write("addr: s1:1\nconfrim: true\n")
	c.fails(exitUsage, `did you mean "confirm"?`, "streams", "--context", "staging")
	c.fails(exitUsage, "cannot check", "delete", "a-1", "--addr", "s1:1")
	c.ok("context", "delete", "staging")
	c.ok("context", "delete", "production")
	c.fails(exitUsage, "no context is in use", "context", "show")
}

func TestContextDemandsConfirmation(t *testing.T) {
	t.Parallel()
	o, db := startCounting(t)
	o.want(exitDone, "", "group", "create", "g", "--category", "a")
	c := withContexts(t)
	c.ok("context", "update", "production", "--addr", o.addr, "--token-file=", "--tls-server-name=")
	firn := func(answer, line string) result {
		var out, errs bytes.Buffer
		console := c.console(answer, &out, &errs)
		console.dial = console.dialCluster
		return result{run(t.Context(), words(line), console), out.String(), errs.String()}
	}
	events := func() uint64 {
		stats, err := db.Stats(t.Context(), "")
		if err != nil {
			t.Fatal(err)
		}
		return stats.Events
	}
	before := events()
	for _, line := range []string{
		"delete a-1", "delete a-1 --confirm=false", "delete a-1 --context staging --addr " + o.addr, "truncate a-1 --before 2",
		"limit --category a --max-count 1", "metadata a-1 --set {}", "limit a-1 --max-count 1", "scavenge",
		"append --stdin", "delete a-1 --addr " + strings.Replace(o.addr, "127.0.0.1", "localhost", 1),
		"group delete g", "group rewind g --to end", "group pause g", "consume g --until-caught-up", "cluster remove n1", "user create u --role admin",
	} {
		if r := firn("", line); r.status != exitOther || strings.Count(r.err, "[production] ") != 1 {
			t.Errorf("firn %s did not ask once:\n%s", line, r.story())
		}
	}
	if after := events(); after != before {
		t.Errorf("declined commands appended %d events", after-before)
	}
	for _, line := range []string{"read a-1", "limit a-1", "metadata a-1", "delete a-1 --dry-run", "group pause g --yes", "group resume g --yes"} {
		if r := firn("", line); r.status != exitDone {
			t.Errorf("firn %s:\n%s", line, r.story())
		}
	}
	if r := firn("y\n", `consume g --until-caught-up --exec 'echo in $FIRN_CONTEXT'`); !strings.Contains(r.out, "in production") {
		t.Errorf("the handler has no context:\n%s", r.story())
	}
	if r := firn("y\n", "limit a-1 --max-count 1"); r.status != exitDone || !strings.Contains(r.err, "firn --context production limit") {
		t.Errorf("the undo command has no context:\n%s", r.story())
	}
	c.ok("context", "update", "production", "--addr", "p1:1", "--cluster-id", db.ClusterID().String())
	if r := firn("", "group replay g --all --addr "+o.addr); !strings.Contains(r.err, "[production] Run firn group replay g --all?") {
		t.Errorf("the cluster is not recognised by its id:\n%s", r.story())
	}
}

func TestEveryCommandIsConfirmedOrHarmless(t *testing.T) {
	t.Parallel()
	harmless := strings.Fields(`aged backup bisect blame cert check completion connections context demo diff docs dump editor export
		failures follow health isolation list log mcp outstanding parked proof read recover reload restore serve show sink sql state stats status
		streams subscribe suggest tags test token trace types up verify version views wait whoami`)
	unseen := maps.Clone(disruptive)
	eachCommand(newRootCommand(newCLI(t).console("", nil, nil)), func(cmd *cobra.Command) {
		name := commandName(cmd)
		delete(unseen, name)
		isHarmless := slices.ContainsFunc(strings.Fields(name), func(word string) bool { return slices.Contains(harmless, word) })
		if !isHarmless && !cmd.HasSubCommands() && cmd.Flags().Lookup("yes") == nil {
			t.Errorf("a context cannot demand confirmation of firn %s; add it to disruptive, or to the harmless ones here", name)
		}
	})
	if len(unseen) > 0 {
		t.Errorf("disruptive lists unknown commands: %v", unseen)
	}
}
