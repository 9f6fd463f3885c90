package engine

import (
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/pebbledb"
)

// Protectors returns the folds that protect each category. The caller must not change the map.
func (e *Engine) Protectors() map[string]command.Protectors {
	return e.store.State().Definitions.Protections()
}

// CheckRetention returns the error with which apply would refuse a fold, because it protects a category
// that has retention.
func (e *Engine) CheckRetention(fold string, body []byte) error {
	p := lookup.ProtectionIn(body)
	if !lookup.AddsTo(e.Protectors(), p) {
		return nil
	}
	next := func(stream string) (uint64, error) {
		head, _ := e.Head()
		revision, err := e.NextRevisionAt(stream, head)
		return uint64(revision), err
	}
	return e.withIterator(keys.PrefixLife, func(it pebbledb.Iterator) error {
		search := lookup.RetentionSearch{Lives: it, Next: next}
		return search.Check(fold, p)
	})
}
