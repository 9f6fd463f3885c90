package command

import (
	"fmt"

	"github.com/firndb/firn"
)

// Protectors names the folds that protect a category, or "" where none does. Its methods return why
// these refuse a change, or nil. Apply decides by them, and previews predict by them.
type Protectors struct {
	Permanent   string // the first by name that makes it permanent
	Constrained string // the one that has constraints
	Unique      bool   // that one has unique values
}

// CategoryChanged returns the category that a change of a stream's life concerns.
func CategoryChanged(stream string, life firn.Life) string {
	if limits, ok := life.(firn.Limits); ok && limits.Category != "" {
		return limits.Category
	}
	return firn.Category(stream)
}

// CheckChange accepts metadata, and the removal of a retention policy.
func (p Protectors) CheckChange(stream string, life firn.Life) error {
	switch life := life.(type) {
	case firn.Delete:
		return p.checkPermanent("delete", stream)
	case firn.Tombstone:
		return p.checkPermanent("tombstone", stream)
	case firn.Truncate:
		if life.Before > 0 {
			return p.checkPermanent("truncate", stream)
		}
	case firn.Limits:
		if life.MaxAge > 0 || life.MaxCount > 0 {
			return p.checkRetention(stream, life)
		}
	}
	return nil
}

func (p Protectors) checkPermanent(verb, stream string) error {
	if p.Permanent == "" {
		return nil
	}
	return p.permanentError(fmt.Sprintf("%s the stream %q", verb, stream), firn.Category(stream), "append a correcting event instead, or "+removePermanent)
}

const removePermanent = "remove permanent from the fold first"

func (p Protectors) permanentError(action, category, advice string) error {
	return firn.Errorf(firn.ErrInvalid, "cannot %s: the fold %s makes the category %q permanent; %s", action, p.Permanent, category, advice)
}

func (p Protectors) checkRetention(stream string, limits firn.Limits) error {
	action, category := fmt.Sprintf("set a retention policy on the stream %q", stream), CategoryChanged(stream, limits)
	if limits.Category != "" {
		action = "set a retention policy"
	}
	switch {
	case p.Permanent != "":
		return p.permanentError(action, category, removePermanent)
	case p.Constrained != "":
		return firn.Errorf(firn.ErrInvalid, "cannot %s: the fold %s has constraints for the category %q, and events that expire would change its states unchecked; remove the constraints first",
			action, p.Constrained, category)
	}
	return nil
}

// CheckErasure is for the erasure of whole streams of a category. target says which, as in `stream "a-1"`.
func (p Protectors) CheckErasure(target, category string) error {
	if p.Permanent == "" {
		return nil
	}
	return p.permanentError("erase the "+target, category, "erase a subject's fields instead, or "+removePermanent)
}

// CheckPart is for a part of a [Copy] without steps. next is the stream's next revision.
func (p Protectors) CheckPart(part *Part, next firn.Revision) error {
	stream := string(part.Stream)
	switch {
	case p.Constrained != "":
		return firn.Errorf(firn.ErrInvalid, "cannot copy events into the stream %q: the fold %s has constraints for the category %q, and a copy is not checked; import first, then add the constraints",
			stream, p.Constrained, firn.Category(stream))
	case p.Permanent != "" && part.Revision > next:
		action := fmt.Sprintf("continue the stream %q at revision %d, which truncates it", stream, part.Revision)
		return p.permanentError(action, firn.Category(stream), "import first, then add permanent")
	}
	return nil
}

// Describe completes "the fold cannot".
func (p Protection) Describe() string {
	if p.Permanent {
		return fmt.Sprintf("make the category %q permanent", p.Category)
	}
	return fmt.Sprintf("have constraints for the category %q", p.Category)
}
