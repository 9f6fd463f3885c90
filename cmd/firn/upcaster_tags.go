package main

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/upcaster"
)

func newUpcasterTagsCommand(c *console) *cobra.Command {
	return &cobra.Command{
		Use: "tags", Short: "List the tag rules and whether they are in effect", Args: cmdline.Args(),
		Long: `List the rules that derive tags from events, with their state.

The rules for a tag key are "indexing" until every node has indexed the stored events
for them. During that time, queries and append conditions that use the key are rejected.
The rules are then "in-force", from the position that is shown.`,
		RunE: func(cmd *cobra.Command, _ []string) error { return c.connected(cmd, runUpcasterTags) },
	}
}

func runUpcasterTags(s *session) error {
	return s.eachTagRule(func(u *upcaster.Definition, rule *upcaster.TagRule, inForce *firn.Definition) error {
		state, since := "indexing", output.Value("since", "", []byte("null"))
		if inForce != nil {
			state, since = "in-force", output.Number("since", inForce.Position)
		}
		return s.print.Row(output.Text("key", rule.Key), output.Text("type", rule.Type), output.Text("upcaster", u.Name), output.Text("state", state), since)
	})
}

// eachTagRule calls do for each rule that derives tags. inForce is nil while the nodes index for it.
func (s *session) eachTagRule(do func(u *upcaster.Definition, rule *upcaster.TagRule, inForce *firn.Definition) error) error {
	upcasters, err := s.db.Definitions(s.ctx, firn.UpcasterDefinition, firn.Point{})
	if err != nil {
		return err
	}
	keys, err := s.db.Definitions(s.ctx, firn.TagsDefinition, firn.Point{})
	if err != nil {
		return err
	}
	for _, d := range upcasters {
		u, err := upcaster.ParseOutline(d.Source)
		if err != nil {
			fmt.Fprintf(s.err, "firn: the upcaster %s cannot be read, and is left out: %v\n", d.Name, err)
			continue
		}
		for _, rule := range u.Tags {
			var inForce *firn.Definition
			if i := slices.IndexFunc(keys, func(key firn.Definition) bool { return key.Name == rule.Key }); i >= 0 {
				inForce = &keys[i]
			}
			if err := do(u, &rule, inForce); err != nil {
				return err
			}
		}
	}
	return nil
}

// checkDerivedTags fails if a query of events as they are stored names a tag that upcasters derive.
func (s *session) checkDerivedTags(q *firn.Query, advice string) error {
	if !q.Raw || q.Match == nil || q.Consistency != (firn.Consistency{}) { // a local read must not wait for a leader
		return nil
	}
	keys, _ := s.db.Definitions(s.ctx, firn.TagsDefinition, firn.Point{}) // the read reports what is wrong
	for _, key := range keys {
		derived := func(tag string) bool { return strings.HasPrefix(tag, key.Name+":") }
		if slices.ContainsFunc(q.Match, func(item firn.MatchItem) bool { return slices.ContainsFunc(item.Tags, derived) }) {
			return usage("only stored tags are searched, but an upcaster derives %s:… too; %s", key.Name, advice)
		}
	}
	return nil
}
