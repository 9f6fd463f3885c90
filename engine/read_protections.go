package engine

import (
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/pebbledb"
)

// CheckRetention returns the error with which apply would refuse a fold, because it protects a category
// that has retention.
func (e *Engine) CheckRetention(fold string, body []byte) error {
	p := lookup.ProtectionIn(body)
	if inForce, _ := e.Protections(); !lookup.AddsTo(inForce, p) {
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
