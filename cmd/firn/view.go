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
	"github.com/firndb/firn/cmd/firn/internal/patience"
	"github.com/firndb/firn/internal/shell"
	"github.com/firndb/firn/internal/strictyaml"
	"github.com/firndb/firn/server/wire"
)

// viewCalls are what the commands ask about views.
type viewCalls interface {
	firn.Views
	FollowView(ctx context.Context, view, checkpoint string) iter.Seq2[wire.FeedPage, error]
	NodeViews(ctx context.Context, address string, c firn.Consistency) ([]firn.View, error)
	SlowQueries(ctx context.Context, address string) (firn.SlowQueries, error)
	RebuildViewWithID(ctx context.Context, id firn.ID, name string) (firn.Definition, error)
}

func newViewCommand(c *console) *cobra.Command {
	class := func() firn.DefinitionClass { return firn.ViewDefinition }
	show := newShowCommand(c, class)
	show.Short = "Print a view's state and definition"
	show.Long = `Print a view's state, as one node has it, and its definition. With -o text into a file
or a pipe it prints only the definition, which firn view create takes again.`
	undefine := newUndefineCommand(c, "view", class, func() []string { return nil })
	undefine.Short = "Delete a view and its rows; its versions can still be shown, and rolled back to"
	cmd := cmdline.Parent("view", "Declare tables that firn sql can query")
	cmd.Long = `Declare tables that firn sql can query. A view is a fold with columns; docs/guides/views.md
says what can be in a file, and firn view suggest writes one.

A change makes a new version. Each node builds it beside the old one, which answers
queries until the new one has caught up.`
	cmd.AddCommand(newViewSuggestCommand(c), newViewCheckCommand(c), newViewCreateCommand(c), newViewListCommand(c))
	for _, named := range []*cobra.Command{show, newViewFollowCommand(c), newViewFailuresCommand(c), newViewRollbackCommand(c), newViewRebuildCommand(c), undefine} {
		named.ValidArgsFunction = c.completeViews
		cmd.AddCommand(named)
	}
	return cmd
}

func newViewCreateCommand(c *console) *cobra.Command {
	var o changeFlags
	var wait viewWait
	cmd := &cobra.Command{
		Use:   "create FILE|-",
		Short: "Define a view, or a new version of it",
		Long:  "Define a view, or a new version of it.\n\n" + viewWaitHelp,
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
	o.add(cmd.Flags(), "any")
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
		Short: "Define the text of an older version again",
		Long: `Define the text of an older version again. Without VERSION it is the last one that
differs from the text in force; versions that only rebuilt the view are skipped.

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
	o.add(cmd.Flags(), "the version that is in force when the command begins")
	wait.add(cmd.Flags())
	return cmd
}

// rollbackView is [session.rollback] for a definition whose versions may have the same text.
// Version 0 is the last one with another text.
func (s *session) rollbackView(d *definitionChange, version uint64, o *changeFlags) error {
	all, err := s.db.DefinitionVersions(s.ctx, d.class, d.name)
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
			return usage("the text of version %d of the view %s is in force already; firn view rebuild builds it again", version, d.name)
		}
	}
	if version == 0 {
		return firn.Errorf(firn.ErrNotFound, "the view %s has no earlier version with another text", d.name)
	}
	d.words = []string{"view", "rollback", d.name, strconv.FormatUint(version, 10)}
	return s.rollback(d, version, o.expect == "")
}

func newViewRebuildCommand(c *console) *cobra.Command {
	var o changeFlags
	var wait viewWait
	cmd := &cobra.Command{
		Use:   "rebuild NAME",
		Short: "Make every node build a view again",
		Long: `Make every node build a view again, beside the rows that answer queries meanwhile. It
adds a version with the same text.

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

// completeViews offers the names of views to a shell, as completeStreams does those of streams.
func (c *console) completeViews(cmd *cobra.Command, args []string, _ string) (names []string, _ cobra.ShellCompDirective) {
	if len(args) > 0 {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	p := patience.New(cmd.Context(), completionPatience)
	defer p.Stop()
	db, err := c.dial(p.Context(), c.addr)
	if err != nil {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	defer db.Close()
	all, _ := db.Views(p.Context(), firn.Consistency{Local: true})
	for i := range all {
		names = append(names, all[i].Name)
	}
	return names, cobra.ShellCompDirectiveNoFileComp
}
