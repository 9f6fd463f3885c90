package engine

import (
	"context"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/firing"
	"github.com/firndb/firn/engine/internal/schedules"
)

// DueSchedule is a pending schedule whose time has come.
type DueSchedule = schedules.Due

type (
	// FiringOrder says which due schedules may pass others.
	FiringOrder = firing.Order

	// FiringPace says how soon a schedule's writes can be stored.
	FiringPace = firing.Pace

	// FiringBatch is the schedules of one Fire.
	FiringBatch = firing.Batch

	// PickedFirings is the result of [FiringPicker.Pick].
	PickedFirings = firing.Picked
)

// The orders and the paces.
const (
	FireFairly       = firing.Fair   // several batches are under way, so that no user delays another
	FireSingly       = firing.Single // one is, which passes only stalled schedules
	FireInTotalOrder = firing.Total  // one is, which passes none

	FiringQuick   = firing.Quick
	FiringSlow    = firing.Slow    // it would delay the others of its batch
	FiringStalled = firing.Stalled // it is not proposed for now
)

// FiringPicker chooses the due schedules that fire next. It is for one goroutine.
type FiringPicker struct {
	engine *Engine
	picker *firing.Picker
}

// NewFiringPicker returns a picker. One for [FireFairly] must be cleared after its use.
func (e *Engine) NewFiringPicker(order FiringOrder) FiringPicker {
	return FiringPicker{e, firing.NewPicker(e.applier.Schedules(), order)}
}

// Pick returns the batches that may be proposed beside those that have not ended.
func (p FiringPicker) Pick(now time.Time, pace func([]command.Write) FiringPace) (PickedFirings, error) {
	e := p.engine
	if err := e.store.Enter(); err != nil {
		return PickedFirings{}, err
	}
	defer e.store.Leave()
	definitions := e.store.State().Definitions
	cannotDecide := func(c *firn.Condition) bool {
		_, err := definitions.Rules().Compile(c.FailIfEventsMatch)
		return err != nil || e.unsearched.has(c, now)
	}
	return p.picker.Pick(firing.Terms{
		Now: now, Definitions: definitions,
		Pace: func(writes []command.Write) FiringPace {
			if slices.ContainsFunc(command.Conditions(writes), cannotDecide) {
				return FiringStalled
			}
			return pace(writes)
		},
	})
}

// End must be called for each batch, whatever has become of it.
func (p FiringPicker) End(b *FiringBatch) { p.picker.End(b) }

// Clear frees the memory of the schedules that were read. The picker can be used again.
func (p FiringPicker) Clear() { p.picker.Clear() }

// OverdueStreams knows which streams have a schedule that is due.
type OverdueStreams struct {
	*schedules.Overdue
	engine *Engine
}

// NewOverdueStreams returns one that must be cleared after its use.
func (e *Engine) NewOverdueStreams() OverdueStreams {
	return OverdueStreams{e.applier.Schedules().NewOverdue(), e}
}

// Update is [schedules.Overdue.Update].
func (o OverdueStreams) Update(ctx context.Context, now time.Time, counts func(stream string) bool) error {
	if err := o.engine.store.Enter(); err != nil {
		return err
	}
	defer o.engine.store.Leave()
	return o.Overdue.Update(ctx, now, counts)
}
