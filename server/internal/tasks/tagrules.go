package tasks

import (
	"context"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/sleep"
)

// The pause between two looks at rules that are not in force yet doubles within these.
const (
	tagRulesPauseMin = 2 * time.Millisecond
	tagRulesPauseMax = time.Second
)

// EnforceTagRules puts rules for tags into force while this node leads, once every member
// has indexed the history for them.
func (r *Replica) EnforceTagRules(ctx context.Context) {
	e, log := r.Engine, r.Logger
	for pause := tagRulesPauseMin; ; {
		inForce, defined := e.Definitions(command.ClassTags)
		rules := e.TagRules()
		change := nextTagsChange(rules, inForce)
		if change == nil {
			if pause = tagRulesPauseMin; e.WaitDefined(ctx, defined) != nil {
				return
			}
			continue
		}
		if term, _ := r.Leading(); term > 0 {
			if waiting := r.Log.Unindexed(rules.At); waiting == nil || change.Body == nil {
				if result, err := Propose(ctx, e, r.Log, change, nil); err == nil && result.Err == nil {
					continue
				}
			} else if pause < tagRulesPauseMax && 2*pause >= tagRulesPauseMax {
				log.Info("rules for tags wait until all nodes have indexed the history", "key", string(change.Name), "nodes", waiting)
			}
		}
		if sleep.For(ctx, pause) != nil {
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
