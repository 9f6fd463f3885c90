package rest

import (
	"context"

	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/server/wire"
)

// Find misspelt types among those that a condition names.
//
// A type gets a note only if it cannot occur, or if no event has it and a similar one exists.
func checkTypes(ctx context.Context, c *Call, r *jsonapi.TypesRequest) (*jsonapi.TypesCheck, error) {
	notes, err := c.Guard.CheckTypes(ctx, wire.CheckTypes(*r))
	return &jsonapi.TypesCheck{Notes: notes}, err
}
