//go:build integration

package main

import (
	"bytes"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/firndb/firn/cmd/firn/internal/flags"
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
		used = cmd.Flag(f.Name).Value.String()
		return nil
	}
	line := append(path, "--"+f.Name+"="+values[0], "--"+f.Name+"="+values[1])
	status := console.execute(c.t.Context(), root, line)

	named := strings.Contains(stderr.String(), "--"+f.Name+" is given more than once")
	ok := status == exitUsage && used == "" && named
	if flags.TakesAll(f) {
		ok = strings.Contains(used, values[0]) && strings.Contains(used, values[1]) && !named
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
		{"-o text read a-1 --output=json", exitUsage, "--output is given more than once"},
		{"read a-1 -ojson --output json", exitDone, ""},
		{"read a-1 --limit 1 --limit 2 --limit 1", exitUsage, `as "1" and "2"`},
		{"append a-1 --type T --correlation --type", exitDone, ""},
		{"read a-1 --token hush1 --token hush2", exitUsage, "with different values"},
		{"version --addr u:hush1@a --addr u:hush2@a", exitUsage, "with different values"},
		{"schedule delete --prefix a --prefix b --yes", exitUsage, `as "a" and "b"; nothing was done`},
		{"append a-1 --type T --expect none --expect any", exitUsage, `as "none" and "any"`},
		{"delete a-1 --confirm --yes", exitUsage, "--confirm cannot be combined with --yes"},
		{"limit a-1 --confirm=false --yes", exitDone, ""},
		{"read a-1 --local=false --wait-for 1", exitUsage, "--local=false cannot be combined with --wait-for"},
		{"apply --export dir --wait", exitUsage, "--export cannot be combined with --wait"},
		{"bench load --events 1000 --streams 10", exitUsage, "--events cannot be combined with --streams"},
		{"limit a-1 --dry-run", exitUsage, "require --max-age or --max-count"},
		{"export -o table", exitUsage, "firn export writes JSON lines"},
		{"health self --addr a:1", exitUsage, "names a client port"},
		{"import --from kurrentdb://a --allow-gaps", exitUsage, "omit --allow-older, --allow-gaps"},
		{"limit a-1 --max-age 6m", exitUsage, "for months write 180d, and for minutes 6m0s"},
		{"serve --check --bucket-keep 6m", exitUsage, "for months write 180d"},
		{"serve --check --archive-after 1.5m", exitUsage, "for months write 45d, and for minutes 1m30s"},
		{"limit a-1 --max-age 6m0s --timeout 6m --dry-run", exitDone, "to undo"},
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
