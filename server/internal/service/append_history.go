package service

import (
	"context"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/record"
)

// AppendHistory is like AppendAt, with a time for each write; see [command.AppendHistory].
func (g Guard) AppendHistory(ctx context.Context, times []time.Time, writes []command.Write) (firn.Appended, error) {
	who, err := g.requireAppend(ctx, writes)
	if err != nil {
		return firn.Appended{}, err
	}
	start := g.s.machineNow()
	item, events, err := g.s.historyItem(ctx, who.Name, times, writes)
	if err != nil {
		return g.s.appended(start, events, writes, command.Result{}, err)
	}
	return g.s.proposeAppend(ctx, start, events, writes, item)
}

func (s *Service) historyItem(ctx context.Context, actor string, times []time.Time, writes []command.Write) (item command.Item, events int, err error) {
	if len(times) != len(writes) {
		return nil, 0, firn.Errorf(firn.ErrInvalid, "the append has %d timestamps for %d writes; one for each write is required", len(times), len(writes))
	}
	history := command.AppendHistory{Append: command.Append{Actor: []byte(actor), Writes: writes}}
	for _, at := range times {
		if err := firn.CheckAppendTime(at); err != nil {
			return nil, 0, err
		}
		history.Micros = append(history.Micros, record.Micros(at))
	}
	if events, err = s.checkWrites(writes); err != nil {
		return nil, events, err
	}
	if err := s.checkConditions(writes); err != nil {
		return nil, events, err
	}
	if err := s.checkSchemas(ctx, writes); err != nil {
		return nil, events, err
	}
	if err := s.checkTypes(ctx, writes); err != nil {
		return nil, events, err
	}
	history.Writes, err = s.withoutErased(ctx, writes)
	return &history, events, err
}
