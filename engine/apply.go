package engine

import (
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/apply"
)

// Entry is one entry of the Raft log.
type Entry struct {
	Index, Term uint64
	Data        []byte // made by command.AppendEntry; not kept
}

// Apply applies entries in the order of the log and returns the results of each
// entry's items. It skips entries at or below the applied index; their results are nil.
//
// All entries of a call are written in one batch, except that an entry
// that scavenges or erases events gets a batch of its own.
// How entries are divided into calls does not change what is stored. Readers see
// the changes when Apply returns, at the latest; see [Engine] for when they are durable.
//
// An error is fatal: the store applies nothing more. It wraps
// command.ErrUnknownKind if a later release wrote the entry.
func (e *Engine) Apply(entries []Entry) ([][]command.Result, error) {
	batch := make([]apply.Entry, len(entries))
	for i := range entries {
		batch[i] = apply.Entry(entries[i])
	}
	e.applying.Store(true)
	defer e.applying.Store(false)
	return e.applier.Apply(batch)
}
