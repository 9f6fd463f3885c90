package main

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/escape"
	"github.com/firndb/firn/cmd/firn/internal/scenario"
)

func newTestCommand(c *console) *cobra.Command {
	var only string
	cmd := &cobra.Command{
		Use:   "test DIR",
		Short: "Run the tests of the definitions in a directory, without a server",
		Long: `Run the tests among the files in DIR and below, which firn apply takes too. A test gives
events, and expects states, rows or upcast events, also after an erasure. Each test gets a
store of its own in this process, with all folds, views, upcasters and schemas of DIR.
docs/guides/testing.md shows a test.

Exit status: 0 all pass; 1 a test fails; 2 a fault in a file, or there is no test.`,
		Example: `  firn test firn
  firn test firn --run refund`,
		Args: cmdline.Args("DIR"),
		RunE: func(cmd *cobra.Command, words []string) error {
			set, err := c.loadDefinitions(words[0])
			if err != nil {
				return err
			}
			tests, err := scenario.Parse(set)
			if err != nil {
				return err
			}
			if len(tests) == 0 {
				return usage("%s has no test; docs/guides/testing.md shows one", words[0])
			}
			tests = slices.DeleteFunc(tests, func(t *scenario.Test) bool { return !strings.Contains(t.Name, only) })
			if len(tests) == 0 {
				return usage("--run %q; no test has that in its name", only)
			}
			return c.local(cmd, func(s *session) error { return runTests(s, tests) })
		},
	}
	cmd.Flags().StringVar(&only, "run", "", "only the tests whose name contains this text")
	return cmd
}

func runTests(s *session, tests []*scenario.Test) error {
	const parallel = 12 // a test spends most of its time waiting for its node's election
	var failed uint64
	for result, err := range scenario.Run(s.ctx, tests, parallel) {
		if err != nil {
			return err
		}
		if !result.OK {
			failed++
		}
		if err := s.printTest(&result); err != nil {
			return err
		}
	}
	if failed > 0 {
		return fmt.Errorf("%d of %s failed", failed, plural(uint64(len(tests)), "test"))
	}
	return nil
}

func (s *session) printTest(r *scenario.Result) error {
	if s.print.Format == "json" {
		return s.printJSONLine(r)
	}
	word := "ok  "
	if !r.OK {
		word = "FAIL"
	}
	fmt.Fprintln(s.print.W, word, escape.Line(r.Test))
	for _, f := range r.Failures {
		fmt.Fprintf(s.print.W, "  %s: %s\n", escape.Line(f.File), escape.Line(f.Message))
		printDiff(s.print, f.Diff)
	}
	return s.print.W.Flush()
}
