package service

import (
	"context"
	"errors"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/task"
)

// withoutErased keeps the erased values of a retry out of the log.
func (s *Service) withoutErased(ctx context.Context, writes []command.Write) ([]command.Write, error) {
	b := s.background.Load()
	if b == nil {
		return writes, nil
	}
	term, _ := b.groups.currentTerm()
	if term == 0 { // it may have just been elected
		term, _, _ = b.replica.Log.Leadership()
	}
	if term == 0 {
		return writes, nil // the log refuses them
	}
	return b.eraser.Screen(ctx, term, writes)
}

// mayHaveResent reports whether a proposal may have left erased values in the log only. It does not block.
func (s *Service) mayHaveResent(result *command.Result, err error) bool {
	mayBeUnstored := result.Err != nil || result.Appended.Repeated || errors.Is(err, firn.ErrUnknown)
	b := s.background.Load()
	return mayBeUnstored && b != nil && b.eraser.HasFinished()
}

// resentWait is how long an answer waits for the record that an erasure needs another purge.
const resentWait = 2 * time.Second

// recordResent takes back "purged" from the erasures whose values an item has put into the log.
func (s *Service) recordResent(ctx context.Context, item command.Item) {
	b := s.background.Load()
	if b == nil || !b.eraser.NoteResent(item) {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, resentWait)
	defer cancel()
	_ = b.eraser.RecordResent(ctx) // the task for erasures tries again, and reports a failure
}

// resentTask is the new leader's task that does the same for what is already in its log.
func (b *background) resentTask() task.Task {
	step := func(ctx context.Context) (task.Next, error) {
		return task.Done(), b.eraser.CheckLog(ctx, b.replica.Entries)
	}
	// Term task: Checks the Raft log once for [erased values that were sent again](../reference/erasure.md#values-that-are-sent-again).
	// If it fails: An erasure may wrongly show `purged`.
	return task.Task{Name: "erasures-log", Step: step, Warning: "the log cannot be checked for erased values that were sent again"}
}
