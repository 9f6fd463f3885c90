package service

import (
	"context"
	"fmt"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/testing/planted"
	"github.com/firndb/firn/server/internal/security"
)

// Append is [Service.Append]. It checks every write, because a condition also
// reveals something about its stream: it needs the right to read or to append.
func (g Guard) Append(ctx context.Context, writes []command.Write) (firn.Appended, error) {
	who, err := g.requireAppend(ctx, writes)
	if err != nil {
		return firn.Appended{}, err
	}
	return g.s.Append(ctx, who.Name, writes)
}

// AppendThen is [Service.AppendThen].
func (g Guard) AppendThen(ctx context.Context, writes []command.Write, done func(firn.Appended, error)) {
	who, err := g.requireAppend(ctx, writes)
	if err != nil {
		done(firn.Appended{}, err)
		return
	}
	g.s.AppendThen(ctx, who.Name, writes, done)
}

// AppendAt is [Service.AppendAt].
func (g Guard) AppendAt(ctx context.Context, at time.Time, writes []command.Write) (firn.Appended, error) {
	who, err := g.requireAppend(ctx, writes)
	if err != nil {
		return firn.Appended{}, err
	}
	return g.s.AppendAt(ctx, who.Name, at, writes)
}

func (g Guard) requireAppend(ctx context.Context, writes []command.Write) (principal, error) {
	who, err := g.authorize(ctx, func(who principal) error {
		if who.Admin() {
			return nil
		}
		return requireWrites(who.Account, writes)
	})
	if err != nil || who.Admin() {
		return who, err
	}
	return who, g.refused(who, g.requireScheduleOps(who.Account, writes))
}

// requireWrites returns an error unless a user may make the writes, and those that they
// schedule.
func requireWrites(who *security.Account, writes []command.Write) error {
	for i := range writes {
		if op := writes[i].Schedule; op != nil {
			if err := requireWrites(who, op.Writes); err != nil {
				return err
			}
			continue
		}
		if c := writes[i].Condition; c != nil {
			if err := requireCondition(who, c); err != nil {
				return err
			}
			continue
		}
		stream := string(writes[i].Stream)
		isAllowedCheck := len(writes[i].Records) == 0 && (who.Covers(firn.RightRead, stream) || readsPolicies(who, stream))
		if isAllowedCheck || i > 0 && planted.Is(planted.FirstWriteChecked) {
			continue
		}
		if err := who.Require(firn.RightAppend, "append to the stream", stream); err != nil {
			return err
		}
	}
	return who.Require(firn.RightAppend, "append", "") // there may be only conditions
}

// requireCondition returns an error unless a user may read every stream that a condition
// sees. Its conflict would reveal events of the others, and without them it would guard
// less than it seems to.
func requireCondition(who *security.Account, c *firn.Condition) error {
	switch {
	case c.Stream != "":
		return who.Require(firn.RightRead, "append with a condition on the stream", c.Stream)
	case c.Category != "":
		return who.RequireAll(firn.RightRead, fmt.Sprintf("append with a condition on the category %.64q", c.Category), c.Category+"-")
	case c.Prefix != "":
		return who.RequireAll(firn.RightRead, fmt.Sprintf("append with a condition on the streams that begin with %.64q", c.Prefix), c.Prefix)
	}
	return who.RequireAll(firn.RightRead, "append with a condition, which looks at all streams unless it names a stream, a category or a prefix", "")
}

// AppendDrafts is like Append, for drafts that are not encoded yet.
func (g Guard) AppendDrafts(ctx context.Context, writes ...firn.Write) (firn.Appended, error) {
	c, writes := firn.SplitCommand(writes)
	encoded, err := command.EncodeWrites(ctx, writes)
	if err != nil {
		return firn.Appended{}, err
	}
	if c != nil {
		return g.AppendCommand(ctx, c, encoded)
	}
	return g.Append(ctx, encoded)
}

// Change is [Service.Change]. To set the limits of a category, the caller needs
// rights for all of its streams.
func (g Guard) Change(ctx context.Context, id firn.ID, stream string, expect firn.Expectation, life firn.Life) (firn.Position, error) {
	who, err := g.authorize(ctx, func(who principal) error { return requireChange(who.Account, stream, life) })
	if err != nil {
		return 0, err
	}
	return g.s.Change(ctx, who.Name, id, stream, expect, life)
}

func requireChange(a *security.Account, stream string, life firn.Life) error {
	if limits, ok := life.(firn.Limits); ok && stream == firn.CategoriesStream && limits.Category != "" {
		return a.RequireAll(firn.RightDelete, "set limits for the category "+limits.Category, limits.Category+"-")
	}
	if _, ok := life.(firn.Metadata); ok || planted.Is(planted.AppendDeletes) {
		return a.Require(firn.RightAppend, "change the stream", stream)
	}
	return a.Require(firn.RightDelete, "change the stream", stream)
}

// SaveSnapshot is [Service.SaveSnapshot]. It needs the right to append, because others
// will get the snapshot, and the right to read, because the node may compute it.
func (g Guard) SaveSnapshot(ctx context.Context, kept firn.Snapshot) error {
	const doing = "save a snapshot of the stream"
	who, err := g.require(ctx, firn.RightAppend, doing, kept.Stream)
	if err == nil {
		err = g.refused(who, who.Require(firn.RightRead, doing, kept.Stream))
	}
	if err != nil {
		return err
	}
	return g.s.SaveSnapshot(ctx, who.Name, kept)
}
