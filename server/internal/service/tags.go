package service

import (
	"context"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/upcaster"
)

// unindexedMax is how many events the index of tags may lack while the node accepts
// conditions on them. Apply would index them first, and all appends would wait for that.
const unindexedMax = 2 << 20

// checkConditions refuses conditions that must not reach the log.
func (s *Service) checkConditions(ctx context.Context, writes []command.Write) error {
	conditions := command.Conditions(writes)
	if conditions == nil {
		return nil
	}
	if err := firn.CheckConditions(conditions...); err != nil {
		return err
	}
	if !s.Upgraded() {
		if err := s.requireUpgraded(ctx, "an append with a condition"); err != nil {
			return err
		}
	}
	if slices.ContainsFunc(conditions, (*firn.Condition).Narrowed) {
		if err := s.requireVersion(ctx, command.VersionNarrowed, "a condition on a stream, a category or a prefix"); err != nil {
			return err
		}
	}
	r, err := s.current()
	if err != nil {
		return err
	}
	return checkIndexed(r.Engine, conditions, unindexedMax)
}

// checkIndexed refuses conditions that would search more than limit events without the index.
func checkIndexed(e *engine.Engine, conditions []*firn.Condition, limit firn.Position) error {
	indexed := e.TagsIndexed()
	head, _ := e.Head()
	if head <= indexed+limit {
		return nil
	}
	for _, c := range conditions {
		q, _ := e.TagRules().Compile(c.FailIfEventsMatch) // Apply reports the error
		fromStart := !c.History.IsZero() && q.Before(c.After) != q
		if fromStart || c.After < head-limit {
			return firn.Errorf(firn.ErrUnavailable, "the condition needs the index of types and tags, which has reached position %d of %d; try again later", indexed, head)
		}
	}
	return nil
}

func hasTags(writes []command.Write) bool {
	for i := range writes {
		for _, b := range writes[i].Records {
			if d, _ := record.ParseDraft(b); d.Tags != nil {
				return true
			}
		}
	}
	return false
}

// checkUpcasterVersion refuses an upcaster while a node may be unable to read it.
func (s *Service) checkUpcasterVersion(ctx context.Context, d *upcaster.Definition) error {
	switch {
	case d.UsesEvent():
		return s.requireVersion(ctx, command.VersionDeployments, "a step that uses $event")
	case slices.ContainsFunc(d.Personal, func(r upcaster.PersonalRule) bool { return r.ChoosesItem() }):
		return s.requireVersion(ctx, command.Version5, "a rule for personal fields that chooses an item")
	case d.Personal != nil:
		return s.requireVersion(ctx, command.VersionErasure, "an upcaster that declares personal fields")
	case d.Tags != nil:
		return s.requireUpgraded(ctx, "an upcaster that derives tags")
	}
	return nil
}
