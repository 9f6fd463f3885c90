package deploy

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/deploy/dryrun"
	"github.com/firndb/firn/internal/protection"
	"github.com/firndb/firn/snapshot"
)

// Weakenings says which protections a fold loses by a new text, as in "it removes the constraint x".
// An empty text deletes the fold. A text that cannot be read has no protections.
func Weakenings(before, after []byte) (lost []string) {
	old, next := parseFold(before), parseFold(after)
	if old == nil {
		return nil
	}
	moves := next != nil && next.Category() != old.Category()
	if moves {
		next = nil
	}
	if old.Permanent() && (next == nil || !next.Permanent()) {
		lost = append(lost, fmt.Sprintf("it no longer makes the category %s permanent", old.Category()))
	}
	var kept []snapshot.Constraint
	if next != nil {
		kept = next.Constraints()
	}
	for _, c := range old.Constraints() {
		switch {
		case slices.Contains(kept, c):
		case slices.ContainsFunc(kept, func(k snapshot.Constraint) bool { return k.Name == c.Name }):
			lost = append(lost, "it changes the constraint "+c.Name)
		default:
			lost = append(lost, fmt.Sprintf("it removes the constraint %s from the category %s", c.Name, old.Category()))
		}
	}
	if old.Constrained() && len(kept) > 0 {
		lost = append(lost, changedRules(old, next)...)
	}
	return lost
}

// changedRules lists what gives the constraints other states to check: with Debited: ignore, no
// account is ever overdrawn.
func changedRules(old, next *snapshot.Declared) (changed []string) {
	var was, is struct {
		Initial json.RawMessage
		On      map[string]string
	}
	_, _ = json.Unmarshal(old.JSON(), &was), json.Unmarshal(next.JSON(), &is) // the canonical form is JSON
	if !bytes.Equal(was.Initial, is.Initial) {
		changed = append(changed, "it changes the initial state, on which the constraints depend")
	}
	for _, typ := range slices.Sorted(maps.Keys(was.On)) {
		if was.On[typ] != is.On[typ] {
			changed = append(changed, fmt.Sprintf("it changes the rule for %q, on which the constraints depend", typ))
		}
	}
	return changed
}

// parseFold returns nil for a text that is empty or faulty.
func parseFold(text []byte) *snapshot.Declared {
	fold, err := snapshot.ParseWith(text, firn.DecimalNumbers)
	if err != nil {
		return nil
	}
	return fold
}

func weakeningFindings(name string, before, after []byte) (all []dryrun.Finding) {
	for _, text := range Weakenings(before, after) {
		all = append(all, dryrun.Finding{Kind: dryrun.Protection, Subject: "fold " + name, Harmful: true, Text: text})
	}
	return all
}

// Weakens reports whether a change with these findings needs [firn.DefineOptions].Weaken.
func Weakens(findings []dryrun.Finding) bool {
	return slices.ContainsFunc(findings, func(f dryrun.Finding) bool { return f.Kind == dryrun.Protection })
}

// checkProtections refuses a limit for a category that a fold protects. The store would refuse it too,
// but only after the definitions have changed.
func checkProtections(items, stored, after []*Item) (faults []error) {
	for _, item := range after {
		if item.Kind != Fold {
			continue
		}
		fold := parseFold(item.source)
		if fold == nil || !fold.Permanent() && !fold.Constrained() {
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
	for _, d := range slices.Backward(folds) {
		fold := parseFold(d.Source)
		if fold == nil || fold.Category() != command.CategoryChanged(stream, life) {
			continue
		}
		if fold.Permanent() {
			protectors.Permanent = d.Name
		}
		if fold.Constrained() {
			protectors.Constrained = d.Name
		}
	}
	if err := protectors.CheckChange(stream, life); err != nil {
		return &Preview{Refusal: err, Protected: true}
	}
	return nil
}
