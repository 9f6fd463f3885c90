package service

import (
	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
)

// unindexedMax is how many events the index of tags may lack while the node accepts
// conditions on them. Apply would index them first, and all appends would wait for that.
const unindexedMax = 2 << 20

// checkConditions refuses conditions that must not reach the log.
func (s *Service) checkConditions(writes []command.Write) error {
	conditions := command.Conditions(writes)
	if conditions == nil {
		return nil
	}
	if err := firn.CheckConditions(conditions...); err != nil {
		return err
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
