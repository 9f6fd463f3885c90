package deploy

import (
	"context"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/protection"
	"github.com/firndb/firn/snapshot"
)

// ProtectingFold returns nil unless a definition is a valid fold that is permanent or has constraints.
func ProtectingFold(d firn.Definition) *snapshot.Declared {
	if d.Class != firn.FoldDefinition {
		return nil
	}
	fold, err := snapshot.Parse(d.Source, firn.DecimalNumbers)
	if err != nil || !fold.Permanent() && !fold.Constrained() {
		return nil
	}
	return fold
}

// ProtectingFolds returns each [ProtectingFold] among some definitions.
func ProtectingFolds(all []firn.Definition) (folds []*snapshot.Declared) {
	for _, d := range all {
		if fold := ProtectingFold(d); fold != nil {
			folds = append(folds, fold)
		}
	}
	return folds
}

// protectorsOf returns the first fold that makes a category permanent, and the one with its constraints.
// Either may be nil.
func protectorsOf(category string, folds []*snapshot.Declared) (permanent, constrained *snapshot.Declared) {
	for _, fold := range slices.Backward(folds) {
		if fold.Category() == category && fold.Permanent() {
			permanent = fold
		}
		if fold.Category() == category && fold.Constrained() {
			constrained = fold
		}
	}
	return permanent, constrained
}

// checkProtections refuses a limit for a category that a fold protects. The store would refuse it too,
// but only after the definitions have changed.
func checkProtections(items, stored, after []*Item) (faults []error) {
	for _, item := range after {
		if item.Kind != Fold {
			continue
		}
		fold := ProtectingFold(firn.Definition{Class: firn.FoldDefinition, Source: item.source})
		if fold == nil {
			continue
		}
		like := &Item{Kind: Limit, Name: fold.Category()}
		switch limit := find(items, like); {
		case limit != nil && !limit.absent():
			faults = append(faults, limit.fault("the category %s cannot have a limit, because the %s %s; keep only one of the two", like.Name, item, describeProtection(fold)))
		case item.document != nil && find(stored, like) != nil: // limits change after definitions
			p := command.Protection{Category: fold.Category(), Permanent: fold.Permanent()}
			faults = append(faults, item.fault("%v", protection.RetentionError(item.Name, p)))
		}
	}
	return faults
}

func describeProtection(fold *snapshot.Declared) string {
	if fold.Permanent() {
		return "makes it permanent"
	}
	return "has constraints for it"
}

// refuseProtected returns the preview of a change that a fold does not allow, or nil. In doubt the
// store decides.
func (v *Previewer) refuseProtected(ctx context.Context, stream string, life firn.Life) *Preview {
	ctx, cancel := context.WithTimeout(ctx, v.Timeout)
	defer cancel()
	folds, err := v.Store.Definitions(ctx, firn.FoldDefinition, firn.Point{})
	if err != nil {
		return nil
	}
	var protectors command.Protectors
	permanent, constrained := protectorsOf(command.CategoryChanged(stream, life), ProtectingFolds(folds))
	if permanent != nil {
		protectors.Permanent = permanent.Name()
	}
	if constrained != nil {
		protectors.Constrained = constrained.Name()
	}
	if err := protectors.CheckChange(stream, life); err != nil {
		return &Preview{Refusal: err, Protected: true}
	}
	return nil
}
