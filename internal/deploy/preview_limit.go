package deploy

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/deploy/dryrun"
	"github.com/firndb/firn/internal/encoding/strictyaml"
)

// comparedStreamsMax is how many of the streams that lose events have their states and rows compared.
const comparedStreamsMax = 1000

// limitCount counts what other limits do to some streams.
type limitCount struct {
	store Store
	now   time.Time

	dryrun.Hiding
	streams, losing, hidden uint64
	gaining, returning      uint64 // at most
	isIncomplete            bool
}

// StreamLimits previews a stream's new limits. The stream need not exist.
func (v *Previewer) StreamLimits(ctx context.Context, s *firn.StreamInfo, next firn.Limits) *Preview {
	if refused := v.refuseProtected(ctx, s.Name, next); refused != nil {
		return refused
	}
	p, c, before := &Preview{}, &limitCount{store: v.Store, now: v.Now}, limitsOf(s)
	if s.Name != firn.AuditStream { // the only system stream that takes limits
		v.checkChangeable(ctx, p, s)
	}
	subject := "stream " + s.Name
	v.step(ctx, p, subject, func(ctx context.Context) error {
		all, err := readLimits(ctx, v.Store)
		if err != nil {
			return err
		}
		var shared firn.Limits
		for _, item := range all {
			if item.Name == firn.Category(s.Name) {
				shared = item.limits
			}
		}
		if _, tooOld := exceeds(s, inherit(next, shared), v.Now); tooOld {
			if err := RequireSomeRead(ctx, v.Store, s.Name); err != nil {
				return err
			}
		}
		if err := c.add(ctx, s, inherit(before, shared), inherit(next, shared)); err != nil {
			return err
		}
		text := fmt.Sprintf("it immediately hides %d of %s", c.hidden, dryrun.Count(s.Events, "event"))
		p.add(dryrun.Finding{Kind: dryrun.Hidden, Subject: subject, Harmful: c.hidden > 0, Total: s.Events, Changed: c.hidden, Text: text})
		return nil
	})
	v.finishLimits(ctx, p, c, subject, firn.Category(s.Name), before, next)
	if before != next {
		p.Undo = untilScavenge + commandLine("limit", []string{s.Name}, limitFlags(before, next)...)
	}
	return p
}

// CategoryLimits previews a category's new limits.
func (v *Previewer) CategoryLimits(ctx context.Context, before, next firn.Limits) *Preview {
	if refused := v.refuseProtected(ctx, firn.CategoriesStream, next); refused != nil {
		return refused
	}
	p, c, prefix := &Preview{}, &limitCount{store: v.Store, now: v.Now}, next.Category+"-"
	subject := "category " + next.Category
	v.step(ctx, p, subject, func(ctx context.Context) error {
		err := v.countCategory(ctx, c, before, next)
		if c.isIncomplete = err != nil; c.streams > 0 || err == nil {
			p.add(c.categoryFinding(subject))
		}
		return err
	})
	if caller, err := v.Store.WhoAmI(ctx); err == nil {
		s := state{caller: caller}
		if !s.may(firn.RightDelete, prefix) {
			p.refuse(firn.ErrForbidden, "the user %s may not limit the %s: that needs the delete:%s permission", caller.Name, subject, prefix)
		}
		if !s.mayRead(prefix) {
			p.add(dryrun.Finding{Kind: dryrun.Unchecked, Subject: subject, Harmful: true, Text: "could not count the streams that this user may not read"})
		}
	}
	v.finishLimits(ctx, p, c, subject, next.Category, before, next)
	if before != next {
		p.Undo = undoCategoryLimits(before, next)
	}
	return p
}

func (v *Previewer) countCategory(ctx context.Context, c *limitCount, before, next firn.Limits) error {
	if err := RequireSomeRead(ctx, v.Store, next.Category+"-"); err != nil {
		return err
	}
	for s, err := range v.Store.Streams(ctx, firn.StreamQuery{Category: next.Category}) {
		if err == nil {
			err = c.add(ctx, &s, inherit(limitsOf(&s), before), inherit(limitsOf(&s), next))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (c *limitCount) categoryFinding(subject string) dryrun.Finding {
	return dryrun.Finding{
		Kind: dryrun.Hidden, Subject: subject, Harmful: c.hidden > 0, Total: c.streams, Changed: c.losing, Sampled: c.isIncomplete,
		Text: fmt.Sprintf("it immediately hides %s, in %d of %s", dryrun.Count(c.hidden, "event"), c.losing, dryrun.Count(c.streams, "stream")),
	}
}

// add counts a stream. The limits include those that it inherits.
func (c *limitCount) add(ctx context.Context, s *firn.StreamInfo, before, next firn.Limits) error {
	if s.State != firn.Live {
		return nil
	}
	first, err := c.firstKept(ctx, s, next)
	if err != nil {
		return err
	}
	c.streams++
	if hidden := EventsBefore(s, first); hidden > 0 {
		c.losing, c.hidden = c.losing+1, c.hidden+hidden
		if len(c.Streams) < comparedStreamsMax {
			c.Streams = append(c.Streams, dryrun.HiddenEvents{Stream: s.Name, Before: first, Visible: s.Events})
		}
		return nil
	}
	written := uint64(s.Revision) + 1
	most := min(written, cmp.Or(next.MaxCount, written))
	raisesCount := s.Events == before.MaxCount && isTighter(before.MaxCount, next.MaxCount)
	if relaxes := raisesCount || isTighter(before.MaxAge, next.MaxAge); relaxes && most > s.Events {
		c.gaining, c.returning = c.gaining+1, c.returning+most-s.Events
	}
	return nil
}

// firstKept returns the revision of the first visible event that some limits keep.
func (c *limitCount) firstKept(ctx context.Context, s *firn.StreamInfo, l firn.Limits) (firn.Revision, error) {
	first, end := s.FirstRevision, s.Revision+1
	tooMany, tooOld := exceeds(s, l, c.now)
	if tooMany {
		first = end - firn.Revision(l.MaxCount)
	}
	if !tooOld {
		return first, nil
	}
	if oldest := c.now.Add(-l.MaxAge); !s.LastTime.Before(oldest) {
		for e, err := range c.store.Read(ctx, firn.Query{Stream: s.Name, From: firn.MomentPoint(oldest.Truncate(time.Microsecond)), Limit: 1, Raw: true}) {
			return max(first, e.Revision), err
		}
	}
	return end, nil
}

func (v *Previewer) finishLimits(ctx context.Context, p *Preview, c *limitCount, subject, category string, before, next firn.Limits) {
	if c.returning > 0 {
		p.add(dryrun.Finding{
			Kind: dryrun.Hidden, Subject: subject, Total: c.streams, Changed: c.gaining, Sampled: c.isIncomplete,
			Text: fmt.Sprintf("it brings back up to %s in %s, also into states and views; scavenged events stay removed", dryrun.Count(c.returning, "expired event"), dryrun.Count(c.gaining, "stream")),
		})
	}
	c.Life, c.Sampled = next, c.isIncomplete || c.losing > comparedStreamsMax
	v.compareHiding(ctx, p, &c.Hiding)
	if tightens(next, before) && v.mayDeriveFrom(ctx, category) {
		p.note("events that expire later are also removed from views, and from any state that has no snapshot of them")
	}
}

// mayDeriveFrom reports false only if no fold or view reads a category.
func (v *Previewer) mayDeriveFrom(ctx context.Context, category string) bool {
	ctx, cancel := context.WithTimeout(ctx, v.Timeout)
	defer cancel()
	mayRead := func(d firn.Definition) bool {
		return slices.Contains([]string{"", category}, strictyaml.Category(d.Source))
	}
	for _, class := range []firn.DefinitionClass{firn.FoldDefinition, firn.ViewDefinition} {
		if all, err := v.Store.Definitions(ctx, class, firn.Point{}); err != nil || slices.ContainsFunc(all, mayRead) {
			return true
		}
	}
	return false
}

func undoCategoryLimits(before, next firn.Limits) string {
	return untilScavenge + commandLine("limit", nil, append([]string{"--category", next.Category}, limitFlags(before, next)...)...)
}

// limitFlags returns the flags that lead back from next.
func limitFlags(before, next firn.Limits) (flags []string) {
	age, count := "none", "none"
	if before.MaxAge > 0 {
		age = formatAge(before.MaxAge)
	}
	if before.MaxCount > 0 {
		count = strconv.FormatUint(before.MaxCount, 10)
	}
	if before.MaxAge != next.MaxAge {
		flags = append(flags, "--max-age", age)
	}
	if before.MaxCount != next.MaxCount {
		flags = append(flags, "--max-count", count)
	}
	return flags
}
