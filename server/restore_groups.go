package server

import (
	"context"
	"fmt"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/group"
)

// pauseGroupsAhead pauses the groups that have their progress from after the restored point. What their
// handlers appended since is gone, and they would not handle those events again.
func pauseGroupsAhead(ctx context.Context, e *engine.Engine, done *Restored) error {
	groups, _ := e.Definitions(command.ClassGroup)
	for _, d := range groups {
		if progress, _ := e.GroupProgress(d.Name); progress.Step == 0 {
			continue
		}
		if err := raiseVersion(ctx, e); err != nil {
			return err
		}
		if err := pauseGroup(ctx, e, &d); err != nil {
			return err
		}
		done.GroupsAhead = append(done.GroupsAhead, d.Name)
	}
	done.PausedGroups = len(done.GroupsAhead)
	_, _, err := e.Flush()
	return err
}

func pauseGroup(ctx context.Context, e *engine.Engine, d *engine.Definition) error {
	body, err := group.WithPaused(d.Name, d.Body, true)
	if err != nil {
		return err
	}
	pause := command.Define{ID: firn.NewID(), Class: command.ClassGroup, Name: []byte(d.Name), Expect: firn.Exists, Body: body}
	if err := applyWithoutLog(ctx, e, &pause); err != nil {
		return fmt.Errorf("pausing the group %s: %w", d.Name, err)
	}
	return nil
}
