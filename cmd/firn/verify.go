package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/flags"
	"github.com/firndb/firn/cmd/firn/internal/local"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/internal/encoding/jsonline"
	"github.com/firndb/firn/internal/sleep"
	"github.com/firndb/firn/server/wire"
)

type verifyOptions struct {
	dir     string
	repair  bool
	archive bool
}

func newVerifyCommand(c *console) *cobra.Command {
	var o verifyOptions
	cmd := &cobra.Command{
		Use:   "verify [--dir D | --addr H:P]",
		Short: "Check a node's data for corruption",
		Long: `Check every invariant of a node's data. Use --addr for a running node, or --dir for a
stopped node. The exit status is 7 if corruption is found.

The check also recomputes a sample of the snapshots from their events. Snapshots that
cover truncated or expired events cannot be recomputed, and are counted as
unverifiable_snapshots.

A running node automatically replaces corrupt data with a copy from the other nodes.
With --repair, the command waits for that repair and then checks again. A stopped node
repairs itself at its next start, but some corruption is found only by this check. With
--dir and --repair, the command records that corruption so that the node repairs it too.

Archived layers are not checked by default. With --archive, a running node checks the
archive instead of its local data: it reads every archived layer from the bucket and
checks every event. Nodes cannot repair archived layers.

See firn docs guides/troubleshooting.`,
		Args: cmdline.Args(),
		RunE: func(cmd *cobra.Command, _ []string) error {
			switch {
			case o.archive && o.dir != "":
				return usage("--archive cannot be combined with --dir; only a running node can read the archive, so use --addr")
			case o.archive && o.repair:
				return usage("--archive cannot be combined with --repair; no node has a copy of an archived layer, so restore it from a replica of the bucket")
			case o.archive:
				return c.connected(cmd, verifyArchive)
			}
			if o.dir == "" && o.repair {
				return c.afterRepair(cmd, o.running)
			}
			if o.dir == "" {
				return c.connected(cmd, o.running)
			}
			if cmd.Flags().Changed("addr") {
				return usage("--dir cannot be combined with --addr; use --dir for a stopped node, or --addr for a running one")
			}
			return c.local(cmd, func(s *session) error { return o.stopped(s, c.launch) })
		},
	}
	f := cmd.Flags()
	flags.AddDirectory(f, &o.dir, "dir", "", "data directory of a stopped node")
	f.BoolVar(&o.repair, "repair", false, "have the node replace corrupt data with a copy from the other nodes")
	f.BoolVar(&o.archive, "archive", false, "read and check every archived layer in the bucket")
	return cmd
}

func verifyArchive(s *session) error {
	report, err := s.db.VerifyArchive(s.ctx, s.address(), s.progress("verify", s.patience.Moved))
	return s.report(report, err, "")
}

// repairHint is the remedy for a broken invariant of a node's own data.
const repairHint = ". In a cluster, a node repairs its data from the other nodes; see firn verify --repair"

// afterRepair is connected for a node that may take nobody in yet: one whose store
// cannot be opened does not before it is repaired. It tries for --timeout.
func (c *console) afterRepair(cmd *cobra.Command, run func(*session) error) error {
	ctx, cancel := context.WithTimeout(cmd.Context(), c.timeout)
	defer cancel()
	for {
		err := c.connected(cmd, run)
		if !errors.Is(err, firn.ErrUnavailable) || sleep.For(ctx, repairLook) != nil {
			return err
		}
	}
}

// running verifies a running node.
func (o *verifyOptions) running(s *session) error {
	check := func() (wire.Report, error) {
		return s.db.Verify(s.ctx, s.address(), s.progress("verify", s.patience.Moved))
	}
	report, err := check()
	if err == nil && o.repair && slices.ContainsFunc(report.Faults, repairable) {
		if err := s.awaitRepair(); err != nil {
			return err
		}
		report, err = check()
	}
	return s.report(report, err, repairHint)
}

// repairable is false for a wrong snapshot, which every member has.
func repairable(f wire.Fault) bool { return f.Invariant > 0 || f.Stream == "" }

// awaitRepair returns once the node has nothing damaged that it knows of.
func (s *session) awaitRepair() error {
	for {
		stats, err := s.db.Stats(s.ctx, s.address())
		if err == nil && !slices.Contains(stats.Figures, wire.Figure{Name: "damaged", Value: 1}) {
			return nil
		}
		if status, err := s.db.Status(s.ctx, s.address()); err == nil && len(status.Nodes) == 1 {
			return firn.Errorf(firn.ErrDamaged, "the node is corrupt, and the cluster has no other node to repair it from; back up what is still readable, then restore an earlier backup")
		}
		if err := sleep.For(s.ctx, repairLook); err != nil {
			return firn.Errorf(firn.ErrDamaged, "the node was still being repaired: %v", err)
		}
		s.patience.Moved()
	}
}

// repairLook is how often a node that is being repaired is looked at.
const repairLook = time.Second

// stopped verifies the directory of a stopped node.
func (o *verifyOptions) stopped(s *session, launch local.Launcher) error {
	report, err := launch.VerifyDir(s.ctx, o.dir, s.progress("verify", func() {}))
	if err == nil && o.repair && slices.ContainsFunc(report.Faults, repairable) {
		if err := launch.NoteDamage(o.dir, report.Faults[0].Text); err != nil {
			return err
		}
	}
	return s.report(report, err, repairHint)
}

func (s *session) report(r wire.Report, err error, remedy string) error {
	if err != nil {
		return err
	}
	faults := make([][]byte, len(r.Faults))
	texts := make([]string, len(r.Faults))
	for i, f := range r.Faults {
		faults[i] = output.ObjectLine([]output.Field{
			output.Number("invariant", f.Invariant), output.Text("key", fmt.Sprintf("%x", f.Key)), output.Text("stream", f.Stream),
			output.Number("position", f.Position), output.Text("text", f.Text),
		})
		if texts[i] = f.Text; f.Invariant > 0 { // else it is in the Raft log, or a wrong snapshot
			texts[i] = fmt.Sprintf("invariant %d: %s", f.Invariant, f.Text)
		}
	}
	list := output.Lines("faults", append([]string{fmt.Sprint(len(r.Faults))}, texts...), jsonline.List(faults))
	fields := []output.Field{
		output.Bool("ok", len(r.Faults) == 0), output.Number("events", r.Events), output.Number("streams", r.Streams), output.Number("layers", r.Layers),
		output.Number("chain_index", r.ChainIndex), output.Text("chain_hash", fmt.Sprintf("%016x", r.ChainHash)), list,
	}
	if r.NeededSnapshots > 0 {
		fields = append(fields, output.Number("unverifiable_snapshots", r.NeededSnapshots))
	}
	err = s.print.Object(fields...)
	if err == nil && len(r.Faults) > 0 {
		if r.Faults[0].Invariant == 0 {
			remedy = "" // the text has its own
		}
		err = firn.Errorf(firn.ErrDamaged, "%s; the first: %s%s", plural(uint64(len(r.Faults)), "fault"), texts[0], remedy)
	}
	return err
}
