package dryrun

import (
	"context"

	"github.com/firndb/firn"
)

// ErasedSchema tries a schema on the events as the rules in force would erase them.
func ErasedSchema(ctx context.Context, store Store, s Schema, o Options) (ErasureReport, error) {
	r, err := runInForce(store, o)
	if r == nil || err != nil {
		return ErasureReport{}, err
	}
	err = r.eachStored(ctx, s.Category, func(_ context.Context, stored *firn.Event, c *change) error {
		if c.rules == "" {
			return nil
		}
		if why := s.newFault(stored, &c.Event); why != nil {
			r.fail(stored, c.rules, why.Error())
		}
		return nil
	})
	return r.finish(), err
}

// newFault returns why an erased event does not fit, if it did before.
func (s *Schema) newFault(before, after *firn.Event) error {
	if !s.IsFor(after.Stream, after.Type, after.Schema) {
		return nil
	}
	why := s.Validate(after.ContentType, after.Data)
	if why == nil || s.Validate(before.ContentType, before.Data) != nil {
		return nil
	}
	return why
}
