package erasure

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/group"
)

// A consumer's reason for a failure can name a person who is not in the event at all. The engine
// removes only the reasons for replaced events, so an erasure names the others.

// reasons returns those that are about the subject, for events that the erasure does not change. The check
// must have seen the subject's events. If the cluster cannot remove them, it returns a finding instead.
func (c *check) reasons(ctx context.Context) (all []command.ReasonRemoval, _ []firn.ErasureFinding, _ error) {
	if c == nil {
		return nil, nil, nil
	}
	store, streams := c.target.engine, c.Streams()
	groups, _ := store.Definitions(command.ClassGroup)
	for _, g := range groups {
		for a, err := range group.Asides(store, g.Name) {
			if err != nil {
				return nil, nil, err
			}
			if about, err := c.isAboutSubject(ctx, a, streams); err != nil {
				return nil, nil, err
			} else if about {
				all = append(all, command.ReasonRemoval{Group: g.Name, State: a.State, Queued: a.Queued, Position: a.Position, Stream: a.Stream})
			}
		}
	}
	if len(all) == 0 || store.ClusterVersion() >= command.VersionErasedReasons {
		return all, nil, nil
	}
	detail := fmt.Sprintf("consumer groups keep the reasons of failures that may name the subject (see position %d), because removing them needs cluster version %d; upgrade all nodes, restart them without --hold-version, and erase again",
		all[0].Position, command.VersionErasedReasons)
	return nil, []firn.ErasureFinding{{Kind: firn.FindingReasonRemains, Detail: detail, Events: uint64(len(all))}}, nil
}

// isAboutSubject holds if a reason is for one of the subject's streams, or quotes a replaced value. For
// the event of another subject, it must do both.
func (c *check) isAboutSubject(ctx context.Context, a *command.Aside, streams []string) (bool, error) {
	t := c.target
	if len(a.Reason) == 0 || !t.covers(string(a.Stream)) {
		return false, nil
	}
	_, inStream := slices.BinarySearch(streams, string(a.Stream))
	quotes := c.Quotes(string(a.Reason))
	if !inStream && !quotes {
		return false, nil
	}
	stored, err := t.engine.RecordAt(ctx, a.Position)
	if errors.Is(err, firn.ErrNotFound) { // the reasons for scavenged events go with them
		return false, nil
	} else if err != nil {
		return false, err
	}
	e, err := t.decoder.Stored(&stored)
	if err != nil {
		return false, err
	}
	if t.owns(&e) {
		_, changes := t.erase(&e)
		return !changes, nil
	}
	return inStream && quotes || !t.rules.OtherSubjects(&e, t.subject), nil
}

// removeReasons returns a finding if it cannot.
func (b *batch) removeReasons(ctx context.Context, c *check) ([]firn.ErasureFinding, error) {
	all, findings, err := c.reasons(ctx)
	if err != nil {
		return nil, err
	}
	for some := range slices.Chunk(all, stepItemsMax) {
		if err := b.take(ctx, typeApplied, &step{Erasure: b.of.ID}, &command.Erase{Actor: []byte(b.of.Actor), Reasons: some}); err != nil {
			return nil, err
		}
	}
	return findings, nil
}
