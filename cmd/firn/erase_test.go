//go:build integration

package main

import (
	"context"
	"encoding/json"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server"
)

func TestErase(t *testing.T) {
	t.Parallel()
	o := startNodes(t, 1)
	says := func(status int, stdin, line string, parts ...string) string {
		t.Helper()
		r := o.run(stdin, words(line)...)
		for _, part := range parts {
			if !strings.Contains(r.out+r.err, part) {
				t.Errorf("firn %s lacks %q:\n%s%s", line, part, r.out, r.err)
			}
		}
		if r.status != status {
			t.Fatalf("firn %s: exit %d, want %d\n%s%s", line, r.status, status, r.out, r.err)
		}
		return r.out
	}
	file := func(text string) string {
		path := filepath.Join(t.TempDir(), "file")
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return path
	}
	says(exitDone, "", `append order-1 --type Placed --tag customer:78 --data '{"name":"Ada","total":5}'`)
	says(exitDone, "", `append order-1 --type Paid --tag customer:78 --data '{"paid":true}'`)
	says(exitDone, "", `append person-9 --type Born --data '{"name":"Bob"}'`)
	says(exitUsage, "", "erase --subject customer:78 --yes")
	says(exitDone, "", "upcaster create "+file(`{upcaster: p, personal: [{type: Placed, subject: customer, replace: {/name: ""}}]}`))
	says(exitUsage, "", "erase --yes", "either --stream")
	says(exitUsage, "", "erase customer:78 --yes", "--subject KEY:VALUE")
	says(exitUsage, "", "erase --subject customer:78", "needs --yes")
	says(exitNotFound, "", "erase --subject customer:79 --yes", "nothing was erased")
	says(exitOther, "", "erase --subject customer:78 --dry-run -o table", "Placed: 1 event, /name", `no rule matches 1 event of the type "Paid"`, "nothing was changed")
	says(exitDone, "", "upcaster create "+file(`{upcaster: q, personal: [{type: Paid, subject: customer}]}`))
	o.terminal = true
	says(exitOther, "n\n", "erase --subject customer:78", "Permanently erase 1 event", "nothing was done")
	says(exitDone, "", "read order-1", "Ada")
	says(exitDone, "y\n", "erase --subject customer:78", "applies up to position", "the files of n1")
	says(exitDone, "", "read order-1", `(erased) [customer:78] {"name":"","total":5}`)
	says(exitDone, "", "subscribe order-1 --marks --until-caught-up", "(erasure)", "customer:78, revisions 0 to 0")
	says(exitDone, "", "erase list", "subject customer:78  1       erased")
	o.terminal = false
	says(exitDone, "", "subscribe --all --marks --until-caught-up", `"erased":true`, `"mark":"erasure"`, `"subject":"customer:78"`)
	says(exitDone, "", "log order-1", "Paid")
	says(exitDone, "", "erase --subject customer:78 --yes", `"repeated":true`, "already erased")
	says(exitDone, "", "erase --stream person-9 --yes --purge", `"purged":true`)

	first, _, _ := strings.Cut(says(exitDone, "", "erase list", "person-9"), "\n")
	var e firn.Erasure
	if err := json.Unmarshal([]byte(first), &e); err != nil || e.Subject != "customer:78" || e.Rules == nil || !e.Purged() {
		t.Errorf("the first erasure is %s: %v", first, err)
	}

	exported, read := says(exitDone, "", "export order-1", `"firnerased":true`), says(exitDone, "", "read order-1")
	for _, text := range []string{exported, read} {
		o = startNodes(t, 1)
		says(exitDone, "", "import "+file(text))
		if copied := says(exitDone, "", "read order-1", `"total":5`); strings.Contains(copied, "erased") {
			t.Errorf("the mark was imported as data: %s", copied)
		}
	}
}

// halfPurged is a cluster in which the node n2 is down.
type halfPurged struct{ eraseCalls }

func (halfPurged) EraseWithProgress(_ context.Context, r firn.EraseRequest, _ func(done, total uint64)) (firn.Erasure, error) {
	now := time.Now()
	return firn.Erasure{Stream: r.Stream, Subject: r.Subject, Finished: now, Nodes: []firn.ErasureNode{{ID: "n1", Purged: now}, {ID: "n2"}}}, nil
}

func TestEraseNamesNodesThatHaveNotPurged(t *testing.T) {
	t.Parallel()
	c := newCLI(t)
	c.db.eraseCalls = halfPurged{}
	c.ok("erase", "--stream", "person-9", "--yes")
	c.fails(exitUnavailable, "may still contain them on n2.", "erase", "--stream", "person-9", "--yes", "--purge")
}

func TestPurgeWithinIsChecked(t *testing.T) {
	t.Parallel()
	for _, value := range []string{"0s", "-1h", "5ms"} {
		newCLI(t).fails(exitUsage, "use at least 1s", "serve", "--purge-within="+value)
	}
}

// The value of a flag is no word, whichever command has the flag, and whatever follows.
func TestUnknownFlagAfterValue(t *testing.T) {
	t.Parallel()
	c := newCLI(t)
	c.fails(exitUsage, "firn erase has no flag --yess; did you mean --yes?", "erase", "--subject", "customer:78", "--yess")
	c.fails(exitUsage, "firn erase has no flag --subjct; did you mean --subject?", "erase", "--subjct", "customer:78")
	c.fails(exitUsage, `there is no command "lst" in firn erase`, "erase", "--yes", "lst", "--local")
	eachCommand(newRootCommand(newConsole()), func(cmd *cobra.Command) {
		if !cmd.HasSubCommands() {
			return
		}
		try := func(f *pflag.Flag) {
			if f.Value.Type() == "string" && f.NoOptDefVal == "" {
				path := strings.Fields(cmd.CommandPath())[1:]
				c.fails(exitUsage, "has no flag --nonsense", append(path, "--"+f.Name, "json", "--nonsense")...)
			}
		}
		cmd.LocalFlags().VisitAll(try)
		cmd.InheritedFlags().VisitAll(try)
	})
}

func TestListWarnsOfBackupsPastTheirDate(t *testing.T) {
	t.Parallel()
	o := startWithBucket(t, t.TempDir(), server.Bucket{URL: "file://" + t.TempDir()}, slog.DiscardHandler)
	o.want(0, "", "append", "person-1", "--type", "T")
	o.await(`"to":1,`, "bucket", "status")
	o.want(0, "", "erase", "--stream", "person-1", "--yes", "--purge")
	if r := o.run("", "erase", "list"); r.err != "" {
		t.Errorf("before the date: %s", r.err)
	}
	o.ahead = 40 * 24 * time.Hour
	o.want(0, "although its date has passed", "erase", "list")
}
