package verify

import (
	"context"
	"errors"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/engine/internal/tagindex"
)

// beginTags prepares the check of the index of types and tags (18).
func (v *verifier) beginTags(context.Context) error {
	v.tagIndex = new(tagindex.Checker)
	definitions, err := lookup.ReadDefinitions(v.db)
	if errors.Is(pebbledb.WrapDamage(err), firn.ErrDamaged) {
		return nil // the check of the definitions reports it
	}
	if err == nil {
		v.tagIndex, err = tagindex.NewChecker(v.db, definitions.Rules())
	}
	if errors.Is(err, firn.ErrDamaged) {
		return v.fault(18, []byte{keys.PrefixIndexed}, "", 0, "%v", err)
	}
	return v.unreadable([]byte{keys.PrefixIndexed}, err)
}

// tags compares the index with what the layers had.
func (v *verifier) tags(ctx context.Context) error {
	err := v.each(ctx, []byte{keys.PrefixTerm}, []byte{keys.PrefixTerm + 1}, func(key, value []byte) error {
		if err := v.tagIndex.Block(key, value); err != nil {
			return v.fault(18, key, "", 0, "%v", err)
		}
		return nil
	})
	compared := len(v.report.Faults) == 0 && !v.skippedSome // with every layer
	if wrong := v.tagIndex.Result(); err == nil && wrong != nil && compared {
		return v.fault(18, []byte{keys.PrefixTerm}, "", 0, "%v", wrong)
	}
	return err
}
