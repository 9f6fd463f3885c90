package tasks

import (
	"context"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/sleep"
	"github.com/firndb/firn/internal/task"
)

// tagRulesBackoff is the pause between two checks of rules that are not in force yet.
var tagRulesBackoff = sleep.Backoff{Min: 2 * time.Millisecond, Max: time.Second}

// tagRulesQuietPolls take half a second. A longer wait is logged.
const tagRulesQuietPolls = 9

// EnforceTagRules is the leader's task that puts rules for tags into force, once every member
// has indexed the history for them.
func (r *Replica) EnforceTagRules() task.Task {
	enforcer := &tagRulesEnforcer{Replica: r}
	// Term task: Puts [tag rules](../guides/tags.md) into effect.
	// If it fails: Queries and append conditions that use those rules' keys are refused.
	return task.Task{Name: "tag-rules", Step: enforcer.step, Retry: tagRulesBackoff, Warning: "tag rules are not active yet"}
}

type tagRulesEnforcer struct {
	*Replica
	polls int // of the members, since all rules were last in force
}

func (t *tagRulesEnforcer) step(ctx context.Context) (task.Next, error) {
	inForce, defined := t.Engine.Definitions(command.ClassTags)
	rules := t.Engine.TagRules()
	change := nextTagsChange(rules, inForce)
	if change == nil {
		t.polls = 0
		return OnDefinition(t.Engine, defined), nil
	}
	if waiting := t.Log.Unindexed(rules.At); waiting != nil && change.Body != nil {
		t.polls++
		if t.polls == tagRulesQuietPolls {
			t.Logger.Info("tag rules are waiting for all nodes to index the existing events", "key", string(change.Name), "nodes", waiting)
		}
		return task.Skip(tagRulesBackoff.Pause(t.polls)), nil
	}
	result, err := t.Propose(ctx, change, nil)
	if err != nil {
		return task.Next{}, err
	}
	if result.Err != nil {
		return task.Next{}, result.Err
	}
	return task.After(0), nil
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
