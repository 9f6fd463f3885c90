//go:build integration

package kurrent

import (
	"testing"

	"github.com/firndb/firn"
)

func TestConstraintsAreAddedAfterTheImport(t *testing.T) {
	t.Parallel()
	ctx, db, old := t.Context(), startNode(t), startOldServer(t, "0@card-1 T")
	const fold = `{fold: card, category: card, on: {"*": merge}, constraints: {any: "true"}}`
	must(db.Define(ctx, firn.FoldDefinition, "card", []byte(fold), firn.Any))
	db.importFrom(ctx, old.host, nil).has("import first, then add the constraints")

	must(db.DefineWithOptions(ctx, firn.NewID(), firn.FoldDefinition, "card", nil, firn.Any, firn.DefineOptions{Weaken: true}))
	db.importFrom(ctx, old.host, nil).has(same)
}
