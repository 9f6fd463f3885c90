package deploy

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/deploy/dryrun"
	"github.com/firndb/firn/internal/encoding/strictyaml"
	"github.com/firndb/firn/snapshot"
	"github.com/firndb/firn/upcaster"
)

// Parsers check what only the server's code can.
type Parsers struct {
	View dryrun.ViewParser

	// Group returns a group with the defaults of its settings, or what is wrong with it.
	Group func(firn.Group) (firn.Group, error)

	Schemas *Bundler // nil: a schema can refer to no file
}

// Set is what some files define.
type Set struct {
	Items []*Item     // sorted
	Tests []*Document // which are not read further here

	parsers Parsers
}

const (
	absentKey = "absent"
	stateKey  = "state"

	// TestKey marks a document as a test.
	TestKey = "test"
)

// Load reads files. The error is an ErrInvalid that names each fault with its file and line.
func Load(files []File, parsers Parsers) (*Set, error) {
	return LoadContext(context.Background(), files, parsers)
}

// LoadContext is like [Load], but ends with a context.
func LoadContext(ctx context.Context, files []File, parsers Parsers) (*Set, error) {
	s := &Set{parsers: parsers}
	var faults []error
	for i := range files {
		documents, err := files[i].documents()
		faults = append(faults, err)
		for _, d := range documents {
			if err := ctx.Err(); err != nil {
				return nil, err
			}
			faults = append(faults, s.add(d))
		}
	}
	slices.SortStableFunc(s.Items, compareItems)
	for i := 1; i < len(s.Items); i++ {
		if first, again := s.Items[i-1], s.Items[i]; compareItems(first, again) == 0 {
			faults = append(faults, again.fault("the %s is also defined at %s; keep only one", again, first.Place()))
		}
	}
	if err := refused(faults); err != nil {
		return nil, err
	}
	return s, nil
}

// refused joins faults, of which some may be nil, into one ErrInvalid.
func refused(faults []error) error {
	err := errors.Join(faults...)
	if err == nil {
		return nil
	}
	lines := strings.Split(err.Error(), "\n")
	shown := min(len(lines), strictyaml.FaultsMax)
	return strictyaml.Refused(lines[:shown], len(lines)-shown)
}

func (s *Set) add(d *Document) error {
	if err := d.parse(); err != nil {
		return err
	}
	if d.Get(TestKey) != nil {
		d.Allow("a test", TestKey, "given", "expect")
		s.Tests = append(s.Tests, d)
		return d.Faults()
	}
	kind := d.kind()
	if kind == "" {
		return d.Faults()
	}
	item, absent := &Item{Kind: kind, document: d}, d.isTrue(absentKey)
	if n := d.Get(absentKey); n != nil && !absent && d.Count() == 0 {
		d.Fault(n, "absent is false; remove the line to keep the %s", kind)
	}
	if kind == Schema {
		item.parseSchemaName(d)
	} else {
		item.parseName(d)
	}
	if absent && kind != Schema && len(d.entries) > 2 { // a forgotten --- would delete the document above
		d.Fault(d.Get(absentKey), "absent would delete the %s, but the document has other keys; to delete it, keep only %s: %s and absent: true, otherwise put --- between the documents", item, kind, item.Name)
	}
	if d.Count() > 0 {
		return d.Faults()
	}
	if !absent {
		if err := s.parse(item, d); err != nil {
			return err
		}
	}
	s.Items = append(s.Items, item)
	return nil
}

// kind returns "" after a fault. A view may name a fold, so that comes first.
func (d *Document) kind() Kind {
	for _, kind := range []Kind{View, Fold, Upcaster, Schema, Group, Role, Limit} {
		if d.Get(string(kind)) != nil {
			return kind
		}
	}
	if d.Get("type") != nil && d.Get(absentKey) != nil {
		return Schema
	}
	if d.Get("$schema") != nil || d.Get("properties") != nil {
		d.Fault(d.Root, "this is a bare JSON Schema; put it under the key schema, beside the type of its events, or save it as strict JSON, without comments or trailing commas, and name it: {type: OrderPlaced, schema: {$ref: placed.json}}")
	} else {
		d.Fault(d.Root, "this defines nothing; it needs one of the keys view, fold, upcaster, schema, group, role, limit and test. Keep other files outside the directory")
	}
	return ""
}

func (i *Item) parseName(d *Document) {
	n := d.Get(string(i.Kind))
	name, ok := d.Text(n, "the name")
	if i.Name = name; ok && i.Kind == Limit {
		checkLimitName(d, n)
	} else if ok {
		checkName(d, n)
	}
}

var validName = regexp.MustCompile(`^[A-Za-z0-9._-]{1,128}$`)

func checkName(d *Document, n *strictyaml.Node) {
	if !validName.MatchString(n.Value) {
		d.Fault(n, "%q is not a valid name; use 1 to 128 letters, digits, '.', '_' or '-'", strictyaml.Clip(n.Value))
	}
}

func (s *Set) parse(item *Item, d *Document) error {
	switch item.Kind {
	case Schema:
		item.parseSchema(d, s.parsers.Schemas)
	case Group:
		item.parseGroup(d, s.parsers.Group)
	case Role:
		item.parseRole(d)
	case Limit:
		item.parseLimit(d)
	default:
		item.Text, item.source = d.text, d.text
		if err := s.checkText(item); err != nil {
			return d.located(err)
		}
	}
	return d.Faults()
}

// checkText checks a fold, an upcaster or a view by itself. The item keeps the first two as they are parsed.
func (s *Set) checkText(item *Item) (err error) {
	if err := CheckCost(item.source); err != nil {
		return err
	}
	switch item.Kind {
	case Fold:
		if item.fold, item.source, err = s.parsers.Schemas.BundleFold(File{item.document.path, item.source}); err != nil {
			return err
		}
		item.Text = item.source
		if err := CheckStateSchema(item.fold); err != nil {
			return fmt.Errorf("line %d: %w", item.document.Get(stateKey).Line, err)
		}
	case Upcaster:
		item.upcaster, err = upcaster.Parse(item.source, firn.DecimalNumbers)
	default: // whether the fold that it names exists depends on the store
		_, err = s.parsers.View(new(item.definition()), map[string]*snapshot.Declared{foldOf(item.source): snapshot.Merge})
	}
	return err
}

// foldOf returns the declared fold that a view names, or "".
func foldOf(view []byte) string {
	d := &Document{text: view}
	if d.parse() != nil || d.textOf(string(Fold)) == firn.MergeFold {
		return ""
	}
	return d.textOf(string(Fold))
}
