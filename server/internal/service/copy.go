package service

import (
	"context"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/server/wire"
)

// Copy stores a part of another store's log; see [command.Copy]. The events are history,
// so no schema judges them.
func (g Guard) Copy(ctx context.Context, parts []wire.CopyPart) (firn.Position, error) {
	who, err := g.identify(ctx)
	if err == nil {
		err = g.refused(who, who.RequireAdmin("copy another store"))
	}
	if err != nil {
		return 0, err
	}
	item, size := command.Copy{Actor: []byte(who.Name), Parts: make([]command.Part, len(parts))}, 0
	for i, p := range parts {
		part := command.Part{Stream: []byte(p.Stream), Revision: p.Revision, Record: p.Record}
		if !p.Time.IsZero() {
			part.Micros = max(record.Micros(p.Time), 1)
		}
		size += len(p.Record)
		for _, step := range p.Steps {
			metadata, _ := step.Life.(firn.Metadata)
			size += len(metadata.Data) + len(step.Metadata)
			part.Steps = append(part.Steps, command.Step(step))
		}
		if err := g.s.checkSteps(p.Stream, part.Steps); err != nil {
			return 0, err
		}
		item.Parts[i] = part
	}
	if size > g.s.options.AppendBytesMax {
		return 0, firn.Errorf(firn.ErrTooLarge, "the copy is %d bytes; the limit is %d", size, g.s.options.AppendBytesMax)
	}
	result, err := g.s.propose(ctx, command.AppendItem(nil, &item))
	return result.Appended.Position, err
}

// Origin is [engine.Engine.Origin]. It needs no caller.
func (g Guard) Origin(ctx context.Context) ([]byte, error) {
	r, err := g.s.current()
	if err != nil {
		return nil, err
	}
	return r.Engine.Origin(ctx)
}

// Fork is [engine.Fork].
type Fork = engine.Fork

// Forks is [engine.Engine.Forks]. It needs no caller.
func (g Guard) Forks() ([]Fork, error) {
	r, err := g.s.current()
	if err != nil {
		return nil, err
	}
	return r.Engine.Forks(), nil
}
