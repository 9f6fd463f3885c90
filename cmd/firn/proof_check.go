package main

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/internal/encoding/textfile"
	"github.com/firndb/firn/internal/proof"
)

type proofCheckOptions struct {
	since    []string
	from, at string
	strict   bool
}

func newProofCheckCommand(c *console) *cobra.Command {
	var o proofCheckOptions
	cmd := &cobra.Command{
		Use:   "check DIR [--since FILE]",
		Short: "Check the store against the sealed events",
		Long: `Seal any new events, then compare every sealed event with the store.

The output lists each recorded erasure and removal: who made it, when, and which fields
it replaced. It also lists each event that was changed, dropped or inserted without such
a record; in that case the exit status is 7. The output ends with a summary.

If anyone else can write to the directory, keep copies of DIR/checkpoint elsewhere and
pass them with --since. Without them, the check proves nothing.`,
		Example: `  firn proof check audit
  firn proof check audit --since monday.checkpoint --strict`,
		Args: proofArgs(),
		RunE: func(cmd *cobra.Command, words []string) error {
			from, err := c.parsePoint("--from", o.from, false)
			if err != nil {
				return err
			}
			at, err := c.parsePoint("--at", o.at, false)
			if err != nil {
				return err
			}
			check := proof.CheckOptions{Now: c.now}
			for _, file := range o.since {
				text, err := c.readProofFile(file)
				if err != nil {
					return err
				}
				check.Since = append(check.Since, proof.KeptCheckpoint{File: textfile.ShownPath(file), Text: text})
			}
			return c.connected(cmd, func(s *session) error {
				if check.First, check.Last, err = s.positionsBetween(from, at); err != nil {
					return err
				}
				return o.run(s, proofDirectory(words[0]), check)
			})
		},
	}
	f := cmd.Flags()
	f.StringArrayVar(&o.since, "since", nil, "file with an earlier checkpoint or proof that the tree must still contain; may be repeated")
	f.StringVar(&o.from, "from", "", "compare and list only events from this point in time on, for example if the archive is unreachable")
	f.StringVar(&o.at, "at", "", "compare and list only events up to this point in time")
	f.BoolVar(&o.strict, "strict", false, "also exit with status 7 for erasures, removals and events that the sealer never saw (unseen)")
	return cmd
}

// positionsBetween returns the positions of --from and --at, and 0 for one that is not given.
func (s *session) positionsBetween(from, at firn.Point) (first, last firn.Position, err error) {
	switch from.Kind() {
	case firn.PointNone, firn.PointStart:
	case firn.PointPosition:
		first = from.Position()
	case firn.PointMoment:
		from = firn.MomentPoint(from.Moment().Add(-time.Microsecond))
		fallthrough
	default:
		before, _, err := s.db.Resolve(s.ctx, from, firn.Consistency{})
		if err != nil && !errors.Is(err, firn.ErrBeforeStore) {
			return 0, 0, err
		}
		first = before + 1
	}
	switch at.Kind() {
	case firn.PointNone, firn.PointEnd:
		return first, 0, nil
	case firn.PointPosition:
		last = at.Position()
	default:
		last, _, err = s.db.Resolve(s.ctx, at, firn.Consistency{})
	}
	if err == nil && last < max(first, 1) {
		err = usage("--at resolves to position %d, but the comparison starts at position %d", last, max(first, 1))
	}
	return first, last, err
}

func (o *proofCheckOptions) run(s *session, dir proof.Directory, check proof.CheckOptions) error {
	check.SealProgress, check.Progress = s.proofProgress("seal"), s.proofProgress("check")
	listed := false
	summary, err := dir.Check(s.ctx, s.db, check, func(f *proof.Finding) error {
		if !listed {
			listed = true
			s.eraseBar()
		}
		return s.print.As(output.Findings).Row(findingFields(f, s.print.Format == "json")...)
	})
	s.eraseBar()
	if summary.Counts == nil {
		return err
	}
	failure := o.failure(&summary)
	if err == nil {
		err = s.printCheckSummary(&summary, failure == nil, listed)
	}
	isSealedByAnother := errors.Is(summary.NotSealed, firn.ErrBusy) && summary.Unsealed == 0
	if summary.NotSealed != nil && !isSealedByAnother {
		fmt.Fprintf(s.err, "firn: the check could not seal first, and ends at position %d: %v\n", summary.Last, summary.NotSealed)
	}
	return cmp.Or(failure, err) // a closed pipe must not turn a failure into exit status 0
}

func (o *proofCheckOptions) failure(s *proof.Summary) error {
	var parts []string
	for _, v := range proof.Verdicts {
		if n := s.Counts[v]; n > 0 && (v.Fails() || o.strict && v != proof.Same) {
			parts = append(parts, fmt.Sprintf("%d %s", n, v))
		}
	}
	if len(parts) == 0 && o.strict && s.Explained {
		return firn.Errorf(firn.ErrDamaged, "the log records erasures or removals, although none affects the compared events")
	}
	if len(parts) == 0 {
		return nil
	}
	return firn.Errorf(firn.ErrDamaged, "the store's events differ from those that were sealed: %s", strings.Join(parts, ", "))
}

func (s *session) printCheckSummary(summary *proof.Summary, ok, afterRows bool) error {
	if err := s.print.Flush(); err != nil {
		return err
	}
	if afterRows && s.print.Format != "json" {
		fmt.Fprintln(s.print.W)
	}
	fields := []output.Field{output.Bool("ok", ok), output.Number("first_position", summary.First), output.Number("last_position", summary.Last)}
	for _, v := range proof.Verdicts {
		fields = append(fields, output.Number(string(v), summary.Counts[v]))
	}
	fields = append(fields, output.Number("unsealed", summary.Unsealed))
	return s.print.Object(append(fields, checkpointFields(&summary.Checkpoint)...)...)
}

func findingFields(f *proof.Finding, asJSON bool) []output.Field {
	hasRevisions, hasPositions := f.Stream != "" && (f.Events > 0 || f.Subject != ""), f.LastPosition > 0
	if !asJSON {
		stream, detail := f.Stream, f.Detail
		if f.Category != "" {
			stream = f.Category + "-*"
		}
		if f.Unsealed {
			detail += " (the record is not sealed)"
		}
		return []output.Field{
			output.Text("verdict", string(f.Verdict)), output.TextOrNull("stream", stream),
			rangeField("revisions", f.FirstRevision, f.LastRevision, hasRevisions), rangeField("positions", f.FirstPosition, f.LastPosition, hasPositions),
			rangeField("events", f.Events, f.Events, f.Verdict != proof.Note), output.TextOrNull("actor", f.Actor), output.Time("time", f.Time), output.Text("detail", detail),
		}
	}
	fields := []output.Field{output.Text("verdict", string(f.Verdict)), output.TextOrNull("stream", f.Stream), output.Number("events", f.Events)}
	if f.Category != "" {
		fields = append(fields, output.Text("category", f.Category))
	}
	if hasRevisions {
		fields = append(fields, output.Number("first_revision", f.FirstRevision), output.Number("last_revision", f.LastRevision))
	}
	if hasPositions {
		fields = append(fields, output.Number("first_position", f.FirstPosition), output.Number("last_position", f.LastPosition))
	}
	if f.Record > 0 {
		fields = append(fields, output.Number("record", f.Record), output.Bool("record_sealed", !f.Unsealed), output.TextOrNull("actor", f.Actor), output.Time("time", f.Time))
	}
	if len(f.Fields) > 0 {
		replaced, _ := json.Marshal(f.Fields) // its values were read as JSON
		fields = append(fields, output.TextOrNull("subject", f.Subject), output.JSON("fields", replaced))
	}
	return append(fields, output.Text("detail", f.Detail))
}

func rangeField[N ~uint64](name string, first, last N, known bool) output.Field {
	switch {
	case !known:
		return output.TextOrNull(name, "")
	case first == last:
		return output.Number(name, first)
	}
	return output.Text(name, fmt.Sprintf("%d..%d", first, last))
}
