package main

import (
	"github.com/spf13/cobra"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/internal/deploy"
	"github.com/firndb/firn/snapshot"
)

func newFoldCommand(c *console) *cobra.Command {
	show := newShowCommand(c, firn.FoldDefinition)
	show.Short = "Print a fold's definition"
	rollback := newRollbackCommand(c, firn.FoldDefinition)
	rollback.Short = "Roll a fold back to an earlier version"
	undefine := newUndefineCommand(c, firn.FoldDefinition)
	undefine.Short = "Delete a fold, but keep its versions for show and rollback"
	cmd := cmdline.Parent("fold", "Manage folds, which compute state from events")
	cmd.Long = `Manage folds. A fold is a set of rules that compute a stream's state from its events.

Each change creates a new version, which takes effect immediately on all nodes. States
and snapshots of the previous version are no longer used.

See firn docs guides/folds, and firn docs reference/folds for the file format.`
	cmd.AddCommand(newFoldCreateCommand(c), newFoldCheckCommand(c), newListCommand(c, "List folds", firn.FoldDefinition), show, rollback, undefine)
	return cmd
}

func newFoldCreateCommand(c *console) *cobra.Command {
	var o changeFlags
	cmd := &cobra.Command{
		Use:   "create FILE|-",
		Short: "Create a fold, or a new version of an existing fold",
		Example: `  firn fold check cart.yaml && firn fold create cart.yaml
  firn fold create cart.yaml --expect 2`,
		Args: cmdline.Args("FILE"),
		RunE: func(cmd *cobra.Command, words []string) error {
			fold, text, stdin, err := c.readFold(words[0])
			if err != nil {
				return err
			}
			d, err := o.change(firn.FoldDefinition, "fold", "create", words[0])
			if err != nil {
				return err
			}
			d.name, d.source, d.stdin = fold.Name(), text, stdin
			return c.connected(cmd, func(s *session) error { return s.create(&d, &o) })
		},
	}
	o.add(cmd.Flags(), firn.FoldDefinition, "any")
	o.addForce(cmd.Flags())
	return cmd
}

// readFold reads a file and what it declares.
func (c *console) readFold(path string) (fold *snapshot.Declared, text, stdin []byte, err error) {
	if text, stdin, err = c.readDefinition(path); err == nil {
		fold, text, err = c.newBundler().BundleFold(deploy.File{Path: path, Text: text})
	}
	return fold, text, stdin, err
}
