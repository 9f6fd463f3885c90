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
	var lost, snapshot bool
	cmd := &cobra.Command{
		Use:   "recover --dir D --id n1 [--yes-i-lost-the-majority | --yes-i-restored-a-snapshot]",
		Short: "Recover a cluster from one node after a loss of quorum, or from a volume snapshot",
		Long: `Turn a stopped node into a single-node cluster. The node keeps everything that it has
stored, and starts a new history.

Use --yes-i-lost-the-majority only if quorum is permanently lost: a majority of the nodes
will never return. Any appends that those nodes acknowledged but this node did not receive
are lost.

Use --yes-i-restored-a-snapshot after you have put back volume snapshots of all nodes, or of
a single node. It also pauses pending schedules, as a restore does.

If there are several nodes, recover the one with the highest term and, if the terms are
equal, the highest index. Without either flag, the command prints the node's term and
index and changes nothing.

Never start the other nodes with their old data directories. If they do start, they refuse
appends once they reach the recovered node at its old peer address. Keep those directories,
which may have the lost appends, and join the recovered node with new ones.

See firn docs guides/troubleshooting, and firn docs guides/restoring for snapshots.`,
		Args: cmdline.Args(),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if dir == "" || id == "" {
				return usage("--dir and --id are required; specify the data directory and the id of a stopped node")
			}
			return c.local(cmd, func(s *session) error {
				switch {
				case snapshot:
					return runClusterRecover(s, dir, id, server.RecoverSnapshot)
				case lost:
					return runClusterRecover(s, dir, id, server.Recover)
				}
				return runClusterRemains(s, dir, id)
			})
		},
	}
	f := cmd.Flags()
	flags.AddDirectory(f, &dir, "dir", "", "data directory of the stopped node")
	f.StringVar(&id, "id", "", "name of the node")
	f.BoolVar(&lost, "yes-i-lost-the-majority", false, "perform the recovery, accepting that the other nodes are permanently gone and that data only they had is lost")
	f.BoolVar(&snapshot, "yes-i-restored-a-snapshot", false, "perform the recovery on a volume snapshot, accepting that everything written after it is lost")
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
	return usage("nothing was changed. Node %s, one of the voters %s, has everything up to index %d of term %d, including %d entries that are not yet applied or counted in the position; later writes that other nodes acknowledged would be lost. If quorum is permanently lost, and no other node has more, add --yes-i-lost-the-majority. If all nodes are volume snapshots, and this is the newest, add --yes-i-restored-a-snapshot",
		id, strings.Join(r.Voters, ", "), r.Index, r.Term, r.Pending)
}

func runClusterRecover(s *session, dir, id string, recoverNode func(dir, id string, log *slog.Logger) (server.Recovered, error)) error {
	r, err := recoverNode(dir, id, slog.New(slog.NewTextHandler(s.err, nil)))
	if err != nil {
		return err
	}
	fmt.Fprintf(s.err, "start it as before (firn serve --id %s --dir %s …); have other nodes join it with new directories\n", id, dir)
	if r.Paused != nil {
		s.notePausedSchedules(r.Paused)
	}
	return s.print.Object(append(remainsFields(id, &r.Remains), output.Text("history", r.History.String()), output.Text("history_before", r.Before.String()))...)
}

func remainsFields(id string, r *server.Remains) []output.Field {
	return []output.Field{
		output.Text("node", id), output.Number("index", r.Index), output.Number("term", r.Term), output.Number("position", r.Position), output.Time("time", r.Time),
		output.Number("pending", uint64(r.Pending)), output.Text("cluster", r.Cluster.String()),
	}
}
