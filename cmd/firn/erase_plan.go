package main

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/escape"
	"github.com/firndb/firn/cmd/firn/internal/output"
)

// requests returns one request for each stream, for each subject in each prefix, or for a tenant.
func (o *eraseOptions) requests(words []string) ([]firn.EraseRequest, error) {
	hasStream, hasSubject := strings.Join(o.streams, "") != "", strings.Join(o.subjects, "") != ""
	isTenant := len(o.streamPrefixes) > 0
	switch {
	case slices.Contains(o.prefixes, ""):
		return nil, usage("--prefix is empty, so nothing was erased; set a stream prefix, or omit the flag to erase in all streams")
	case len(words) > 0:
		return nil, usage("unexpected argument %.64q; use --stream S, --subject KEY:VALUE, or firn erase list", words[0])
	case isTenant && len(o.streams)+len(o.subjects)+len(o.prefixes) > 0:
		return nil, usage("--stream-prefix erases whole streams, and cannot be combined with --stream, --subject or --prefix; to limit a subject to some streams, use --prefix")
	case isTenant:
		r := firn.EraseRequest{StreamPrefixes: &o.streamPrefixes, DryRun: o.dryRun, Purge: o.purge, Force: o.force, AcceptFindings: o.acceptFindings}
		return []firn.EraseRequest{r}, r.Check()
	case hasStream == hasSubject:
		return nil, usage("specify either --stream S or --subject KEY:VALUE")
	}
	var all []firn.EraseRequest
	for _, stream := range valuesOrEmpty(o.streams) {
		for _, subject := range valuesOrEmpty(o.subjects) {
			if stream+subject == "" {
				return nil, usage("a value of --stream or --subject is empty, so nothing was erased; set a value, or omit the flag")
			}
			for _, prefix := range valuesOrEmpty(o.prefixes) {
				r := firn.EraseRequest{Stream: stream, Subject: subject, Prefix: prefix, DryRun: o.dryRun, Purge: o.purge, Force: o.force, AcceptFindings: o.acceptFindings}
				if err := r.Check(); err != nil {
					return nil, err
				}
				if !slices.Contains(all, r) {
					all = append(all, r)
				}
			}
		}
	}
	return all, nil
}

func valuesOrEmpty(values []string) []string {
	if len(values) == 0 {
		return []string{""}
	}
	return values
}

// plan makes a dry run of each request, and returns those that match something, with their plans. A
// subject need not be in every prefix, but each value must match somewhere.
func (o *eraseOptions) plan(s *session, requests []firn.EraseRequest) (matching []firn.EraseRequest, plans []firn.Erasure, _ error) {
	unmatched := map[firn.EraseRequest]error{}
	for _, r := range requests {
		dry := r
		dry.DryRun, dry.Purge = true, false
		plan, err := s.erase(dry)
		if err == nil && len(requests) > 1 && !o.dryRun {
			err = o.checkPlan(&plan)
		}
		switch {
		case err == nil:
			matching, plans = append(matching, r), append(plans, plan)
		case len(requests) == 1 && o.dryRun && plan.Checked: // it needs --force
			return nil, nil, errors.Join(err, printErasure(s.print, &plan, true))
		case len(requests) == 1:
			return nil, nil, err
		case errors.Is(err, firn.ErrNotFound):
			unmatched[r] = err
		default:
			return nil, nil, errNoneErased(r, err)
		}
	}
	for _, r := range requests {
		if unmatched[r] == nil {
			continue
		}
		if !valuesOccurIn(r, plans) {
			return nil, nil, errNoneErased(r, unmatched[r])
		}
		fmt.Fprintf(s.err, "the %s has nothing to erase\n", r.Target())
	}
	return matching, plans, nil
}

func errNoneErased(r firn.EraseRequest, err error) error {
	return fmt.Errorf("none of the values was erased, because of the %s: %w", r.Target(), err)
}

// valuesOccurIn reports whether a request's stream or subject, and its prefix, are each in some erasure.
func valuesOccurIn(r firn.EraseRequest, all []firn.Erasure) bool {
	return slices.ContainsFunc(all, func(e firn.Erasure) bool { return e.Stream == r.Stream && e.Subject == r.Subject }) &&
		slices.ContainsFunc(all, func(e firn.Erasure) bool { return e.Prefix == r.Prefix })
}

// checkPlan returns the refusals that a dry run only warns of.
func (o *eraseOptions) checkPlan(e *firn.Erasure) error {
	changesNothing := e.Events+e.Schedules == 0 && len(e.NeedsForce) == 0 && !e.Repeated
	switch {
	case len(e.NeedsForce) > 0 && !o.force:
		return firn.Errorf(firn.ErrConflict, "snapshots of %s also cover hidden events, which their states would lose; add --force to accept that", streamsNeedingForce(e))
	case changesNothing && len(e.Unruled) > 0:
		return firn.Errorf(firn.ErrInvalid, "no rule matches its events of the type %q; declare their personal fields", e.Unruled[0].Type)
	}
	return nil
}

// ask shows what would change, and asks once whether to continue.
func (o *eraseOptions) ask(s *session, plans []firn.Erasure) error {
	var events, schedules uint64
	var names []string
	for i := range plans {
		plan := &plans[i]
		if plan.Repeated {
			continue
		}
		if len(plans) > 1 {
			fmt.Fprintf(s.err, "%s:\n", plan.Target())
		}
		for _, line := range append(typeLines(plan.Types), matchLines(plan.Matches)...) {
			fmt.Fprintln(s.err, escape.Line(line))
		}
		if streams := streamsLine(plan); streams != "" {
			_, _ = fmt.Fprintln(s.err, "in", output.WrapList(escape.Line(streams), ", ", len("in ")))
		}
		if err := plan.Err(); err != nil {
			fmt.Fprintln(s.err, escape.Line(err.Error()))
		}
		s.noteUnerasable(plan, o.force)
		s.noteScope(plan, o.force)
		_, name, _ := strings.Cut(plan.Target(), " ")
		if len(plan.StreamPrefixes) > 0 {
			name = "all " + plan.Target()
		}
		events, schedules, names = events+plan.Events, schedules+plan.Schedules, append(names, name)
	}
	if len(names) == 0 {
		return nil
	}
	return s.confirm(false, fmt.Sprintf("Permanently erase %s and %s of %s?", plural(events, "event"), plural(schedules, "schedule"), output.FirstFew(names)))
}

// noteScope warns about the folds, the groups and the other tenants that a plan concerns.
func (s *session) noteScope(e *firn.Erasure, forced bool) {
	if forced {
		s.noteUncheckedErasure(e)
	}
	fate := "it gets them without the erased values"
	if e.Subject == "" {
		fate = "it never gets them"
	}
	for _, g := range e.Unhandled {
		name := fmt.Sprintf("the group %q", g.Group)
		if g.Group == "" {
			name = "a group that you may not see"
		}
		fmt.Fprintf(s.err, "warning: %s has yet to handle %s of the %s (%d parked); after the erasure %s. If that matters, let it catch up first, and replay or drop its parked events\n", name, plural(g.Events, "event"), e.Target(), g.Parked, fate)
	}
	for _, prefix := range e.StreamPrefixes {
		if category := firn.Category(prefix); prefix == category+"-" {
			fmt.Fprintf(s.err, "warning: %q is the whole category %q, of all tenants that share it\n", prefix, category)
		}
	}
	if e.SharedEvents > 0 {
		fmt.Fprintf(s.err, "warning: this also changes or cancels %s of other subjects or streams\n", plural(e.SharedEvents, "event"))
	}
	if lines := matchLines(e.NearMisses); len(lines) > 0 {
		if len(lines) > 10 {
			lines = append(lines[:10], "and more, which --dry-run -o json lists")
		}
		fmt.Fprintf(s.err, "warning: streams with similar names are not erased; erase them too if they belong to this tenant: %s\n", escape.Line(strings.Join(lines, ", ")))
	}
}

func matchLines(matches []firn.ErasureMatch) (lines []string) {
	for _, m := range matches {
		lines = append(lines, fmt.Sprintf("%s (%s)", m.Prefix, plural(m.Streams, "stream")))
	}
	return lines
}
