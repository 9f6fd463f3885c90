package main

import (
	"bytes"
	"context"
	"iter"
	"slices"
	"strconv"

	"github.com/spf13/cobra"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/internal/encoding/strictyaml"
	"github.com/firndb/firn/internal/shell"
	"github.com/firndb/firn/server/wire"
)

// viewCalls are what the commands ask about views.
type viewCalls interface {
	firn.Views
	FollowView(ctx context.Context, view, checkpoint string) iter.Seq2[wire.FeedPage, error]
	FollowIncompleteView(ctx context.Context, view, checkpoint string) iter.Seq2[wire.FeedPage, error]
	FollowViewErasures(ctx context.Context, view, checkpoint string) iter.Seq2[wire.FeedPage, error]
	NodeViews(ctx context.Context, address string, c firn.Consistency) ([]firn.View, error)
	SlowQueries(ctx context.Context, address string) (firn.SlowQueries, error)
	RebuildViewWithID(ctx context.Context, id firn.ID, name string) (firn.Definition, error)
}

func newViewCommand(c *console) *cobra.Command {
	show := newShowCommand(c, firn.ViewDefinition)
	show.Short = "Show a view's status and definition"
	show.Long = `Show a view's status on one node, and its definition.

If you use -o text and redirect the output to a file or pipe, only the definition is
printed, in a form that firn view create accepts.`
	undefine := newUndefineCommand(c, firn.ViewDefinition)
	undefine.Short = "Delete a view and its rows, but keep its versions for show and rollback"
	cmd := cmdline.Parent("view", "Manage materialized views, the tables that firn sql queries")
	cmd.Long = `Manage materialized views, the tables that firn sql queries. A view is a fold with
columns, which Firn keeps up to date as events are appended. See firn docs reference/views
for the file format, or generate a definition with firn view suggest.

Each change creates a new version. Every node builds the new version alongside the old
version, which serves queries until the new version has caught up.`
	cmd.AddCommand(newViewSuggestCommand(c), newViewCheckCommand(c), newViewCreateCommand(c), newViewListCommand(c))
	cmd.AddCommand(show, newViewFollowCommand(c), newViewFailuresCommand(c), newViewRollbackCommand(c), newViewRebuildCommand(c), undefine)
	return cmd
}

func newViewCreateCommand(c *console) *cobra.Command {
	var o changeFlags
	var wait viewWait
	cmd := &cobra.Command{
		Use:   "create FILE|-",
		Short: "Create a view, or a new version of an existing view",
		Long:  "Create a view, or a new version of an existing view.\n\n" + viewWaitHelp,
		Example: `  firn view check permits.yaml && firn view create permits.yaml --wait
  firn view suggest permit | firn view create - --wait`,
		Args: cmdline.Args("FILE"),
		RunE: func(cmd *cobra.Command, words []string) error {
			d, err := o.change(firn.ViewDefinition, "view", "create", words[0])
			if err != nil {
				return err
			}
			if d.source, d.stdin, err = c.readDefinition(words[0]); err != nil {
				return err
			}
			if d.name, err = viewName(d.source); err != nil {
				return err
			}
			return wait.after(c, cmd, d.name, func(s *session) error { return s.create(&d, &o) })
		},
	}
	o.add(cmd.Flags(), firn.ViewDefinition, "any")
	wait.add(cmd.Flags())
	return cmd
}

// viewName returns the name in a definition. The node checks the rest.
func viewName(source []byte) (string, error) {
	root, err := strictyaml.Document(source, "view")
	if err != nil {
		return "", err
	}
	var r strictyaml.Reader
	entries := r.Entries(root, "a view")
	i := slices.IndexFunc(entries, func(e strictyaml.Entry) bool { return e.Key == "view" })
	switch {
	case r.Count() > 0:
		return "", r.Err()
	case i < 0:
		return "", usage(`the definition has no name; begin it with a line like "view: orders"`)
	}
	name, _ := r.Text(entries[i].Value, "the name of a view")
	return name, r.Err()
}

func newViewRollbackCommand(c *console) *cobra.Command {
	var o changeFlags
	var wait viewWait
	cmd := &cobra.Command{
		Use:   "rollback NAME [VERSION]",
		Short: "Roll a view back to an earlier version",
		Long: `Roll a view back, by creating a new version with the definition of an earlier version.
Without VERSION, the command uses the most recent version whose definition differs from
the current definition. Versions that only rebuilt the view are skipped.

` + viewWaitHelp,
		Args: cmdline.Args("NAME", "[VERSION]"),
		RunE: func(cmd *cobra.Command, words []string) error {
			d, err := o.change(firn.ViewDefinition)
			if err != nil {
				return err
			}
			var version uint64
			if len(words) > 1 {
				if version, err = parseVersion(words[1]); err != nil {
					return err
				}
			}
			d.name = words[0]
			return wait.after(c, cmd, d.name, func(s *session) error { return s.rollbackView(&d, version, &o) })
		},
	}
	o.add(cmd.Flags(), firn.ViewDefinition, "the current version when the command starts")
	wait.add(cmd.Flags())
	return cmd
}

// rollbackView is [session.rollback] for a definition whose versions may have the same text.
// Version 0 is the last one with another text.
func (s *session) rollbackView(d *definitionChange, version uint64, o *changeFlags) error {
	all, err := s.definitionVersions(d.class, d.name)
	if err != nil {
		return err
	}
	newest := &all[len(all)-1]
	for _, old := range slices.Backward(all) {
		switch same := bytes.Equal(old.Source, newest.Source); {
		case len(old.Source) == 0:
		case version == 0 && !same:
			version = old.Version
		case version == old.Version && same && o.id == "": // with an id, it may be a repetition
			return usage("the definition in version %d of the view %s is already current; to rebuild the view, use firn view rebuild", version, d.name)
		}
	}
	if version == 0 {
		return firn.Errorf(firn.ErrNotFound, "the view %s has no earlier version with a different definition", d.name)
	}
	d.words = []string{"view", "rollback", d.name, strconv.FormatUint(version, 10)}
	return s.rollback(d, version, o.expect == "")
}

func newViewRebuildCommand(c *console) *cobra.Command {
	var o changeFlags
	var wait viewWait
	cmd := &cobra.Command{
		Use:   "rebuild NAME",
		Short: "Rebuild a view on every node",
		Long: `Rebuild a view on every node. The existing rows continue to serve queries during the
build. A rebuild adds a new version with the same definition.

` + viewWaitHelp,
		Args: cmdline.Args("NAME"),
		RunE: func(cmd *cobra.Command, words []string) error {
			d, err := o.change(firn.ViewDefinition, "view", "rebuild", words[0])
			if err != nil {
				return err
			}
			return wait.after(c, cmd, words[0], func(s *session) error {
				done, err := s.db.RebuildViewWithID(s.ctx, d.id, words[0])
				if err != nil {
					return unknownOutcome(err, []firn.ID{d.id}, func() string { return shell.Command(append(d.words, "--id", d.id.String())) })
				}
				return s.defined(&done)
			})
		},
	}
	o.addID(cmd.Flags())
	wait.add(cmd.Flags())
	return cmd
}
