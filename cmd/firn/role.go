package main

import (
	"cmp"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/flags"
	"github.com/firndb/firn/cmd/firn/internal/output"
)

func newRoleCommand(c *console) *cobra.Command {
	cmd := cmdline.Parent("role", "Manage roles, which are sets of permissions shared by users")
	cmd.Long = `Manage roles. A role is a named set of rules that users can share. A rule has the form
PERMISSIONS, or PERMISSIONS:PREFIX to cover only the streams whose names start with
PREFIX.

  Stream permissions:  read, append, delete, consume, erase
  Store permissions:   operate, metrics, backup, define

all:PREFIX is short for read, append, delete and consume; it does not include erase. See
firn docs reference/permissions.`
	remove := newUndefineCommand(c, firn.RoleDefinition)
	remove.Short = "Delete a role that is not assigned to any user"
	cmd.AddCommand(newRoleCreateCommand(c), remove, newRoleListCommand(c), newRoleShowCommand(c))
	return cmd
}

func newRoleCreateCommand(c *console) *cobra.Command {
	var rules flags.Rules
	var o changeFlags
	cmd := &cobra.Command{
		Use: "create NAME [--allow RULE …] [--deny RULE …]", SuggestFor: []string{"set"},
		Short: "Create a role, or replace all its rules", Args: cmdline.Args("NAME"),
		Example: `  firn role create shop --allow read,append,consume:order- --allow read:invoice-
  firn role create analyst --allow read --deny all:payroll-`,
		RunE: func(cmd *cobra.Command, words []string) error {
			allow, deny, err := rules.Parse()
			if err != nil {
				return err
			}
			if allow == nil && deny == nil {
				return usage("the role has no rules; add --allow or --deny")
			}
			d, err := o.change(firn.RoleDefinition, slices.Concat([]string{"role", cmd.CalledAs()}, words, rules.Words())...)
			if err != nil {
				return err
			}
			none := new([]firn.Rule)
			d.name, d.source = words[0], firn.Rules{Allow: *cmp.Or(allow, none), Deny: *cmp.Or(deny, none)}.Source()
			return c.connected(cmd, func(s *session) error { return s.create(&d, &o) })
		},
	}
	rules.Add(cmd.Flags())
	addForcePrefix(cmd.Flags(), &o.force)
	o.add(cmd.Flags(), firn.RoleDefinition, "any")
	return cmd
}

func addForcePrefix(f *pflag.FlagSet, force *bool) {
	f.BoolVar(force, "force", false, "accept an allowed prefix that does not end in a separator, or a denied one that looks misspelt")
}

func newRoleListCommand(c *console) *cobra.Command {
	return &cobra.Command{
		Use: "list", Short: "List the roles and their rules", Args: cmdline.Args(),
		RunE: func(cmd *cobra.Command, _ []string) error { return c.connected(cmd, listRoles) },
	}
}

func listRoles(s *session) error {
	all, err := s.db.Definitions(s.ctx, firn.RoleDefinition, firn.Point{})
	if err != nil {
		return err
	}
	return s.printRoles(all)
}

func (s *session) printRoles(all []firn.Definition) error {
	for i := range all {
		fields, err := roleFields(&all[i])
		if err == nil {
			err = s.print.As(output.Roles).Row(fields...)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// roleFields describes a version of a role. One that deleted the role has no rules.
func roleFields(d *firn.Definition) (_ []output.Field, err error) {
	var rules firn.Rules
	if len(d.Source) > 0 {
		rules, err = firn.ParseRules(d.Source)
	}
	return []output.Field{
		output.Text("role", d.Name), output.List("allow", rules.Allow), output.List("deny", rules.Deny),
		output.Number("version", d.Version), output.Time("time", d.Time), output.Text("actor", d.Actor),
	}, err
}

func newRoleShowCommand(c *console) *cobra.Command {
	var versions bool
	cmd := &cobra.Command{
		Use: "show NAME [--versions]", Short: "Show a role's rules", Args: cmdline.Args("NAME"),
		RunE: func(cmd *cobra.Command, words []string) error {
			return c.connected(cmd, func(s *session) error { return showRole(s, words[0], versions) })
		},
	}
	cmd.Flags().BoolVar(&versions, "versions", false, "list all versions of the role, and who created each")
	return cmd
}

func showRole(s *session, name string, versions bool) error {
	if _, err := firn.ParseRole(name); err == nil {
		return usage("the role %s is built in, and has no rules of its own; firn docs guides/users says what it may do", name)
	}
	all, err := s.definitionVersions(firn.RoleDefinition, name)
	if err != nil {
		return err
	}
	if versions {
		return s.printRoles(all)
	}
	d, err := pickVersion(all, 0)
	if err != nil {
		return err
	}
	fields, err := roleFields(d)
	if err != nil {
		return err
	}
	return s.print.Object(fields...)
}
