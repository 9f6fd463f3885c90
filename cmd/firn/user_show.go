package main

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/internal/encoding/jsonline"
)

func streamsField(u *firn.User) output.Field {
	if len(u.Streams) > 0 || u.Role == 0 {
		return output.List("streams", u.Streams)
	}
	return output.Value("streams", "*", []byte("null"))
}

// withRules adds to the fields of a user what it has beside a built-in role.
func withRules(u *firn.User, fields ...output.Field) []output.Field {
	return append(fields, output.List("roles", u.Roles), output.List("allow", u.Rules.Allow), output.List("deny", u.Rules.Deny), output.Time("until", u.Until), output.Bool("suspended", u.Suspended))
}

func newUserListCommand(c *console) *cobra.Command {
	return &cobra.Command{
		Use: "list", Short: "List the users", Args: cmdline.Args(),
		RunE: func(cmd *cobra.Command, _ []string) error {
			return c.connected(cmd, func(s *session) error {
				all, err := s.db.Definitions(s.ctx, firn.UserDefinition, firn.Point{})
				if err != nil {
					return err
				}
				return s.listUsers(output.Users, all)
			})
		},
	}
}

func (s *session) listUsers(layout output.Layout, all []firn.Definition) error {
	for i := range all {
		fields, err := s.userFields(&all[i])
		if err != nil {
			return err
		}
		if s.print.Format == "table" { // the rules come before the history
			fields = slices.Concat(fields[:4], fields[8:], fields[4:8])
		}
		if s.print.Fits() { // one column for the built-in role and the custom ones
			roles := output.Value("roles", strings.TrimSpace(fields[1].Text+" "+fields[4].Text), nil)
			fields = slices.Concat(fields[:1], []output.Field{roles}, fields[2:4], fields[5:])
		}
		if err := s.print.As(layout).Row(fields...); err != nil {
			return err
		}
	}
	return nil
}

// userFields are a row of a list: the user, how many tokens are good, and who
// has made it so.
func (s *session) userFields(d *firn.Definition) ([]output.Field, error) {
	if len(d.Source) == 0 {
		return withRules(new(firn.User),
			output.Text("user", d.Name), output.Text("role", ""), output.Value("streams", "", []byte("null")), output.Number("tokens", 0),
			output.Number("version", d.Version), output.Time("time", d.Time), output.Text("actor", d.Actor), output.Bool("removed", true),
		), nil
	}
	u, err := firn.ParseUser(d)
	if err != nil {
		return nil, err
	}
	u.Tokens = slices.DeleteFunc(u.Tokens, func(t firn.UserToken) bool { return !t.Until.IsZero() && !t.Until.After(s.now()) })
	return withRules(&u,
		output.Text("user", u.Name), output.Text("role", u.Role.String()), streamsField(&u), output.Number("tokens", len(u.Tokens)),
		output.Number("version", d.Version), output.Time("time", d.Time), output.Text("actor", d.Actor), output.Bool("removed", false),
	), nil
}

func newUserShowCommand(c *console) *cobra.Command {
	var versions bool
	cmd := &cobra.Command{
		Use: "show NAME [--versions]", Short: "Show a user's current or earlier settings", Args: cmdline.Args("NAME"),
		RunE: func(cmd *cobra.Command, words []string) error {
			return c.connected(cmd, func(s *session) error {
				all, err := s.definitionVersions(firn.UserDefinition, words[0])
				if err != nil {
					return err
				}
				if !versions {
					return s.showUser(all)
				}
				return s.listUsers(output.UserVersions, all)
			})
		},
	}
	cmd.Flags().BoolVar(&versions, "versions", false, "list all versions of the user, and who made each change")
	return cmd
}

func (s *session) showUser(all []firn.Definition) error {
	d, err := pickVersion(all, 0)
	if err != nil {
		return err
	}
	u, err := firn.ParseUser(d)
	if err != nil {
		return err
	}
	var tokens [][]byte
	text := "none"
	for i, t := range u.Tokens {
		fields := []output.Field{output.Time("made", t.Made), output.Time("until", t.Until)}
		tokens = append(tokens, output.ObjectLine(fields))
		if i == 0 {
			text = ""
		} else {
			text += ", "
		}
		if text += "of " + fields[0].Text; !t.Until.IsZero() {
			text += " until " + fields[1].Text
		}
	}
	return s.print.Object(withRules(&u,
		output.Text("user", u.Name), output.Text("role", u.Role.String()), streamsField(&u), output.Value("tokens", text, jsonline.List(tokens)),
		output.Number("version", d.Version), output.Number("position", d.Position), output.Time("time", d.Time), output.Text("actor", d.Actor),
	)...)
}

func newWhoAmICommand(c *console) *cobra.Command {
	return &cobra.Command{
		Use: "whoami", Short: "Show the current user and its permissions", Args: cmdline.Args(),
		RunE: func(cmd *cobra.Command, _ []string) error {
			return c.connected(cmd, func(s *session) error {
				who, err := s.db.WhoAmI(s.ctx)
				if err != nil {
					return err
				}
				return s.print.Object(
					output.TextOrNull("user", who.Name), output.TextOrNull("proof", who.Proof), output.List("roles", who.Roles), output.List("rights", who.Rights.Names()),
					output.List("allow", who.Rules.Allow), output.List("deny", who.Rules.Deny), output.Time("until", who.Until),
				)
			})
		},
	}
}
