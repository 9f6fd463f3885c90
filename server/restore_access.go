package server

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/server/internal/revocation"
)

// Revocation is a change that a restore makes to a user or a role, or is told to skip.
type Revocation = revocation.Change

// RevocationKey returns the name of a user or a role in RestoreOptions.SkipRevocations.
func RevocationKey(class command.Class, name string) string { return revocation.Key(class, name) }

// RevocationHistoryKey returns the name under which a restore skips all revocations of a history.
func RevocationHistoryKey(id firn.ID) string { return revocation.HistoryKey(id) }

// LaterAccess is the users and roles at the end of a history.
type LaterAccess = revocation.Later

// restoreActor is the author of the definitions that a restore changes. No user can have this name.
const restoreActor = "$restore"

// planRevocations returns the changes for a store as of an event.
func planRevocations(e *engine.Engine, to firn.Position, o *RestoreOptions) ([]Revocation, error) {
	if len(o.LaterAccess) == 0 {
		return nil, nil
	}
	users, err := e.DefinitionsAt(command.ClassUser, to)
	if err != nil {
		return nil, err
	}
	roles, err := e.DefinitionsAt(command.ClassRole, to)
	if err != nil {
		return nil, err
	}
	return revocation.Plan(slices.Concat(users, roles), o.LaterAccess, o.SkipRevocations, o.AddLaterAdmins, time.Now())
}

// revokeAgain also writes what is skipped, unchanged. That event is later than the revocation, so a
// restore of this store does not repeat it.
func revokeAgain(ctx context.Context, e *engine.Engine, o *RestoreOptions, done *Restored) (err error) {
	if done.Revocations, err = planRevocations(e, done.Position, o); err != nil || len(done.Revocations) == 0 {
		return err
	}
	if err := raiseVersion(ctx, e); err != nil {
		return err
	}
	for _, r := range done.Revocations {
		change := command.Define{Actor: []byte(restoreActor), ID: firn.NewID(), Class: r.Class, Name: []byte(r.Name), Expect: firn.Any, Body: r.Body}
		if err := applyWithoutLog(ctx, e, &change); err != nil {
			return fmt.Errorf("repeating a revocation: %w; to skip it, add --skip-revocation %s", err, revocation.Key(r.Class, r.Name))
		}
	}
	_, _, err = e.Flush()
	return err
}
