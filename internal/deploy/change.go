package deploy

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"time"

	"github.com/rogpeppe/go-internal/diff"

	"github.com/firndb/firn"
)

// Action is what a plan does to an item. Programs read these words.
type Action string

// The actions.
const (
	Create Action = "create"
	Update Action = "update"
	Delete Action = "delete"

	// Adopt writes the text that is in force once more, so that clients' declare leaves it alone.
	Adopt Action = "adopt"

	// Move writes it once more, so that the definition is no longer lenient.
	Move Action = "move"
)

// Change is a file's item that differs from the store's.
type Change struct {
	*Item
	Action Action
	Drift  string // who has changed it since it was last applied; "": nobody

	before *Item // nil: the store has none
}

// Diff returns the difference of the texts in the unified format, without a header.
func (c *Change) Diff() string {
	var before []byte
	if c.before != nil {
		before = c.before.Text
	}
	return Diff(before, c.Text)
}

// Diff returns the hunks in which two texts differ.
func Diff(before, after []byte) string {
	const headerLines = 3
	lines := bytes.SplitAfterN(diff.Diff("a", before, "b", after), []byte("\n"), headerLines+1)
	return string(lines[len(lines)-1])
}

// changeFor returns nil if the store has an item as it is in its file.
func changeFor(ctx context.Context, store Store, item, before *Item, movesLenient bool) (*Change, error) {
	if item.absent() && before == nil {
		return nil, nil
	}
	c := &Change{Item: item, before: before}
	managed, err := c.readHistory(ctx, store)
	switch {
	case err != nil:
		return nil, err
	case item.absent():
		c.Action = Delete
	case before == nil:
		c.Action = Create
	case !bytes.Equal(item.Text, before.Text):
		c.Action = Update
	case movesLenient && before.isLenient():
		c.Action = Move
	case !managed || c.Drift != "":
		c.Action = Adopt
	default:
		return nil, nil
	}
	return c, nil
}

// readHistory sets Drift, and reports whether clients' declare leaves the item alone.
func (c *Change) readHistory(ctx context.Context, store Store) (managed bool, _ error) {
	if !c.Kind.isDeployed() || c.before != nil && c.before.stored != nil && c.before.stored.Applied {
		return true, nil
	}
	versions, err := store.DefinitionVersions(ctx, classes[c.Kind], c.Name)
	if errors.Is(err, firn.ErrNotFound) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	latest := versions[len(versions)-1]
	applied, managed := firn.LastApplied(versions)
	if len(latest.Source) == 0 && !latest.Applied {
		applied, managed = firn.LastApplied(versions[:len(versions)-1])
	}
	if managed && !sameSource(c.Kind, applied.Source, latest.Source) {
		c.Drift = drift(&applied, &latest)
	}
	return managed, nil
}

func sameSource(kind Kind, a, b []byte) bool {
	if kind == Group {
		return reflect.DeepEqual(storedSettings(a), storedSettings(b))
	}
	return bytes.Equal(a, b)
}

func drift(applied, latest *firn.Definition) string {
	did, by := "changed", ""
	if len(latest.Source) == 0 {
		did = "deleted"
	} else if len(applied.Source) == 0 {
		did = "created again"
	}
	if latest.Actor != "" {
		by = " by " + latest.Actor
	}
	return fmt.Sprintf("since firn apply created version %d, it was %s%s at %s (version %d)", applied.Version, did, by, latest.Time.UTC().Format(time.RFC3339), latest.Version)
}

// withStoredNames returns the items of some files, sorted. A schema without a name gets that of the
// store's schema for the same events.
func withStoredNames(items, stored []*Item) []*Item {
	items = slices.Clone(items)
	for i, item := range items {
		if item.Kind != Schema || item.document.Get("name") != nil {
			continue
		}
		if j := slices.IndexFunc(stored, func(s *Item) bool { return s.Kind == Schema && s.target == item.target }); j >= 0 {
			named := *item
			named.Name, items[i] = stored[j].Name, &named
		}
	}
	slices.SortFunc(items, compareItems)
	return items
}
