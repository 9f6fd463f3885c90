package verify

import (
	"context"

	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/groups"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/lookup"
)

// groups checks the groups (15).
func (v *verifier) groups(ctx context.Context) error {
	it, err := v.db.NewIter(nil)
	if err != nil {
		return err
	}
	defer it.Close()
	var defined []keys.Definition
	err = lookup.EachDefinition(it, command.ClassGroup, keys.MaxPosition, func(d keys.Definition) {
		if len(d.Body) > 0 {
			defined = append(defined, d)
		}
	})
	if err != nil {
		return nil // a fault of 13, which is already reported
	}
	return groups.Verify(pass{v, ctx, 15}, v.db, v.state.Progress.Head, defined)
}
