package main

import (
	"regexp"
	"strings"

	"github.com/spf13/cobra"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/internal/encoding/jsonapi"
)

func newViewSuggestCommand(c *console) *cobra.Command {
	return &cobra.Command{
		Use:   "suggest CATEGORY",
		Short: "Generate a view definition for a category",
		Long: `Generate a view definition for the streams in a category. The columns are inferred from
a sample of the streams' states, with an additional time column for each frequent event
type. The output is YAML, even in a pipe, unless you pass -o json.

Comments in the YAML describe what was omitted or guessed. If the output is not a
terminal, the comments that need your attention are repeated on standard error.`,
		Example: `  firn view suggest permit > permits.yaml
  firn view suggest permit | firn view create - --wait`,
		Args:              cmdline.Args("CATEGORY"),
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, words []string) error {
			return c.connected(cmd, func(s *session) error {
				source, err := s.db.SuggestView(s.ctx, words[0])
				if err != nil {
					return err
				}
				if c.output == "json" {
					return s.print.Object(output.Fields(jsonapi.ViewSuggestion{Source: string(source)})...)
				}
				if !s.terminalOut {
					s.warnAll(doubtsOf(source))
				}
				return s.printSource(source)
			})
		},
	}
}

var doubtComment = regexp.MustCompile(`(?m)^# Check: (.*(?:\n#   .*)*)`)

// doubtsOf returns the comments of a suggestion that must not vanish in a pipe.
func doubtsOf(source []byte) (doubts []firn.SQLWarning) {
	for _, m := range doubtComment.FindAllStringSubmatch(string(source), -1) {
		doubts = append(doubts, firn.SQLWarning{Message: strings.ReplaceAll(m[1], "\n#  ", "")})
	}
	return doubts
}
