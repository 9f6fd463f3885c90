package main

import (
	"fmt"
	"log/slog"
	"strings"

	"github.com/spf13/cobra"

	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/flags"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/server"
)

func newClusterRecoverCommand(c *console) *cobra.Command {
	var dir, id string
	var lost bool
	cmd := &cobra.Command{
		Use:   "recover --dir D --id n1 [--yes-i-lost-the-majority]",
		Short: "Continue with one node after the majority is lost for good",
		Long: `Make one node, which does not run, continue without the majority of its cluster: as
its only member, with everything that it has ever stored, and in a new history.

This is for clusters of which a majority will never come back. What those nodes had
acknowledged and this one had not received is lost. Of the nodes that are left, take
the one whose term, and then whose index, is highest: without
--yes-i-lost-the-majority the command says where this one stands, and changes
nothing. The others must not run again with their old directories; they and this
node refuse to talk with each other. Have them join it with empty directories.`,
		Args: cmdline.Args(),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if dir == "" || id == "" {
				return usage("--dir and --id are needed: the data directory and the name of a node that is stopped")
			}
			return c.local(cmd, func(s *session) error {
				if !lost {
					return runClusterRemains(s, dir, id)
				}
				return runClusterRecover(s, dir, id)
			})
		},
	}
	f := cmd.Flags()
	flags.AddDirectory(f, &dir, "dir", "", "the data directory of a stopped node")
	f.StringVar(&id, "id", "", "the node's name")
	f.BoolVar(&lost, "yes-i-lost-the-majority", false, "do it: the other nodes are gone for good, and what only they had is lost")
	return cmd
}

func runClusterRemains(s *session, dir, id string) error {
	r, err := server.LookAtRemains(dir, id)
	if err != nil {
		return err
	}
	if err := s.print.Object(remainsFields(id, &r)...); err != nil {
		return err
	}
	return usage("nothing was changed. Node %s, one of the voters %s, holds everything up to index %d of term %d; what others have acknowledged behind that would be lost. Where the majority is lost for good, and no other node has more, say --yes-i-lost-the-majority",
		id, strings.Join(r.Voters, ", "), r.Index, r.Term)
}

func runClusterRecover(s *session, dir, id string) error {
	r, err := server.Recover(dir, id, slog.New(slog.NewTextHandler(s.err, nil)))
	if err != nil {
		return err
	}
	fmt.Fprintf(s.err, "start it as before (firn serve --id %s --dir %s …); have other nodes join it with empty directories\n", id, dir)
	return s.print.Object(append(remainsFields(id, &r.Remains), output.Text("history", r.History.String()), output.Text("history_before", r.Before.String()))...)
}

func remainsFields(id string, r *server.Remains) []output.Field {
	return []output.Field{
		output.Text("node", id), output.Number("index", r.Index), output.Number("term", r.Term), output.Number("position", r.Position), output.Time("time", r.Time),
		output.Number("pending", uint64(r.Pending)), output.Text("cluster", r.Cluster.String()),
	}
}
