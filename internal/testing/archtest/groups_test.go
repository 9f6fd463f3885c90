package archtest

import (
	"os"
	"strings"
	"testing"
)

// within reports whether a package is dir, or below it.
func within(name, dir string) bool { return strings.HasPrefix(name+"/", dir+"/") }

// groupSeparations hold for each package in a directory, so also for the next one that is added.
var groupSeparations = []separation{
	{"internal/encoding", []string{"client", "engine", "replication", "server"}, "every part may use an encoding"},
	{"internal/connect", []string{"engine", "replication", "server"}, "imports and sinks are clients of a store"},
	{"internal/proof", []string{"engine", "replication", "server"}, "a proof checks a store from the outside"},
	{"server", []string{
		"internal/connect/importer", "internal/connect/kafka", "internal/connect/parquetout", "internal/connect/pgsink",
		"internal/connect/webhook", "internal/proof",
	}, "these run in the command, and a program that embeds a node does not compile their libraries"},
}

func TestGroupSeparations(t *testing.T) {
	s, err := readSources(os.DirFS(root))
	if err != nil {
		t.Fatal(err)
	}
	for _, group := range groupSeparations {
		var rules []separation
		for name := range s {
			if within(name, group.from) {
				rules = append(rules, separation{name, group.never, group.because})
			}
		}
		if rules == nil {
			t.Errorf("there is a rule for %s, which has no packages", group.from)
		}
		for _, name := range group.never {
			if s[name] == nil {
				t.Errorf("the rule for %s names %s, which is not a package", group.from, name)
			}
		}
		for _, fault := range meetings(s, rules) {
			t.Error(fault)
		}
	}
}
