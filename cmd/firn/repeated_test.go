//go:build integration

package main

import (
	"bytes"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/firndb/firn/cmd/firn/internal/flags"
)

var (
	destructiveVerbs = strings.Fields("erase delete remove drop cancel truncate limit rewind replay retry scavenge purge revoke")

	// selectNothing are the flags of such commands that do not say what is removed or delivered again.
	selectNothing = strings.Fields("expect id due dir examples bucket-endpoint bucket-key")
)

// twoValues has valid values for each type of flag.
var twoValues = map[string][2]string{
	"bool": {"true", "false"}, "duration": {"11s", "22s"}, "size": {"11MiB", "22MiB"},
	"string": {"11", "22"}, "strings": {"11", "22"}, "stringArray": {"11", "22"}, "stringSlice": {"11", "22"},
	"int": {"11", "22"}, "int32": {"11", "22"}, "intSlice": {"11", "22"}, "uint32": {"11", "22"}, "uint64": {"11", "22"}, "float64": {"11", "22"},
}

// TestEveryFlagTwice gives each flag of each command two values. The commands' own work is left out.
func TestEveryFlagTwice(t *testing.T) {
	t.Parallel()
	c := newCLI(t)
	root := newRootCommand(c.console("", new(bytes.Buffer), new(bytes.Buffer)))
	eachCommand(root, func(cmd *cobra.Command) {
		if !cmd.Runnable() {
			return
		}
		for _, set := range []*pflag.FlagSet{cmd.LocalFlags(), cmd.InheritedFlags()} {
			set.VisitAll(func(f *pflag.Flag) { checkFlagTwice(c, cmd, f) })
		}
	})
	for path, names := range flags.Selectors {
		cmd, _, _ := root.Find(strings.Fields(path)[1:])
		if cmd.CommandPath() != path || slices.ContainsFunc(names, func(name string) bool { return cmd.Flag(name) == nil }) {
			t.Errorf("flags.Selectors has %s %v, which does not exist", path, names)
		}
	}
}

func checkFlagTwice(c *cli, cmd *cobra.Command, f *pflag.Flag) {
	values, known := twoValues[f.Value.Type()]
	if !known {
		c.t.Fatalf("%s --%s: add the type %s to twoValues", cmd.CommandPath(), f.Name, f.Value.Type())
	}
	var stderr bytes.Buffer
	console := c.console("", new(bytes.Buffer), &stderr)
	root, path := newRootCommand(console), strings.Fields(cmd.CommandPath())[1:]
	stub, _, _ := root.Find(path)
	used := ""
	stub.Args, stub.RunE = cobra.ArbitraryArgs, func(cmd *cobra.Command, _ []string) error {
		console.warnOfRepeatedFlags() // as firn serve does
		used = cmd.Flag(f.Name).Value.String()
		return nil
	}
	line := append(path, "--"+f.Name+"="+values[0], "--"+f.Name+"="+values[1])
	status := console.execute(c.t.Context(), root, line)

	named := strings.Contains(stderr.String(), "--"+f.Name+" is given more than once")
	isOwnValue := cmd.LocalFlags().Lookup(f.Name) != nil && f.Value.Type() != "bool"
	ok := false
	switch {
	case flags.TakesAll(f):
		ok = strings.Contains(used, values[0]) && strings.Contains(used, values[1]) && !named
	case slices.Contains(flags.Selectors[cmd.CommandPath()], f.Name):
		ok = status == exitUsage && used == "" && named
	case isOwnValue && slices.Contains(destructiveVerbs, cmd.Name()) && !slices.Contains(selectNothing, f.Name):
		c.t.Errorf("%s --%s: make it a list, or add it to flags.Selectors or to selectNothing", cmd.CommandPath(), f.Name)
		return
	default:
		ok = used == values[1] && named
	}
	if !ok {
		c.t.Errorf("firn %s: exit %d, with the value %q\n%s", strings.Join(line, " "), status, used, &stderr)
	}
}

func TestRepeatedFlags(t *testing.T) {
	t.Parallel()
	c := newCLI(t)
	c.ok("append", "a-1", "--type", "T")
	for _, test := range []struct {
		line   string
		status int
		words  string // "": standard error is empty
	}{
		{"-o text read a-1 --output=json", exitDone, `--output is given more than once, with different values; only the last, "json", is used`},
		{"read a-1 -ojson --output json", exitDone, ""},
		{"read a-1 --limit 1 --limit 2 --limit 1", exitDone, `only the last, "1"`},
		{"append a-1 --type T --correlation --type", exitDone, ""},
		{"read a-1 --token hush1 --token hush2", exitDone, "only the last is used"},
		{"version --addr u:hush1@a --addr u:hush2@a", exitDone, "only the last is used"},
		{"schedule delete --prefix a --prefix b --yes", exitUsage, `as "a" and "b"; nothing was done`},
		{"limit --category a --category a", exitDone, ""},
		{"sql 'SELECT :a' --arg a=1 --arg a=2", exitUsage, "is given twice"},
		{"serve --check --log-format json --id a --id b", exitUsage, "--id is given more than once"},
	} {
		r := c.run("", words(test.line)...)
		if r.status != test.status || !strings.Contains(r.err, test.words) || test.words == "" && r.err != "" || strings.Contains(r.err, "hush") {
			t.Errorf("firn %s: exit %d: %swant exit %d and %q", test.line, r.status, r.err, test.status, test.words)
		}
	}
}
