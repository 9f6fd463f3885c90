package main

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/flags"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/internal/access"
)

func newEraseListCommand(c *console) *cobra.Command {
	var fresh flags.Freshness
	cmd := &cobra.Command{
		Use:   "list",
		Short: "List erasures, for an audit or a restore",
		Long: `List all erasures, oldest first. Each entry shows:
  - who requested the erasure, and when
  - what was erased
  - which nodes have confirmed that their files no longer contain the values
  - when the bucket's last backup that contains the values expires
  - which other histories in the bucket keep the values, until firn bucket delete
  - the findings; the state is incomplete if they show that personal data remains

A user with the erase:PREFIX permission sees only the erasures within that prefix.

With -o json, the output is the file that firn restore --erasures reads.

See firn docs guides/erasing-data.`,
		Args: cmdline.Args(),
		RunE: func(cmd *cobra.Command, _ []string) error {
			return c.connected(cmd, func(s *session) error { return listErasures(s, fresh.Consistency()) })
		},
	}
	fresh.Add(cmd.Flags())
	return cmd
}

func listErasures(s *session, c firn.Consistency) error {
	s.patience.Rest()         // the client has its own timeout for each part of the list
	var expired *firn.Erasure // the newest whose backups should be gone
	keeping := map[firn.ID]uint64{}
	for e, err := range s.db.Erasures(s.ctx, c) {
		for _, history := range e.OtherHistories {
			keeping[history]++
		}
		if !e.BackupsUntil.IsZero() && e.BackupsUntil.Before(s.now()) {
			expired = &e
		}
		switch {
		case err != nil:
		case s.print.Format == "json":
			err = printErasureRecord(s.print, &e)
		default:
			err = s.print.Row(erasureRow(&e)...)
		}
		if err != nil {
			return err
		}
	}
	for _, history := range slices.SortedFunc(maps.Keys(keeping), func(a, b firn.ID) int { return bytes.Compare(a[:], b[:]) }) {
		fmt.Fprintf(s.err, "the bucket also has the history %v, which may hold the values of %s; firn bucket delete removes it\n", history, plural(keeping[history], "erasure"))
	}
	if expired != nil {
		s.warnIfStillBackedUp(expired)
	}
	if err := s.checkSeesAllErasures(); err != nil {
		fmt.Fprintf(s.err, "firn: do not restore with this list, which may be incomplete: %v\n", err)
	}
	return nil
}

// warnIfStillBackedUp compares a date that has passed with the bucket. A longer retention, a lock or an
// outage may have come since the date was recorded.
func (s *session) warnIfStillBackedUp(e *firn.Erasure) {
	status, err := s.db.Status(s.ctx, s.address())
	switch b := status.Bucket; {
	case err != nil:
		fmt.Fprintf(s.err, "firn: warning: the dates are not compared with the bucket: %v\n", err)
	case b != nil && len(b.Spans) > 0 && b.Spans[0].FromTime.Before(e.Requested):
		fmt.Fprintf(s.err, "firn: warning: the bucket still has backups from before the erasure %v, although its date has passed; see firn bucket status, or run firn scavenge --purge --drop-backups\n", e.ID)
	}
}

// checkSeesAllErasures returns an error if the node may leave erasures out of the user's list.
func (s *session) checkSeesAllErasures() error {
	who, err := s.db.WhoAmI(s.ctx)
	if err != nil || who.Admin || who.Rights&firn.RightBackup != 0 {
		return err
	}
	rules := access.Rules(who.Rules)
	if who.Rights&firn.RightErase != 0 && !rules.CoversAll(firn.RightErase, "") {
		return errors.New("you see only the erasures within your prefixes")
	}
	return nil
}

func erasureRow(e *firn.Erasure) []output.Field {
	what, state := "subject "+e.Subject, "erased"
	if e.Stream != "" {
		what = "stream " + e.Stream
	}
	if len(e.StreamPrefixes) > 0 {
		what = "stream prefixes " + strings.Join(e.StreamPrefixes, ", ")
	}
	if e.Prefix != "" {
		what += ", prefix " + e.Prefix
	}
	if e.Finished.IsZero() {
		state = "under way"
	} else if e.Incomplete() {
		state = "incomplete"
	} else if e.Purged() {
		state = "purged"
	}
	confirmed, waiting := confirmations(e)
	return []output.Field{
		output.Time("requested", e.Requested), output.TextOrNull("actor", e.Actor), output.Text("what", what), output.Number("events", e.Events),
		output.Text("state", state), output.TextOrNull("confirmed", strings.Join(confirmed, ",")), output.TextOrNull("waiting", strings.Join(waiting, ",")),
		heldUntilField("backups_until", e.BackupsUntil), output.Text("id", e.ID.String()), findingsField(e),
	}
}
