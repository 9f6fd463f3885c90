package server

import (
	"context"
	"crypto/rand"

	"github.com/firndb/firn/backup/continuous"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
)

// becomeCopy makes a restored store another cluster, and pauses what would act on the outside.
// The new history has begun in the old cluster, because only there it records where it has forked.
func becomeCopy(ctx context.Context, e *engine.Engine, parentURL string, done *Restored) error {
	if err := raiseVersion(ctx, e); err != nil {
		return err
	}
	rand.Read(done.Cluster[:]) // never fails, see crypto/rand
	if err := applyWithoutLog(ctx, e, &command.SetIdentity{Cluster: done.Cluster, History: done.History}); err != nil {
		return err
	}
	record, err := continuous.RecordOfCopy(e, parentURL)
	if err != nil {
		return err
	}
	if err := applyWithoutLog(ctx, e, record); err != nil {
		return err
	}
	if err := applyWithoutLog(ctx, e, &command.PauseSchedules{Paused: true}); err != nil {
		return err
	}
	groups, _ := e.Definitions(command.ClassGroup)
	for _, d := range groups {
		if err := pauseGroup(ctx, e, &d); err != nil {
			return err
		}
	}
	done.Paused, done.PausedGroups = &PausedSchedules{}, len(groups)
	_, _, err = e.Flush()
	return err
}
