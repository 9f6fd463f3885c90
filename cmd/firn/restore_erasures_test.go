//go:build integration

package main

import (
	"crypto/rand"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/servertest"
)

// restoresSecret restores, and reports whether a file or the dump of the result has a secret.
func (o *overTCP) restoresSecret(secret, prints string, args ...string) (found bool) {
	o.t.Helper()
	to := filepath.Join(o.t.TempDir(), "n1")
	o.want(0, prints, append([]string{"restore", "--to", to}, args...)...)
	err := filepath.WalkDir(to, func(path string, entry os.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		content, err := os.ReadFile(path)
		found = found || testenv.HasRemnant(content, secret)
		return err
	})
	if err != nil {
		o.t.Fatal(err)
	}
	node, err := server.Embed(to, server.EmbedOptions{CacheBytes: 8 << 20}) // a dump needs a node's directory
	if err == nil {
		err = node.Close()
	}
	dump := o.run("", "dump", to, "--engine", "--whole")
	if err != nil || dump.status != 0 {
		o.t.Fatalf("%v; %s", err, dump.err)
	}
	return found || strings.Contains(dump.out, secret)
}

// parkFirst parks a group's first event.
func parkFirst(t *testing.T, db *client.Client, group, reason string) {
	t.Helper()
	consumer, err := db.Consume(t.Context(), group, 1)
	if err != nil {
		t.Fatal(err)
	}
	defer consumer.Close()
	for d, err := range consumer.Deliveries(t.Context()) {
		if err == nil {
			err = consumer.Settle(t.Context(), firn.Settlement{Token: d.Token, Outcome: firn.Park, Reason: reason})
		}
		if err != nil {
			t.Fatal(err)
		}
		return
	}
}

func TestRestoreOfSingleBackupsErasesAgain(t *testing.T) {
	t.Parallel()
	o, secret := startNodes(t, 1), rand.Text()
	db := servertest.Dial(t, o.addr, client.Options{})
	dir, stale, url := t.TempDir(), t.TempDir(), "file://"+t.TempDir()
	key, _ := newKeyFile(t)
	o.want(0, "", "group", "create", "mail", "--category", "person")
	o.want(0, `"last_position":2,`, "append", "person-7", "--type", "T", "--data", `"`+secret+`"`)
	parkFirst(t, db, "mail", secret)
	o.want(0, "", "append", "order-1", "--type", "T")
	var first struct{ Backup string }
	if err := json.Unmarshal([]byte(o.run("", "backup", "create", dir).out), &first); err != nil {
		t.Fatal(err)
	}
	o.want(0, "", "backup", "create", stale)
	o.want(0, "", "backup", "create", url, "--bucket-key", key)
	o.want(0, `"last_position":4,`, "append", "order-1", "--type", "T")
	erasure, err := db.Erase(t.Context(), firn.EraseRequest{Stream: "person-7", Purge: true})
	if err != nil {
		t.Fatal(err)
	}
	backups := o.addUser("backups", "--allow", "backup", "--token-file", o.addUser("boss", "--role", "admin"))
	o.want(0, "", "backup", "create", dir, "--token-file", backups)
	o.want(0, "", "backup", "create", url, "--bucket-key", key, "--token-file", backups)

	if !o.restoresSecret(secret, "the restore includes the erasures up to 20", stale) {
		t.Error("a directory from before the erasure does not have the values")
	}
	line, _ := json.Marshal(erasure)
	for prints, args := range map[string][]string{
		`"erased_again":0,"erasures_known_until":"20`: {dir},
		"made 1 erasure again":                        {dir, "--backup", first.Backup},
		`"position":4,`:                               {dir, "--at", "4"}, // the groups are those of the first backup
		`"erased_again":1,`:                           {url, "--bucket-key", key, "--at", "2"},
		", and 1 from ":                               {stale, "--erasures", file(t, string(line))},
	} {
		if o.restoresSecret(secret, prints, args...) {
			t.Errorf("firn restore %q brings the values back", args)
		}
	}

	list := filepath.Join(dir, "erasures")
	text, err := os.ReadFile(list)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(list, []byte(strings.Replace(string(text), "person-7", "person-6", 1)), 0o600); err != nil {
		t.Fatal(err)
	}
	o.want(exitDamaged, list, "backup", "verify", dir)
	o.want(exitDamaged, list, "restore", dir, "--to", filepath.Join(t.TempDir(), "n1"))
}

func TestParseErasures(t *testing.T) {
	t.Parallel()
	const id = `"id":"11111111-1111-4111-8111-111111111111"`
	const one = `{` + id + `,"stream":"person-7","purged":true}`
	for text, want := range map[string]int{
		"":                                    0,
		one + "\r\n\r\n\uFEFF" + one:          2,
		"[\n  " + one + ",\n  " + one + "\n]": 2,
		`{"erasures":[],"more":false}`:        0,
		`{"erasures":[` + one + `],"more":true}{"erasures":[` + one + `],"next":"x","more":false}`: 2,
	} {
		if all, err := parseErasures([]byte(text)); err != nil || len(all) != want {
			t.Errorf("%s: %d erasures, want %d: %v", text, len(all), want, err)
		}
	}
	for text, want := range map[string]string{
		"ID  STREAM\n1  person-7":                     `line 1: "ID  STREAM" is not a JSON object`,
		one + "\n" + one[:30]:                         "line 2: the input ends",
		`{` + id + `,"subject":"c:1"}`:                "requires rules",
		`{` + id + `,"subject":"c:1","rules":[]}`:     "no personal fields",
		`{` + id + `,"stream":7}`:                     `number in "stream"`,
		`{` + id + `,"stream":"m` + "\xfc" + `ller"}`: "neither UTF-8",
		`{"stream":"person-7"}`:                       "has no id",
		`{"error":{"kind":"forbidden"}}`:              "requires either a stream or a subject",
		`{"erasures":[` + one + `],"more":true}`:      "not the last",
	} {
		if _, err := parseErasures([]byte(text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v; want %s", text, err, want)
		}
	}
}

func TestEscapesInTheRulesOfAnErasure(t *testing.T) {
	t.Parallel()
	all, err := parseErasures([]byte(`{"id":"11111111-1111-4111-8111-111111111111","subject":"c:1","rules":[{"upcaster":"p","category":"order",
		"personal":[{"type":"T","subject":"c","replace":{"\/name":"\ud83d\ude00\\/"}}]}]}`))
	if err != nil || !strings.Contains(string(all[0].Rules), `{"/name":"😀\\/"}`) {
		t.Errorf("%+v, %v", all, err)
	}
}
