//go:build integration

package main

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// unequal is what differs between two clusters that were told the same.
var unequal = regexp.MustCompile(`"(time|taken|due|id|token|backup|cluster|history|chain_hash|expires|address|peer|http|serial)":"[^"]*"|Firn CA \w+|"(disk_free|bytes|copied|index|applied|term)":\d+`)

// TestOlderSpellings tells one cluster everything in today's words and another in older ones.
func TestOlderSpellings(t *testing.T) {
	t.Parallel()
	const schema = `{"required": ["total"]}`
	clusters, dirs := []*overTCP{startNodes(t, 1), startNodes(t, 1)}, []string{t.TempDir(), t.TempDir()}
	for _, step := range []struct {
		today, older string // followed by rest
		rest         string
		status       int
		says         string
	}{
		{"schema create", "upcaster create --schema", "- --type Placed --version 2 --category order", exitDone, `"name":"order.Placed.2"`},
		{"append", "append", "order-1 --type Placed --schema 2 --data {}", exitUsage, "total"},
		{"schema list", "upcaster list", "", exitDone, "order.Placed.2"},
		{"schema show", "upcaster show --schema", "order.Placed.2", exitDone, "required"},
		{"schema delete", "upcaster delete --schema", "order.Placed.2", exitDone, `"ended":true`},
		{"schema show", "upcaster show --schema", "order.Placed.2", exitNotFound, "deleted"},
		{"schema rollback", "upcaster rollback --schema", "order.Placed.2 1", exitDone, `"version":3`},
		{"limit", "metadata", "--category session --max-age 30d", exitDone, `"max_age":"720h0m0s"`},
		{"limit", "metadata", "order-1 --max-count 0", exitUsage, "use a positive integer"},
		{"schedule create", "schedule set", "k --due 1d --stream order-1 --type Due", exitDone, "pending"},
		{"schedule delete", "schedule cancel", "k", exitDone, "cancelled"},
		{"schedule delete", "schedule cancel", "k --require-pending", exitConflict, "pending"},
		{"group create", "group create", "g --category none", exitDone, ""},
		{"group wait", "wait", "g 1", exitDone, `"parked":0`},
		{"group delete", "group remove", "g", exitDone, `"group":"g"`},
		{"group wait", "wait", "g 1", exitNotFound, ""},
		{"status", "cluster status", "", exitDone, `"leader":"n1"`},
		{"backup create", "backup", "DIR/b", exitDone, `"copied"`},
		{"backup list", "backup --list", "DIR/b", exitDone, `"backup"`},
		{"backup verify", "backup --verify", "DIR/b", exitDone, `"ok":true`},
		{"backup list", "backup --list", "DIR/none", exitNotFound, ""},
		{"cert create ca", "cert ca", "--dir DIR/c", exitDone, "ca.crt"},
		{"cert create node", "cert node", "n1 --host localhost --dir DIR/c", exitDone, "node-n1.crt"},
		{"cert create user", "cert user", "shop --dir DIR/c", exitDone, "user-shop.crt"},
		{"cert list", "cert show", "--dir DIR/c", exitDone, "user-shop.crt"},
		{"bucket delete", "bucket remove", "file://DIR 1", exitUsage, "use the full id"},
		{"role create", "role set", "shop --allow read:order-", exitDone, `"version":1`},
		{"role show", "role show", "shop", exitDone, `"allow":["read:order-"]`},
		{"role delete", "role remove", "shop", exitDone, `"ended":true`},
		{"role show", "role show", "shop", exitNotFound, "deleted"},
		{"role show", "role show", "shop --versions", exitDone, `"allow":[],"deny":[],"version":2`},
		{"role show", "role show", "admin", exitUsage, "built in"},
		{"user delete", "user remove", "nobody", exitNotFound, ""},
		{"user create", "user add", "boss --role admin", exitDone, `"token"`},
	} {
		var told [2]string
		for i, command := range []string{step.today, step.older} {
			line := command + " " + step.rest
			args := strings.Fields(line)
			for j := range args {
				args[j] = strings.Replace(args[j], "DIR", dirs[i], 1)
			}
			r := clusters[i].run(schema, args...)
			if r.status != step.status || !strings.Contains(r.out+r.err, step.says) {
				t.Errorf("firn %s: exit %d, want %d with %s\n%s%s", line, r.status, step.status, step.says, r.out, r.err)
			}
			told[i] = unequal.ReplaceAllString(strings.ReplaceAll(r.story(), dirs[i], "DIR"), "…")
		}
		if told[0] != told[1] {
			t.Errorf("firn %s:\n%sfirn %s:\n%s", step.today, told[0], step.older, told[1])
		}
	}
}

func TestHelpListsEachCommandOnce(t *testing.T) {
	t.Parallel()
	c := newCLI(t)
	for _, noun := range []string{"group", "fold", "upcaster", "schema", "view", "user", "role", "schedule"} {
		help := c.ok(noun, "--help")
		for _, verb := range []string{"create", "delete", "list", "show"} {
			if n := strings.Count(help, "\n  "+verb+" "); n != 1 {
				t.Errorf("firn %s --help lists %s %d times", noun, verb, n)
			}
		}
	}
	for command, older := range map[string]string{
		"": "wait", "user": "add|remove", "role": "set|remove", "schedule": "set|cancel", "cluster": "status", "bucket": "remove",
		"cert": "ca|node|user|show", "backup": "--list|--verify", "metadata": "--max-age", "upcaster create": "--schema", "upcaster show": "--schema",
	} {
		help := c.ok(append(strings.Fields(command), "--help")...)
		if listed := regexp.MustCompile(`(?m)^ +(` + older + `) `).FindString(help); listed != "" {
			t.Errorf("firn %s --help lists %s", command, listed)
		}
	}
}

// TestABackupDirectoryNamedLikeACommand changes the working directory, so it runs alone.
func TestABackupDirectoryNamedLikeACommand(t *testing.T) {
	t.Chdir(t.TempDir())
	o := startNodes(t, 1)
	o.want(exitDone, "", "append", "order-1", "--type", "Placed")
	o.want(exitDone, "treating list as a directory name", "backup", "list", "--keep", "2")
	o.want(exitDone, `"ok":true`, "backup", "list", "--verify")
	o.want(exitDone, `"position":1`, "backup", "list", "list")
	o.want(exitUsage, "does not accept --list or --verify", "backup", "create", "list", "--verify")
	o.want(exitUsage, "omit", "backup", "verify", "list", "--keep", "1")
	o.want(exitUsage, "did you mean --keep?", "backup", "elsewhere", "--kep", "1")
}

func TestLimit(t *testing.T) {
	t.Parallel()
	c := newCLI(t)
	c.ok("append", "order-1", "--type", "Placed")
	c.ok("append", "order-1", "--type", "Paid")
	c.ok("limit", "order-1", "--max-count", "1")
	if got := c.ok("limit", "order-1", "--max-age", "1h"); got != `{"stream":"order-1","max_age":"1h0m0s","max_count":1}`+"\n" {
		t.Errorf("the limits are %s", got)
	}
	if got := c.ok("read", "order-1"); strings.Contains(got, "Placed") || !strings.Contains(got, "Paid") {
		t.Errorf("the stream has %s", got)
	}
	c.fails(exitUsage, "specify either STREAM or --category", "limit")
}

func TestSchemaCheck(t *testing.T) {
	t.Parallel()
	c := newCLI(t)
	c.ok("append", "order-1", "--type", "Placed", "--data", `{"total":1}`)
	c.ok("append", "order-2", "--type", "Placed", "--schema", "2", "--data", `{}`)
	c.ok("append", "order-2", "--type", "Paid", "--data", `{}`)
	c.ok("append", "cart-1", "--type", "Placed", "--data", `{}`)
	c.ok("append", "cart-2", "--type", "Placed")
	path := filepath.Join(t.TempDir(), "placed.json")
	if err := os.WriteFile(path, []byte("\ufeff{\"type\": \"object\",\r\n\"required\": [\"total\"]}"), 0o600); err != nil {
		t.Fatal(err)
	}
	if got := c.ok("schema", "check", path, "--type", "Placed", "--category", "order"); !strings.Contains(got, `"ok":true,"schema":"order.Placed.1","events":1,`) {
		t.Errorf("it printed %s", got)
	}
	r := c.fails(exitOther, "refuse 2 of 3 events", "schema", "check", path, "--type", "Placed", "--failures", "1")
	if !strings.Contains(r.out, "cart-1") || strings.Contains(r.out, "cart-2") {
		t.Errorf("it printed %s", r.out)
	}
	c.fails(exitOther, "refuse 1 of 1 event", "schema", "check", path, "--type", "Placed", "--version", "2")
	c.fails(exitDone, "no events were checked", "schema", "check", path, "--type", "Plaecd")
	c.fails(exitUsage, "--type is required", "schema", "create", path)
	c.fails(exitUsage, "--version 0 is out of range", "schema", "create", path, "--type", "Placed", "--version", "0")
}
