package deploy

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/strictyaml"
)

// Exported is what a store has, as files that [Load] reads.
type Exported struct {
	Files []File // their paths are relative, with '/'
	Notes []string
}

// Export returns a file for each item of a store.
func Export(ctx context.Context, store Store) (*Exported, error) {
	s, err := readState(ctx, store, func(Kind) bool { return true })
	if err != nil {
		return nil, err
	}
	if err := s.requireWhole(); err != nil {
		return nil, err
	}
	x := &Exported{}
	if !s.caller.Admin {
		x.Notes = append(x.Notes, "roles are left out, because only an admin sees them")
	}
	taken := map[string]bool{}
	for _, item := range s.items {
		text, err := x.textOf(ctx, store, item)
		if err != nil {
			return nil, err
		}
		if text != nil {
			x.Files = append(x.Files, File{freePath(item, taken), text})
		}
	}
	return x, nil
}

// textOf returns nil for an item that no file can define.
func (x *Exported) textOf(ctx context.Context, store Store, item *Item) ([]byte, error) {
	switch item.Kind {
	case Schema:
		return item.withSchemaName(), nil
	case Group:
		return x.groupText(ctx, store, item)
	case Fold, Upcaster:
		if item.stored.Numbers != firn.DecimalNumbers && strictyaml.Numbers(item.Text) == "" {
			x.Notes = append(x.Notes, fmt.Sprintf(`the %s has binary numbers; a new store and firn test give it decimal ones, unless you add "numbers: binary"`, item))
		}
	}
	return item.Text, nil
}

func (x *Exported) groupText(ctx context.Context, store Store, item *Item) ([]byte, error) {
	versions, err := store.DefinitionVersions(ctx, firn.GroupDefinition, item.Name)
	if err != nil {
		return nil, err
	}
	if n := len(versions); n > 0 && storedSettings(versions[n-1].Source)["extra"] != nil {
		x.Notes = append(x.Notes, fmt.Sprintf("the %s is left out: it is a persistent subscription, which a KurrentDB client creates", item))
		return nil, nil
	}
	if item.group.From.Position() > 1 { // that position means nothing in another store
		return slices.Concat(item.Text, []byte("from: end\n")), nil
	}
	return item.Text, nil
}

// unsafeInFileName captures the names that Windows keeps for devices, even with an extension.
var unsafeInFileName = regexp.MustCompile(`^\.|[^A-Za-z0-9._-]|(?i:^(con|prn|aux|nul|com\d|lpt\d)(?:\.|$))`)

// freePath returns a path that differs from the taken ones, also where case does not matter.
func freePath(item *Item, taken map[string]bool) string {
	const nameBytesMax = 128
	name, extension := unsafeInFileName.ReplaceAllString(item.Name, "${1}_"), ".yaml"
	if item.Kind == Schema {
		extension = ".json"
	}
	stem := fmt.Sprintf("%ss/%s", item.Kind, name[:min(len(name), nameBytesMax)])
	path := stem + extension
	for n := 2; taken[strings.ToLower(path)]; n++ {
		path = fmt.Sprintf("%s-%d%s", stem, n, extension)
	}
	taken[strings.ToLower(path)] = true
	return path
}
