package main

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/flags"
)

// eraseCalls are the calls about erasures.
type eraseCalls interface {
	EraseWithProgress(ctx context.Context, r firn.EraseRequest, progress func(done, total uint64)) (firn.Erasure, error)
	Erasures(ctx context.Context, c firn.Consistency) iter.Seq2[firn.Erasure, error]
}

type eraseOptions struct {
	streams, subjects, prefixes, streamPrefixes []string

	yes, dryRun, purge, force, acceptFindings bool
}

func newEraseCommand(c *console) *cobra.Command {
	var o eraseOptions
	cmd := &cobra.Command{
		Use:   "erase (--stream S | --subject KEY:VALUE [--prefix P] | --stream-prefix P) [--yes] [--dry-run | --purge]",
		Short: "Permanently erase personal data",
		Long: `Permanently erase personal data, for example to meet a GDPR erasure request. Once the
command returns, no read shows the erased values. Repeating an erasure is harmless.

--stream tombstones a stream and removes all content from its events. --subject replaces
the fields that upcasters declare as personal in all events with the given tag. --prefix
limits that to one tenant's streams. An erasure that would change another person's or
tenant's data is refused with exit status 3.

--stream-prefix removes a tenant. It erases every stream that begins with the prefix,
with its metadata, snapshots and schedules. End the prefix with its separator.

Each of these flags can be repeated. All values are checked before any is erased. The
exit status is 4 if a value matches nothing. A dry run also counts the events that
consumer groups have yet to handle.

The result is checked. If its findings show that personal data remains, the exit status
is 1, also in a dry run. Correct the rules, and erase again.

The nodes remove the values from their files automatically, within a day by default.
With --purge, they do so immediately and the command waits for them. The exit status is
5 if a node has not confirmed the purge.

The erasure is also recorded wherever you have run firn backup create from this machine,
so that a restore repeats it. The exit status is 5 if such a location cannot be reached.

On a terminal, the command asks for confirmation. Otherwise it requires --yes.

See firn docs guides/erasing-data.`,
		Example: `  firn erase --subject customer:78 --dry-run
  firn erase --subject customer:78 --yes
  firn erase --subject customer:78 --prefix order-acme- --yes
  firn erase --stream person-78 --yes --purge
  firn erase --stream-prefix order-acme- --stream-prefix invoice-acme- --dry-run`,
		Args: cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, words []string) error {
			requests, err := o.requests(words)
			if err != nil {
				return err
			}
			if !o.yes && !o.dryRun && !c.terminalIn {
				return usage("nothing was erased: an erasure cannot be undone, so it needs --yes; --dry-run shows what would change")
			}
			return c.connected(cmd, func(s *session) error { return o.run(s, requests) })
		},
	}
	f := cmd.Flags()
	flags.AddRepeatable(f, &o.streams, "stream", "stream to erase entirely; can be repeated")
	flags.AddRepeatable(f, &o.subjects, "subject", "tag of the events whose personal fields are erased, such as customer:78; can be repeated")
	flags.AddRepeatable(f, &o.prefixes, "prefix", "erase the subject only in streams whose names begin with this prefix; can be repeated")
	flags.AddRepeatable(f, &o.streamPrefixes, "stream-prefix", "entirely erase all streams whose names begin with this prefix; can be repeated")
	f.BoolVar(&o.acceptFindings, "accept-findings", false, "succeed in spite of findings, because they are false alarms or cannot be removed")
	f.BoolVar(&o.yes, "yes", false, "skip the confirmation prompt")
	f.BoolVar(&o.dryRun, "dry-run", false, "report what would change, the affected streams and the findings, without erasing anything")
	f.BoolVar(&o.purge, "purge", false, "purge the values from every node's files, and wait until that is done")
	f.BoolVar(&o.force, "force", false, "also change other people's or tenants' data. Also delete snapshots that cover hidden events; the states then permanently lack those events. Also replace values on which the constraints of a fold depend. With --stream-prefix: accept a prefix that matches nothing, lacks a separator or is a whole category")
	cmd.AddCommand(newEraseListCommand(c))
	return cmd
}

func (o *eraseOptions) run(s *session, requests []firn.EraseRequest) error {
	if o.yes && !o.dryRun && len(requests) == 1 && len(o.streamPrefixes) == 0 { // the node checks it
		return o.eraseAll(s, requests)
	}
	requests, plans, err := o.plan(s, requests)
	switch {
	case err != nil:
		return err
	case o.dryRun:
		return o.report(s, plans)
	case o.yes:
		for i := range plans {
			s.noteScope(&plans[i], o.force)
		}
	default:
		if err := o.ask(s, plans); err != nil {
			return err
		}
	}
	return o.eraseAll(s, requests)
}

// eraseAll makes the erasures one after the other. The purge of the last covers them all.
func (o *eraseOptions) eraseAll(s *session, requests []firn.EraseRequest) error {
	var made []firn.Erasure
	for i, r := range requests {
		r.Purge = o.purge && i == len(requests)-1
		e, err := s.erase(r)
		if err != nil && len(requests) > 1 {
			for _, left := range requests[i:] {
				fmt.Fprintf(s.err, "not finished: the %s\n", left.Target())
			}
			err = errors.Join(fmt.Errorf("%d of %d erasures succeeded; the %s: %w", i, len(requests), r.Target(), err), o.print(s, made), s.recordInBackups(made))
		}
		if err != nil {
			return err
		}
		made = append(made, e)
	}
	unrecorded := s.recordInBackups(made)
	if o.purge && len(made) > 1 {
		if err := s.renewConfirmations(made); err != nil {
			return errors.Join(fmt.Errorf("all erasures succeeded, but their records could not be read; see firn erase list: %w", err), unrecorded)
		}
	}
	return errors.Join(o.report(s, made), unrecorded)
}

func (s *session) renewConfirmations(made []firn.Erasure) error {
	s.patience.Rest() // the client has its own timeout for each part of the list
	for e, err := range s.db.Erasures(s.ctx, firn.Consistency{}) {
		if err != nil {
			return err
		}
		if i := slices.IndexFunc(made, func(m firn.Erasure) bool { return m.ID == e.ID }); i >= 0 {
			e.Repeated = made[i].Repeated
			made[i] = e
		}
	}
	return nil
}

func (o *eraseOptions) print(s *session, all []firn.Erasure) error {
	for i := range all {
		e := &all[i]
		if err := printErasure(s.print, e, o.dryRun); err != nil {
			return err
		}
		if len(all) > 1 {
			fmt.Fprintf(s.err, "%s:\n", e.Target())
		}
		s.noteUnerasable(e, o.force)
		if o.dryRun {
			s.noteScope(e, o.force)
		}
		switch {
		case e.Repeated && e.Err() == nil:
			fmt.Fprintln(s.err, "this was already erased; no further changes are needed")
		case o.dryRun:
			fmt.Fprintln(s.err, "dry run: nothing was changed")
		}
		if !o.dryRun {
			s.noteRemains(e)
		}
	}
	return nil
}

// report prints erasures or plans, and returns the command's result.
func (o *eraseOptions) report(s *session, all []firn.Erasure) error {
	if err := o.print(s, all); err != nil {
		return err
	}
	var failures []error
	found := slices.DeleteFunc(slices.Clone(all), func(e firn.Erasure) bool { return foundNoEvents(&e) })
	for i := range all {
		// A subject need not be in every prefix.
		if e := &all[i]; e.Incomplete() || !valuesOccurIn(e.Request(), found) {
			failures = append(failures, e.Err())
		}
	}
	for i := range all {
		if _, waiting := confirmations(&all[i]); o.purge && !all[i].Purged() {
			unpurged := firn.Errorf(firn.ErrUnavailable, "the values are unreadable, but the purge is not complete: files may still contain them on %s. A node purges its files when it is back, which firn erase list shows; if it never comes back, use firn cluster remove, and wipe its disk",
				strings.Join(waiting, ", "))
			return errors.Join(append(failures, unpurged)...)
		}
	}
	return errors.Join(failures...)
}

// erase returns no error for the findings of a dry run or of a finished erasure; report does.
func (s *session) erase(r firn.EraseRequest) (firn.Erasure, error) {
	purging := s.progress("nodes", s.patience.Moved)
	e, err := s.db.EraseWithProgress(s.ctx, r, func(done, total uint64) {
		if s.patience.Moved(); total > 0 {
			purging(done, total)
		}
	})
	failed, ok := errors.AsType[*firn.Error](err)
	isOutcome := ok && failed.Erasure != nil && failed.Kind != firn.ErrConflict
	if isOutcome && (r.DryRun || !e.Finished.IsZero()) {
		return e, nil
	}
	return e, err
}
