package client

import (
	"cmp"
	"context"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/server/wire"
)

func hasSchedules(writes []firn.Write) bool {
	return slices.ContainsFunc(writes, func(w firn.Write) bool { return w.Schedule != nil })
}

// appendEncoded is Append for writes with a command or with operations on schedules. cmd may be nil.
func (c *Client) appendEncoded(ctx context.Context, cmd *firn.Command, writes []firn.Write) (firn.Appended, error) {
	encoded, err := command.EncodeWrites(ctx, withActor(writes, c.o.Actor))
	if err != nil {
		return firn.Appended{}, err
	}
	others, ops := command.SplitSchedules(encoded)
	message := &wire.Append{Writes: wire.WritesOf(encoded), Command: cmd}
	if err := cmp.Or(command.CheckScheduleOps(ops), wire.CheckWrites(message.Writes)); err != nil {
		return firn.Appended{}, err
	}
	r := &request{stream: firn.SchedulesStream, dryRun: len(writes) == 0}
	for _, w := range others {
		for _, b := range w.Records {
			d, err := record.ParseDraft(b)
			if err != nil {
				return firn.Appended{}, err
			}
			r.stream, r.ids = string(w.Stream), append(r.ids, d.ID)
		}
	}
	if len(ops) > 0 {
		r.scheduling = message
	}
	eventIDs := r.ids
	for _, op := range ops {
		r.ids = append(r.ids, op.ID)
	}
	m, err := ask[wire.Appended](ctx, c, r, message)
	if err != nil {
		return firn.Appended{}, err
	}
	if len(m.Schedules) != len(ops) {
		return firn.Appended{}, firn.Errorf(firn.ErrInternal, "the node returned results for %d schedules, but the append has %d", len(m.Schedules), len(ops))
	}
	done, err := appended(&m, writes, eventIDs)
	done.Schedules = m.Schedules
	for i, op := range ops {
		done.Schedules[i].Key = op.Key
	}
	return done, err
}

// withActor returns a copy of the writes in which all drafts name the actor, also the
// scheduled ones.
func withActor(writes []firn.Write, actor string) []firn.Write {
	if actor == "" {
		return writes
	}
	writes = slices.Clone(writes)
	for i := range writes {
		w := &writes[i]
		w.Drafts = slices.Clone(w.Drafts)
		for j := range w.Drafts {
			w.Drafts[j].SetActor(actor)
		}
		if w.Schedule != nil {
			w.Schedule = new(*w.Schedule)
			w.Schedule.Writes = withActor(w.Schedule.Writes, actor)
		}
	}
	return writes
}
