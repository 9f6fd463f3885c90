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
		Short: "Recover a cluster from one node after a permanent loss of quorum",
		Long: `Turn a stopped node into a single-node cluster. The node keeps everything that it has
stored, and starts a new history.

Use this command only if quorum is permanently lost: a majority of the nodes will never
return. Any appends that those nodes acknowledged but this node did not receive are
lost.

If several nodes remain, recover the one with the highest term and, if the terms are
equal, the highest index. Without --yes-i-lost-the-majority, the command prints the
node's term and index and changes nothing.

Never start the other nodes with their old data directories. If they do start, they refuse
appends once they reach the recovered node at its old peer address. Keep those directories,
which may have the lost appends, and join the recovered node with new ones.

See docs/guides/troubleshooting.md.`,
		Args: cmdline.Args(),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if dir == "" || id == "" {
				return usage("--dir and --id are required; specify the data directory and the id of a stopped node")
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
	flags.AddDirectory(f, &dir, "dir", "", "data directory of the stopped node")
	f.StringVar(&id, "id", "", "name of the node")
	f.BoolVar(&lost, "yes-i-lost-the-majority", false, "perform the recovery, accepting that the other nodes are permanently gone and that data only they had is lost")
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
	return usage("nothing was changed. Node %s, one of the voters %s, has everything up to index %d of term %d, including %d entries that are not yet applied or counted in the position; later writes that other nodes acknowledged would be lost. If quorum is permanently lost, and no other node has more, add --yes-i-lost-the-majority",
		id, strings.Join(r.Voters, ", "), r.Index, r.Term, r.Pending)
}

func runClusterRecover(s *session, dir, id string) error {
	r, err := server.Recover(dir, id, slog.New(slog.NewTextHandler(s.err, nil)))
	if err != nil {
		return err
	}
	fmt.Fprintf(s.err, "start it as before (firn serve --id %s --dir %s …); have other nodes join it with new directories\n", id, dir)
	return s.print.Object(append(remainsFields(id, &r.Remains), output.Text("history", r.History.String()), output.Text("history_before", r.Before.String()))...)
}

func remainsFields(id string, r *server.Remains) []output.Field {
	return []output.Field{
		output.Text("node", id), output.Number("index", r.Index), output.Number("term", r.Term), output.Number("position", r.Position), output.Time("time", r.Time),
		output.Number("pending", uint64(r.Pending)), output.Text("cluster", r.Cluster.String()),
	}
}
