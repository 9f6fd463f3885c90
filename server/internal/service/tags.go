package service

import (
	"context"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/sleep"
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

// checkTagRules refuses rules for tags while a node may be unable to read them.
func (s *Service) checkTagRules(ctx context.Context, class firn.DefinitionClass, text []byte) error {
	if class != firn.UpcasterDefinition {
		return nil
	}
	if d, err := upcaster.ParseOutline(text); err != nil || d.Tags == nil {
		return err
	}
	return s.requireUpgraded(ctx, "an upcaster that derives tags")
}

// indexTags keeps this node's index of types and tags up to date until the lead is closed.
// It is not paced: Apply has to do what it leaves undone.
func (l *lead) indexTags() {
	e := l.replica.Engine
	for l.ctx.Err() == nil {
		defined, err := e.IndexTags(l.ctx)
		if err == nil {
			l.replica.Log.SetIndexed(defined)
			select {
			case <-e.TagsDue():
			case <-l.ctx.Done():
			}
		} else if l.ctx.Err() == nil {
			l.service.options.Logger.Warn("the index of types and tags was not updated; queries are slower until it is", "error", err)
			_ = sleep.For(l.ctx, indexRetry)
		}
	}
}

// The pause between two looks at rules that are not in force yet doubles within these.
const (
	tagRulesPauseMin = 2 * time.Millisecond
	tagRulesPauseMax = time.Second
)

// enforceTagRules puts rules for tags into force while this node leads, once every member
// has indexed the history for them.
func (l *lead) enforceTagRules() {
	e, log := l.replica.Engine, l.service.options.Logger
	for pause := tagRulesPauseMin; ; {
		inForce, defined := e.Definitions(command.ClassTags)
		rules := e.TagRules()
		change := nextTagsChange(rules, inForce)
		if change == nil {
			if pause = tagRulesPauseMin; e.WaitDefined(l.ctx, defined) != nil {
				return
			}
			continue
		}
		if term, _ := l.leading(); term > 0 {
			if waiting := l.replica.Log.Unindexed(rules.At); waiting == nil || change.Body == nil {
				if _, err := l.service.propose(l.ctx, command.AppendItem(nil, change)); err == nil {
					continue
				}
			} else if pause < tagRulesPauseMax && 2*pause >= tagRulesPauseMax {
				log.Info("rules for tags wait until all nodes have indexed the history", "key", string(change.Name), "nodes", waiting)
			}
		}
		if sleep.For(l.ctx, pause) != nil {
			return
		}
		pause = min(2*pause, tagRulesPauseMax)
	}
}

// nextTagsChange returns a change that brings the definitions of tags in line with the
// upcasters, or nil. Outdated ones end first: their index is dropped, so the same rules
// must wait again if they return.
func nextTagsChange(rules *engine.TagRules, inForce []engine.Definition) *command.Define {
	for _, v := range inForce {
		if rules.Outdates(v) {
			return &command.Define{ID: firn.NewID(), Class: command.ClassTags, Name: []byte(v.Name), Expect: firn.At(firn.Revision(v.Version))}
		}
	}
	for _, d := range rules.Derivations {
		if d.Since == 0 {
			return &command.Define{ID: firn.NewID(), Class: command.ClassTags, Name: []byte(d.Key), Expect: firn.None, Body: d.Body()}
		}
	}
	return nil
}
