package service

import (
	"context"
	"fmt"
	"iter"
	"slices"

	"github.com/firndb/firn"
)

// Erase is [firn.Eraser.Erase], for a caller with the right to erase all streams that the request
// can reach. During a purge it calls progress with numbers of nodes.
func (g Guard) Erase(ctx context.Context, r firn.EraseRequest, progress func(done, total uint64)) (firn.Erasure, error) {
	who, err := g.authorize(ctx, func(who principal) error { return who.requireErase(r) })
	if err != nil {
		return firn.Erasure{}, err
	}
	e, err := g.s.Erase(ctx, who.Name, r, progress)
	if err == nil {
		g.hideOthers(ctx, who, &e)
	} else if record := asError(err).Erasure; record != nil {
		g.hideOthers(ctx, who, record)
		e = *record
	}
	if r.DryRun {
		return e, err
	}
	action := "erase " + r.Stream + r.Subject
	if r.Prefix != "" {
		action += " with the prefix " + r.Prefix
	}
	if r.StreamPrefixes != nil {
		action = "erase the " + r.Target()
	}
	return e, g.auditAction(who, action, err)
}

// hideOthers takes from a record the rules, and the names of streams and groups, that the caller may not know.
func (g Guard) hideOthers(ctx context.Context, who principal, e *firn.Erasure) {
	if !who.seesAllErasures() {
		e.Rules = nil
	}
	if !who.CoversAll(firn.RightErase, "") {
		e.NearMisses = slices.DeleteFunc(e.NearMisses, func(m firn.ErasureMatch) bool { return !who.CoversAll(firn.RightErase, m.Prefix) })
	}
	hideGroup := func(name *string) {
		if who.Defines() {
			return
		}
		if found, _ := g.s.definedGroup(ctx, *name); found == nil || !who.seesGroup(found) { // in doubt it is hidden
			*name = ""
		}
	}
	for i := range e.Unhandled {
		hideGroup(&e.Unhandled[i].Group)
	}
	for i := range e.Findings {
		if e.Findings[i].Kind == firn.FindingDelivered {
			hideGroup(&e.Findings[i].Detail)
		}
	}
}

// requireErase checks the right to erase in all streams that a request can reach.
func (who principal) requireErase(r firn.EraseRequest) error {
	err := who.Require(firn.RightErase, "erase", "")
	switch {
	case err != nil || who.CoversAll(firn.RightErase, ""):
		return err
	case r.StreamPrefixes != nil:
		for _, prefix := range *r.StreamPrefixes {
			if err := who.RequireAll(firn.RightErase, fmt.Sprintf("erase the streams that begin with %.64q", prefix), prefix); err != nil {
				return err
			}
		}
		return nil
	case r.Stream != "":
		return who.Require(firn.RightErase, "erase the stream", r.Stream)
	case r.Prefix == "":
		return who.RequireAll(firn.RightErase, "erase a subject without a prefix", "")
	}
	return who.RequireAll(firn.RightErase, fmt.Sprintf("erase a subject with the prefix %.64q", r.Prefix), r.Prefix)
}

// seesAllErasures also holds for those who take backups, which need the list and contain it
// anyway. Others get no rules, because these include the upcasters of all categories.
func (who principal) seesAllErasures() bool {
	return who.CoversAll(firn.RightErase, "") || who.CoversSome(firn.RightBackup, "")
}

// Erasures is [firn.Eraser.Erasures]. A caller who may erase only some streams gets the erasures
// that it could have made.
func (g Guard) Erasures(ctx context.Context, c firn.Consistency) iter.Seq2[firn.Erasure, error] {
	who, err := g.identifyAt(ctx, &c)
	if err != nil {
		return failed[firn.Erasure](err)
	}
	seesAll := who.seesAllErasures()
	if err := who.Require(firn.RightErase, "list erasures", ""); err != nil && !seesAll {
		return failed[firn.Erasure](g.refused(who, err))
	}
	return func(yield func(firn.Erasure, error) bool) {
		for e, err := range whileAllowed(g, who, g.s.Erasures(ctx, c)) {
			if err == nil && !seesAll && who.requireErase(e.Request()) != nil {
				continue
			}
			g.hideOthers(ctx, who, &e)
			if !yield(e, err) {
				return
			}
		}
	}
}

// ErasedIn returns the position at which events of a stream were last erased, or 0. It does not
// check the caller, who must have read the stream.
func (g Guard) ErasedIn(stream string) (firn.Position, error) {
	r, err := g.s.current()
	if err != nil {
		return 0, err
	}
	return r.Engine.ErasedIn(stream)
}
