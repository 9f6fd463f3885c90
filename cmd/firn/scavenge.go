package main

import (
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/internal/encoding/jsonline"
	"github.com/firndb/firn/server/wire"
)

type scavengeOptions struct {
	previewFlags
	purge       bool
	dropBackups bool
}

func newScavengeCommand(c *console) *cobra.Command {
	var o scavengeOptions
	cmd := &cobra.Command{
		Use:   "scavenge [--dry-run | --purge]",
		Short: "Reclaim the disk space of deleted and expired events",
		Long: `Reclaim the disk space of hidden events: those that were deleted, truncated or
tombstoned, or that have expired. Until a scavenge, a read as of an earlier point in
time still shows events that were deleted or expired after that point. A scavenge
removes them from every point in time. Positions and revisions do not change.

Events that a consumer group has yet to handle stay, for seven days by default. After
that, or if the disk is nearly full, they are removed, and the group stops.

The command returns once the leader has removed the events. The other nodes remove them
gradually in the background, without disrupting clients.

Removed events remain for longer in old files, mainly the Raft log. With --purge, the
command returns only when no file on any node contains them. If any nodes are down, it
lists them and exits with status 5; run it again when they are back. It also fails if
a group holds events. To remove personal data, use firn erase.

A backup bucket (firn serve --bucket) keeps removed events until its backups expire, and
--purge reports when that will be. --drop-backups takes a new backup and permanently
deletes all earlier backups. The exit status is 5 if that was not possible.

See firn docs guides/retention.`,
		Args: cmdline.Args(),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if o.dryRun && o.purge {
				return usage("--dry-run cannot be combined with --purge; do the dry run first, then purge")
			}
			if o.dropBackups && !o.purge {
				return usage("--drop-backups requires --purge")
			}
			return c.connected(cmd, o.run)
		},
	}
	f := cmd.Flags()
	o.addWithHelp(f, "count what would be removed on the addressed node, without removing it")
	f.BoolVar(&o.purge, "purge", false, "after the scavenge, rewrite the files that held the removed events, and wait until all nodes have done so")
	f.BoolVar(&o.dropBackups, "drop-backups", false, "with --purge: take a new backup and permanently delete the cluster's earlier backups from its bucket")
	return cmd
}

func (o *scavengeOptions) run(s *session) error {
	if o.wantsQuestion(s.console) {
		if err := o.ask(s); err != nil {
			return err
		}
	}
	if o.purge {
		return runPurge(s, o.dropBackups)
	}
	progress := s.progress("layers", s.patience.Moved)
	if o.dryRun {
		could, err := s.db.Scavengeable(s.ctx, s.address(), progress)
		if err != nil {
			return err
		}
		s.noteLost(&could, "would be lost")
		return s.print.Object(removed(&could)...)
	}
	done, err := s.db.Scavenge(s.ctx, firn.NewID(), progress)
	if err != nil {
		return err
	}
	s.noteLost(&done, "lost")
	return s.print.Object(recorded(&done)...)
}

func (o *scavengeOptions) ask(s *session) error {
	could, err := s.db.Scavengeable(s.ctx, s.address(), s.progress("layers", s.patience.Moved))
	what := plural(could.Events, "hidden event")
	if err != nil {
		s.warn("could not count the effect: " + err.Error())
		what = "all hidden events"
	}
	if o.dropBackups {
		what += " and all earlier backups"
	}
	s.noteLost(&could, "would be lost")
	return s.ask("Remove " + what + " permanently?")
}

func removed(s *wire.Scavenged) []output.Field {
	fields := []output.Field{output.Number("layers", s.Layers), output.Number("events", s.Events), output.Number("bytes", s.Bytes)}
	if len(s.Holds) == 0 {
		return fields
	}
	var texts []string
	for i := range s.Holds {
		texts = append(texts, describeHold(&s.Holds[i]))
	}
	return append(fields, output.Value("holds", strings.Join(texts, "; "), holdsJSON(s.Holds)))
}

func (s *session) noteLost(report *wire.Scavenged, outcome string) {
	for _, lost := range report.Lost {
		s.warn(outcome + " for the " + lost)
	}
}

func describeHold(h *firn.Hold) string {
	return fmt.Sprintf("%s %s holds %s (%s) since %s, until %s",
		h.Kind, h.Name, plural(h.Events, "hidden event"), plural(h.Bytes, "byte"), h.Since.Format(time.RFC3339), h.Until.Format(time.RFC3339))
}

func holdJSON(h *firn.Hold) []byte {
	return output.ObjectLine(output.Fields(h, "kind", "name", "events", "bytes", "since", "until"))
}

func holdsJSON(holds []firn.Hold) []byte {
	var all [][]byte
	for i := range holds {
		all = append(all, holdJSON(&holds[i]))
	}
	return jsonline.List(all)
}

func recorded(s *wire.Scavenged) []output.Field {
	return append([]output.Field{output.Number("position", s.Position), output.Time("time", s.Time)}, removed(s)...)
}

// runPurge fails if a node has something left, or if backups were to be dropped and are not.
func runPurge(s *session, dropBackups bool) error {
	purge := s.db.Purge
	if dropBackups {
		purge = s.db.PurgeAndDropBackups
	}
	done, err := purge(s.ctx, firn.NewID(), s.progress("layers, then nodes", s.patience.Moved))
	if err != nil {
		return err
	}
	s.noteLost(&done.Scavenged, "lost")
	var nodes [][]byte
	var texts, left []string
	for _, m := range done.Members {
		state := "purged"
		if m.Left != "" {
			state = "not purged: " + m.Left
			left = append(left, m.ID+" ("+m.Left+")")
		}
		nodes = append(nodes, output.ObjectLine([]output.Field{output.Text("id", m.ID), output.Bool("purged", m.Left == ""), output.Text("left", m.Left)}))
		texts = append(texts, m.ID+" "+state)
	}
	fields := append(recorded(&done.Scavenged), output.Value("nodes", strings.Join(texts, "; "), jsonline.List(nodes)))
	if b := done.Bucket; b != nil {
		fields = append(fields, heldUntilField("bucket_holds_until", b.Until), output.Bool("backups_dropped", b.Dropped), output.List("other_histories", b.Others))
		s.noteBucketAfterPurge(b, dropBackups)
	}
	err = s.print.Object(fields...)
	if err == nil && len(left) > 0 {
		err = firn.Errorf(firn.ErrUnavailable, "the purge is not complete: files may still hold what was removed on %s. Run firn scavenge --purge again when these nodes are back; for one that never comes back, use firn cluster remove, and wipe its disk",
			strings.Join(left, ", "))
	}
	if err == nil && dropBackups && (done.Bucket == nil || !done.Bucket.Dropped) {
		why := "the leader has no --bucket"
		if done.Bucket != nil {
			why = done.Bucket.NotDropped
		}
		err = firn.Errorf(firn.ErrUnavailable, "the nodes are purged, but the backups were not dropped: %s. Check firn bucket status, and run this again", why)
	}
	return err
}

func (s *session) noteBucketAfterPurge(b *wire.PurgedBucket, dropBackups bool) {
	if !b.Until.IsZero() {
		hint := "; --drop-backups deletes those backups now"
		if b.Dropped {
			hint = "; the backups are deleted, but only the provider can remove old versions"
		} else if dropBackups {
			hint = ""
		}
		fmt.Fprintf(s.err, "the bucket holds what was removed %s%s\n", heldUntil(b.Until), hint)
	}
	for _, other := range b.Others {
		fmt.Fprintf(s.err, "the bucket also has the history %v, which may hold what was removed; firn bucket delete removes it\n", other)
	}
}
