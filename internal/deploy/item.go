package deploy

import (
	"bytes"
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/snapshot"
	"github.com/firndb/firn/upcaster"
)

// Kind is what an item defines. It is also the key under which a file names the item.
type Kind string

// The kinds.
const (
	Upcaster Kind = "upcaster"
	Schema   Kind = "schema"
	Fold     Kind = "fold"
	View     Kind = "view"
	Group    Kind = "group"
	Role     Kind = "role"
	Limit    Kind = "limit"
)

// kinds has the order of a plan.
var kinds = []Kind{Upcaster, Schema, Fold, View, Group, Role, Limit}

var classes = map[Kind]firn.DefinitionClass{
	Upcaster: firn.UpcasterDefinition, Schema: firn.SchemaDefinition, Fold: firn.FoldDefinition, View: firn.ViewDefinition,
	Group: firn.GroupDefinition, Role: firn.RoleDefinition,
}

// isDefinition reports whether the kind is one of those that depend on each other.
func (k Kind) isDefinition() bool { return k == Upcaster || k == Schema || k == Fold || k == View }

// isDeployed reports whether the kind is part of a [firn.Deployment]. Programs can declare these too.
func (k Kind) isDeployed() bool { return k.isDefinition() || k == Group }

// Item is one definition, group, role or limit, of a file or of a store.
type Item struct {
	Kind Kind
	Name string
	Text []byte // as users write it; nil: it is absent

	source []byte // of a definition or a role, as the store takes it
	group  firn.Group
	limits firn.Limits
	rules  firn.Rules // of a role
	force  bool       // of a file's role; see access.CheckPrefixes
	target schemaTarget

	fold     *snapshot.Declared   // of a file's fold
	upcaster *upcaster.Definition // of a file's upcaster

	document *Document        // nil: it is a store's
	stored   *firn.Definition // nil: it is a file's, a group or a limit
}

func (i *Item) String() string { return fmt.Sprintf("%s %s", i.Kind, i.Name) }

// Place returns the file and the line at which the item begins.
func (i *Item) Place() string { return i.document.Place(i.document.Root) }

func (i *Item) absent() bool { return i.Text == nil }

func (i *Item) isLenient() bool { return i.stored != nil && i.stored.Lenient }

func (i *Item) definition() firn.Definition {
	if i.stored != nil {
		return *i.stored
	}
	return firn.Definition{Class: classes[i.Kind], Name: i.Name, Source: i.source}
}

// fault returns an error at the item's beginning.
func (i *Item) fault(format string, args ...any) error {
	return firn.Errorf(firn.ErrInvalid, "%s: %s", i.Place(), fmt.Sprintf(format, args...))
}

func compareItems(a, b *Item) int {
	return cmp.Or(slices.Index(kinds, a.Kind)-slices.Index(kinds, b.Kind), strings.Compare(a.Name, b.Name))
}

// find returns the item that has the kind and name of another, or nil. all is sorted.
func find(all []*Item, like *Item) *Item {
	if i, found := slices.BinarySearchFunc(all, like, compareItems); found {
		return all[i]
	}
	return nil
}

var lineEndings = strings.NewReplacer("\r\n", "\n", "\r", "\n")

// PlainText removes what differs between checkouts of one file.
func PlainText(text []byte) []byte {
	return []byte(lineEndings.Replace(strings.TrimPrefix(string(text), "\uFEFF")))
}

// yamlWriter writes a flat mapping.
type yamlWriter struct{ bytes.Buffer }

var (
	plainScalar = regexp.MustCompile(`^[A-Za-z][A-Za-z0-9_.-]*$`)
	keyword     = regexp.MustCompile(`(?i)^(null|true|false)$`)
)

func scalar(text string) string {
	if plainScalar.MatchString(text) && !keyword.MatchString(text) {
		return text
	}
	return strconv.Quote(text)
}

func (w *yamlWriter) value(key string, value any) { fmt.Fprintf(w, "%s: %v\n", key, value) }

func (w *yamlWriter) text(key, text string) {
	if text != "" {
		w.value(key, scalar(text))
	}
}

func (w *yamlWriter) list(key string, texts []string) {
	quoted := make([]string, len(texts))
	for i, text := range texts {
		quoted[i] = scalar(text)
	}
	if len(texts) > 0 {
		w.value(key, "["+strings.Join(quoted, ", ")+"]")
	}
}
