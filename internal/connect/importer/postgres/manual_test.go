//go:build integration && postgres

package postgres_test

import (
	"bufio"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/firndb/firn/internal/connect/importer/importtest"
	"github.com/firndb/firn/server/servertest"
)

var shellBlock = regexp.MustCompile("(?s)```sh\n(.*?)```")

// TestManual runs the commands of docs/guides/importing.md, each section on a new node. Where a section
// shows two ways, the second must find its events stored already.
func TestManual(t *testing.T) {
	t.Parallel()
	sections := map[string]struct {
		tables []string
		events int
	}{
		"Marten": {[]string{"marten"}, 4}, "Message DB": {[]string{"messagedb"}, 2}, "Rails Event Store": {[]string{"rails"}, 3},
		"The cut-over": {[]string{"messagedb"}, 2}, "Axon": {[]string{"axon"}, 2},
		"A KurrentDB export": {nil, 3}, "Kafka": {nil, 5}, "CloudEvents or another Firn": {nil, 3}, "Your own table": {nil, 2},
		"Event order in a file": {nil, 2},
	}
	bin := t.TempDir()
	if out, err := exec.Command("go", "build", "-o", bin, "github.com/firndb/firn/cmd/firn").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	page, err := os.ReadFile("../../../../docs/guides/importing.md")
	must(t, err)
	for section := range strings.SplitSeq(string(page), "\n## ") {
		title, _, _ := strings.Cut(section, "\n")
		blocks, want := shellBlock.FindAllStringSubmatch(section, -1), sections[title]
		if len(blocks) == 0 {
			continue
		}
		t.Run(title, func(t *testing.T) {
			db, dir := newDatabase(t, want.tables...), t.TempDir()
			must(t, os.CopyFS(dir, os.DirFS("../file/testdata/samples")))
			node := servertest.Start(t, 1)
			for _, block := range blocks {
				runShell(t, block[1], dir, "DB="+db.importURL(), "FIRN_ADDR="+node.Address(0), "PATH="+bin+string(filepath.ListSeparator)+os.Getenv("PATH"))
			}
			if events := importtest.Events(t, node.Dial()); len(events) != want.events {
				t.Errorf("%d events, want %d", len(events), want.events)
			}
		})
	}
}

// runShell runs a script. It presses Ctrl-C when an import that follows has caught up.
func runShell(t *testing.T, script, dir string, env ...string) {
	if strings.Contains(script, "--follow") {
		script = "exec " + script
	}
	cmd := exec.CommandContext(t.Context(), "sh", "-ec", script)
	cmd.Dir, cmd.Env = dir, append(os.Environ(), env...)
	stderr, err := cmd.StderrPipe()
	must(t, err)
	must(t, cmd.Start())
	for lines := bufio.NewScanner(stderr); lines.Scan(); {
		if t.Log(lines.Text()); strings.Contains(lines.Text(), "caught up") {
			must(t, cmd.Process.Signal(os.Interrupt))
		}
	}
	must(t, cmd.Wait())
}
