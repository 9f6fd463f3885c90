package main

import (
	"context"
	"encoding/json"
	"fmt"
	"iter"
	"strings"

	"github.com/spf13/cobra"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/escape"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/internal/encoding/jsonapi"
)

// eraseCalls are the calls about erasures.
type eraseCalls interface {
	EraseWithProgress(ctx context.Context, r firn.EraseRequest, progress func(done, total uint64)) (firn.Erasure, error)
	Erasures(ctx context.Context, c firn.Consistency) iter.Seq2[firn.Erasure, error]
}

type eraseOptions struct {
	firn.EraseRequest
	yes, strict bool
}

func newEraseCommand(c *console) *cobra.Command {
	var o eraseOptions
	cmd := &cobra.Command{
		Use:   "erase (--stream S | --subject KEY:VALUE [--prefix P]) [--yes] [--strict] [--dry-run | --purge]",
		Short: "Permanently erase personal data",
		Long: `Permanently erase personal data, for example to meet a GDPR erasure request. Once the
command returns, no read shows the erased values. Repeating an erasure is harmless.

--stream tombstones a stream and removes all content from its events. --subject replaces
the fields that upcasters declare as personal in all events with the given tag. If
tenants share tags, use --prefix to limit the erasure to one tenant's streams.

After erasing a subject, the command checks the result and reports findings: signs that
personal data remains, such as a path that matched nothing. With --strict, any finding
gives exit status 1, but the erasure still takes effect. To check without changing
anything, add --dry-run.

The nodes remove the values from their files automatically, within a day by default.
With --purge, they do so immediately and the command waits for them. The exit status is
5 if a node has not confirmed the purge.

On a terminal, the command asks for confirmation. Otherwise it requires --yes.

See docs/guides/erasing-data.md.`,
		Example: `  firn erase --subject customer:78 --dry-run
  firn erase --subject customer:78 --yes
  firn erase --subject customer:78 --prefix order-acme- --yes --strict
  firn erase --stream person-78 --yes --purge`,
		Args: cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, words []string) error {
			if cmd.Flags().Changed("prefix") && o.Prefix == "" {
				return usage("--prefix is empty, so nothing was erased; give the beginning of the streams' names, or leave the flag out to erase in all streams")
			}
			if err := o.check(words, c.terminalIn); err != nil {
				return err
			}
			return c.connected(cmd, o.run)
		},
	}
	f := cmd.Flags()
	f.StringVar(&o.Stream, "stream", "", "stream to erase entirely")
	f.StringVar(&o.Subject, "subject", "", "tag of the events whose personal fields are erased, such as customer:78")
	f.StringVar(&o.Prefix, "prefix", "", "erase the subject only in streams whose names begin with this prefix")
	f.BoolVar(&o.strict, "strict", false, "exit with status 1 if there are findings or the result was not checked")
	f.BoolVar(&o.yes, "yes", false, "skip the confirmation prompt")
	f.BoolVar(&o.DryRun, "dry-run", false, "report what would change, the affected streams and the findings, without erasing anything")
	f.BoolVar(&o.Purge, "purge", false, "purge the values from every node's files, and wait until that is done")
	f.BoolVar(&o.Force, "force", false, "also delete snapshots that cover hidden events; the states then permanently lack those events")
	cmd.AddCommand(newEraseListCommand(c))
	return cmd
}

func (o *eraseOptions) check(words []string, canAsk bool) error {
	switch {
	case len(words) > 0:
		return usage("%.64q is not expected here; give --stream S or --subject KEY:VALUE, or use firn erase list", words[0])
	case (o.Stream == "") == (o.Subject == ""):
		return usage("give either --stream S or --subject KEY:VALUE")
	}
	if err := o.Check(); err != nil || o.yes || o.DryRun || canAsk {
		return err
	}
	return usage("nothing was erased: an erasure cannot be undone, so it needs --yes; --dry-run shows what would change")
}

func (o *eraseOptions) run(s *session) error {
	if !o.yes && !o.DryRun {
		if err := o.ask(s); err != nil {
			return err
		}
	}
	e, err := s.erase(o.EraseRequest)
	if err == nil {
		err = printErasure(s.print, &e, o.DryRun)
	}
	if err != nil {
		return err
	}
	s.noteUnerasable(&e, o.Force)
	switch {
	case e.Repeated:
		fmt.Fprintln(s.err, "this was erased before; nothing more has to change")
	case o.DryRun:
		fmt.Fprintln(s.err, "a dry run: nothing was changed")
	}
	if o.DryRun {
		return o.checkStrict(&e)
	}
	s.noteRemains(&e)
	if o.Purge && !e.Purged() {
		_, waiting := confirmations(&e)
		return firn.Errorf(firn.ErrUnavailable, "no read shows the values, but the purge is not complete: files may still hold them on %s. A node cleans its files when it is back, and firn erase list shows that; for one that never comes back, use firn cluster remove, and wipe its disk",
			strings.Join(waiting, ", "))
	}
	return o.checkStrict(&e)
}

// ask shows what would change, and asks whether to continue.
func (o *eraseOptions) ask(s *session) error {
	plan, err := s.erase(firn.EraseRequest{Stream: o.Stream, Subject: o.Subject, Prefix: o.Prefix, DryRun: true})
	if err != nil || plan.Repeated {
		return err
	}
	for _, line := range typeLines(plan.Types) {
		fmt.Fprintln(s.err, escape.Line(line))
	}
	if streams := streamsLine(&plan); streams != "" {
		fmt.Fprintln(s.err, "in", escape.Line(streams))
	}
	s.noteUnerasable(&plan, o.Force)
	what := fmt.Sprintf("%q", o.Stream+o.Subject)
	if o.Prefix != "" {
		what += fmt.Sprintf(" with the prefix %q", o.Prefix)
	}
	return s.confirm(false, fmt.Sprintf("Erase %s and %s of %s, for good?", plural(plan.Events, "event"), plural(plan.Schedules, "schedule"), what))
}

// streamsLine names the streams in the dry run of a subject, or returns "".
func streamsLine(e *firn.Erasure) string {
	if e.Subject == "" || len(e.Streams) == 0 {
		return ""
	}
	line := plural(e.StreamCount, "stream") + ": " + strings.Join(e.Streams, ", ")
	if named := uint64(len(e.Streams)); e.StreamCount > named {
		line += fmt.Sprintf(" and %d more", e.StreamCount-named)
	}
	return line
}

func (s *session) erase(r firn.EraseRequest) (firn.Erasure, error) {
	purging := s.progress("nodes", s.patience.Moved)
	return s.db.EraseWithProgress(s.ctx, r, func(done, total uint64) {
		if s.patience.Moved(); total > 0 {
			purging(done, total)
		}
	})
}

func printErasure(p *output.Printer, e *firn.Erasure, dryRun bool) error {
	if p.Format == "json" {
		return printJSON(p, jsonapi.ErasureOf(e))
	}
	fields := []output.Field{output.Text("subject", e.Subject)}
	if e.Stream != "" {
		fields[0] = output.Text("stream", e.Stream)
	}
	if e.Prefix != "" {
		fields = append(fields, output.Text("prefix", e.Prefix))
	}
	fields = append(fields, output.Number("events", e.Events), output.Number("schedules", e.Schedules))
	for _, line := range typeLines(e.Types) {
		fields = append(fields, output.Text("type", line))
	}
	if !dryRun {
		fields = append(fields, output.Text("erasure", e.ID.String()), output.Number("through", e.Through), output.Bool("purged", e.Purged()))
	}
	if streams := streamsLine(e); streams != "" {
		fields = append(fields, output.Text("streams", streams), output.Number("shared_events", e.SharedEvents))
	}
	if e.Subject != "" {
		fields = append(fields, findingsField(e))
	}
	return p.Object(fields...)
}

// printJSON prints a value as the HTTP API has it.
func printJSON(p *output.Printer, value any) error {
	e := json.NewEncoder(p.W)
	e.SetEscapeHTML(false)
	if err := e.Encode(value); err != nil {
		return err
	}
	return p.Flush()
}

func typeLines(types []firn.ErasureType) (lines []string) {
	for _, t := range types {
		line := t.Type + ": " + plural(t.Events, "event")
		if len(t.Fields) > 0 {
			line += ", " + strings.Join(t.Fields, " ")
		}
		lines = append(lines, line)
	}
	return lines
}

// noteUnerasable warns about what may be left, about other subjects, and about snapshots that need --force.
func (s *session) noteUnerasable(e *firn.Erasure, forced bool) {
	for _, t := range e.Unruled {
		fmt.Fprintf(s.err, "warning: no rule fits %s of the type %q, so nothing is erased there; if the type has personal fields, declare them in an upcaster, and erase again\n", plural(t.Events, "event"), t.Type)
	}
	s.noteFindings(e)
	if e.SharedEvents > 0 && !erasesOwnItemsOnly(e) {
		fmt.Fprintf(s.err, "warning: other subjects with the same key are in %s; they lose these fields too, unless the rule chooses the subject's own item, as in item: /guests/*/id\n", plural(e.SharedEvents, "event"))
	}
	if n := len(e.Unattributed); n > 0 {
		fmt.Fprintf(s.err, "warning: snapshots of streams such as %q cover scavenged events, and nothing ties them to the subject, so they stay; if one is this person's, use firn snapshot delete STREAM --force, or erase the stream; -o json names up to 100\n", e.Unattributed[:min(n, 10)])
	}
	if len(e.NeedsForce) > 0 && !forced {
		fmt.Fprintf(s.err, "warning: this needs --force, because snapshots of %q also cover hidden events, which their states then lose\n", e.NeedsForce)
	}
}

// noteRemains says where the values may still be.
func (s *session) noteRemains(e *firn.Erasure) {
	if e.Subject != "" {
		fmt.Fprintf(s.err, "the erasure holds up to position %d; later events are not erased\n", e.Through)
	}
	if _, waiting := confirmations(e); len(waiting) > 0 {
		fmt.Fprintf(s.err, "the files of %s hold the values until they are cleaned, within a day by default (firn serve --purge-within); firn erase list shows when that is done\n", strings.Join(waiting, ", "))
	}
	if !e.BackupsUntil.IsZero() {
		fmt.Fprintf(s.err, "the bucket holds the values %s\n", heldUntil(e.BackupsUntil))
	}
	for _, other := range e.OtherHistories {
		fmt.Fprintf(s.err, "the bucket also has the history %v, which may hold the values; firn bucket delete removes it\n", other)
	}
	fmt.Fprintf(s.err, "what remains: the name %q, earlier backups until they expire, and copies outside Firn\n", e.Stream+e.Subject)
}

// confirmations returns the nodes that have cleaned their files, and those that have not.
func confirmations(e *firn.Erasure) (confirmed, waiting []string) {
	for _, n := range e.Nodes {
		if n.Purged.IsZero() {
			waiting = append(waiting, n.ID)
		} else {
			confirmed = append(confirmed, n.ID)
		}
	}
	return confirmed, waiting
}
