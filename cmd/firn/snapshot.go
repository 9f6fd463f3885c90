package main

import (
	"context"
	"iter"

	"github.com/spf13/cobra"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/internal/deploy"
	"github.com/firndb/firn/server/wire"
)

// snapshotCalls are the calls about the snapshots that nodes store.
type snapshotCalls interface {
	Load(ctx context.Context, q firn.LoadQuery) (firn.Loaded, error)
	Snapshots(ctx context.Context, stream string) iter.Seq2[wire.SnapshotInfo, error]
	RemoveSnapshots(ctx context.Context, which wire.RemoveSnapshots) (uint64, error)
}

func newSnapshotCommand(c *console) *cobra.Command {
	cmd := cmdline.Parent("snapshot", "List and delete snapshots")
	cmd.AddCommand(newSnapshotListCommand(c), newSnapshotRemoveCommand(c))
	return cmd
}

func newSnapshotListCommand(c *console) *cobra.Command {
	cmd := newPastCommand(c, "list [STREAM]", "List the snapshots of a stream, or of all streams", "[STREAM]")
	cmd.Long = `List the snapshots of a stream, or of all streams.

A snapshot is marked "needed" if it covers truncated or expired events, and therefore
cannot be recomputed. All other snapshots only speed up reads.

A snapshot is marked "partial" if it lacks events that were hidden when it was saved.
Truncating up to a partial snapshot permanently loses the effect of those events. The
mark is unknown if the snapshot is corrupt.`
	cmd.RunE = func(cmd *cobra.Command, words []string) error {
		stream := ""
		if len(words) > 0 {
			stream = words[0]
		}
		return c.connected(cmd, func(s *session) error { return listSnapshots(s, stream) })
	}
	return cmd
}

func listSnapshots(s *session, stream string) error {
	s.patience.Rest() // the client has its own timeout for each part of the list
	for i, err := range s.db.Snapshots(s.ctx, stream) {
		if err == nil {
			err = s.print.As(output.Snapshots).Row(output.Text("stream", i.Stream), output.Text("fold", i.Fold), output.Number("revision", i.Revision), output.Number("bytes", i.Bytes),
				output.Bool("needed", i.Needed), output.Text("version", i.Version.String()), partialField(&i))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// partialField is null if the snapshot is corrupt.
func partialField(i *wire.SnapshotInfo) output.Field {
	if !i.Partial && !i.Whole {
		return output.Value("partial", "unknown", []byte("null"))
	}
	return output.Bool("partial", i.Partial)
}

func newSnapshotRemoveCommand(c *console) *cobra.Command {
	var which wire.RemoveSnapshots
	var preview previewFlags
	cmd := newPastCommand(c, "delete STREAM [--fold F] [--force]", "Delete a stream's snapshots, except those that cannot be recomputed", "STREAM")
	cmd.SuggestFor = []string{"remove"}
	cmd.RunE = func(cmd *cobra.Command, words []string) error {
		which.Stream = words[0]
		return c.connected(cmd, func(s *session) error { return removeSnapshots(s, which, &preview) })
	}
	preview.add(cmd.Flags())
	cmd.Flags().StringVar(&which.Fold, "fold", "", "delete only the snapshots of this fold (default: all folds)")
	cmd.Flags().BoolVar(&which.Force, "force", false, "also delete snapshots that cover truncated or expired events; the state then permanently loses the effect of those events")
	return cmd
}

func removeSnapshots(s *session, which wire.RemoveSnapshots, preview *previewFlags) error {
	stream := output.Text("stream", which.Stream)
	return s.change(preview, previewedChange{
		fields:  []output.Field{stream},
		preview: func(v *deploy.Previewer) *deploy.Preview { return v.RemoveSnapshots(s.ctx, which) },
		commit: func(*deploy.Preview) error {
			n, err := s.db.RemoveSnapshots(s.ctx, which)
			if err != nil {
				return err
			}
			return s.print.Object(stream, output.Number("removed", n))
		},
	})
}
