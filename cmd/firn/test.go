package main

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/escape"
	"github.com/firndb/firn/internal/deploy"
	"github.com/firndb/firn/internal/deploy/namedquery"
	"github.com/firndb/firn/internal/deploy/scenario"
)

func newTestCommand(c *console) *cobra.Command {
	var only string
	var accepted deploy.Acceptance
	cmd := &cobra.Command{
		Use:   "test DIR",
		Short: "Test the definitions in a directory, without a server",
		Long: `Run the tests in DIR and its subdirectories. DIR is the same directory of definitions
that you pass to firn apply.

A test supplies events, and asserts the resulting states, view rows or upcast events,
optionally after an erasure. It can also assert that an append is accepted or refused.
Each test runs against its own in-process store, which has all of the folds, views,
upcasters and schemas in DIR. See firn docs guides/testing for an example.

The states of a fold that declares a schema under state must match it, and the named
queries in .sql files must be valid.

Notes on standard error point out likely mistakes that the schemas or the tests' events
reveal, such as a misspelt field or type.

The exit status is 1 if a test fails or a likely mistake is not accepted, and 2 if a file
is invalid or there are neither tests nor named queries.`,
		Example: `  firn test firn
  firn test firn --run refund`,
		Args: cmdline.Args("DIR"),
		RunE: func(cmd *cobra.Command, words []string) error {
			dir, err := c.readDefinitions(words[0])
			if err != nil {
				return err
			}
			set, err := dir.load()
			if err != nil {
				return err
			}
			tests, err := scenario.Parse(set)
			if err != nil {
				return err
			}
			queries, _, err := dir.loadQueries()
			if err != nil {
				return err
			}
			selected := slices.DeleteFunc(slices.Clone(tests), func(t *scenario.Test) bool { return !strings.Contains(t.Name, only) })
			if len(selected) == 0 && len(tests) > 0 {
				return usage("--run %q matches no test name", only)
			}
			return c.local(cmd, func(s *session) error {
				err := runTests(s, set, selected, queries, accepted)
				if len(tests) == 0 && len(queries) == 0 { // after the notes, which need no test
					return usage("%s contains no tests; see firn docs guides/testing for an example", words[0])
				}
				return err
			})
		},
	}
	cmd.Flags().StringVar(&only, "run", "", "run only the tests whose name contains this text")
	addAccept(cmd.Flags(), &accepted)
	return cmd
}

func runTests(s *session, set *deploy.Set, tests []*scenario.Test, queries []*namedquery.Query, accepted deploy.Acceptance) error {
	const parallel = 12 // a test spends most of its time waiting for its node's election
	results, err := scenario.Check(s.ctx, set, queries)
	if err != nil {
		return err
	}
	failed := uint64(len(results))
	if len(tests) == 0 && len(queries) > 0 && failed == 0 {
		results = append(results, scenario.Result{Test: "the named queries", File: queries[0].Place, OK: true, Failures: []scenario.Failure{}})
	}
	for i := range results {
		if err := s.printTest(&results[i]); err != nil {
			return err
		}
	}
	for result, err := range scenario.Run(s.ctx, tests, parallel) {
		if err != nil {
			return err
		}
		if results = append(results, result); !result.OK {
			failed++
		}
		if err := s.printTest(&result); err != nil {
			return err
		}
	}
	notes, err := scenario.Notes(s.ctx, set, results)
	if err != nil {
		return err
	}
	if s.printNotes(notes); failed > 0 {
		return fmt.Errorf("%d of %s failed", failed, plural(uint64(len(results)), "test"))
	}
	review := accepted.Review(nil, notes)
	s.printUnused(review)
	return review.Err()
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
