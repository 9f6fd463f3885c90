package service

import (
	"cmp"
	"context"
	"encoding/base64"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
)

const (
	lastKeyPrefix      = "$last:"      // and an id from [engine.Engine.CheckLast]
	uncheckedKeyPrefix = "$unchecked:" // and a result's LastUnchecked, in base64 because not every name is a valid key
)

// admitLast checks a decision on the last event of a query. Its warning is stored, since the answer may be lost.
func (s *Service) admitLast(ctx context.Context, e *engine.Engine, who commandCaller, last *firn.Condition, writes []command.Write, first firstEvent) (a admission, _ error) {
	if err := s.checkTypes(ctx, append(slices.Clip(writes), command.Write{Condition: last})); err != nil {
		return a, err
	}
	check, err := e.CheckLast(ctx, last, writes, s.options.Now())
	if err != nil {
		return a, err
	}
	for _, id := range check.Receipts {
		a.receipts = append(a.receipts, receiptWrite(id, lastKeyPrefix+id.String()))
	}
	before, isStored, err := uncheckedBefore(e, who, first) // without a command id, a retry comes here too
	a.lastUnchecked = cmp.Or(before, check.Unchecked)
	if check.Unchecked != "" && !isStored && !first.id.IsZero() {
		key := uncheckedKeyPrefix + base64.StdEncoding.EncodeToString([]byte(check.Unchecked))
		a.receipts = append(a.receipts, receiptWrite(first.uncheckedID(), key))
	}
	return a, err
}

func (f firstEvent) uncheckedID() firn.ID { return firn.NameID(f.id, uncheckedKeyPrefix+f.stream) }

// uncheckedBefore returns the LastUnchecked of an earlier append, if the caller may read that stream.
func uncheckedBefore(e *engine.Engine, who commandCaller, first firstEvent) (stream string, isStored bool, _ error) {
	made, isStored, err := e.ScheduleReceipt(first.uncheckedID())
	if !isStored || err != nil {
		return "", false, err
	}
	name, err := base64.StdEncoding.DecodeString(strings.TrimPrefix(made.Key, uncheckedKeyPrefix))
	if err == nil && who.reads(string(name)) {
		stream = string(name)
	}
	return stream, true, nil
}
