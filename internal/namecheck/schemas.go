package namecheck

import (
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/jq"
	"github.com/firndb/firn/internal/schematype"
	"github.com/firndb/firn/upcaster"
)

// typeVersion is a type and a schema version. Version 0 means all.
type typeVersion struct {
	Type    string
	Version uint32
}

func (t typeVersion) String() string {
	if t.Version > 1 {
		return fmt.Sprintf("%s version %d", t.Type, t.Version)
	}
	return t.Type
}

// Schemas indexes the schemas of events, and knows what the upcasters make of each version. Only one
// goroutine may use it at a time.
type Schemas struct {
	upcasters *upcaster.Registry

	// By category, type and version. The category "" has the schemas for all categories.
	data map[string]map[string]map[uint32]func() *schematype.Type

	// Caches.
	stepVersions map[*upcaster.Rules]map[string][]uint32
	upcasts      map[categoryType][]upcast
}

type categoryType struct{ category, typ string }

// upcast is what becomes of the events that are stored with one type and version.
type upcast struct {
	from, to typeVersion
	steps    []upcaster.Step
	event    firn.Event // only its types, as readers get them
}

// NewSchemas returns an empty index.
func NewSchemas(upcasters *upcaster.Registry) *Schemas {
	return &Schemas{
		upcasters: upcasters, data: map[string]map[string]map[uint32]func() *schematype.Type{},
		stepVersions: map[*upcaster.Rules]map[string][]uint32{}, upcasts: map[categoryType][]upcast{},
	}
}

// Add takes a JSON Schema that is known to be valid. All must be added before the index is used.
func (s *Schemas) Add(category, typ string, version uint32, text []byte) {
	if s.data[category] == nil {
		s.data[category] = map[string]map[uint32]func() *schematype.Type{}
	}
	if s.data[category][typ] == nil {
		s.data[category][typ] = map[uint32]func() *schematype.Type{}
	}
	s.data[category][typ][version] = sync.OnceValue(func() *schematype.Type {
		t, err := schematype.Parse(text)
		if err != nil || t.Kind == schematype.Never { // false retires a type, and says nothing of its stored events
			return schematype.Of(schematype.Unknown)
		}
		return t
	})
}

func (s *Schemas) isEmpty() bool { return s == nil || len(s.data) == 0 }

// expand replaces "" by all categories that have a schema, and by "" itself if a schema is for all.
func (s *Schemas) expand(categories []string) []string {
	if !slices.Contains(categories, "") {
		return categories
	}
	return keysOf(s.data)
}

func keysOf[V any](m map[string]V) []string { return slices.Sorted(maps.Keys(m)) }

// hasType reports whether a type has a schema in one of some categories.
func (s *Schemas) hasType(categories []string, typ string) bool {
	if s.isEmpty() || typ == upcaster.Undeclared {
		return false
	}
	return s.data[""][typ] != nil || slices.ContainsFunc(s.expand(categories), func(category string) bool { return s.data[category][typ] != nil })
}

// types returns those that have a schema in one of some categories.
func (s *Schemas) types(categories []string) []string {
	if s.isEmpty() {
		return nil
	}
	all := s.ownTypes("")
	for _, category := range s.expand(categories) {
		all = append(all, s.ownTypes(category)...)
	}
	return all
}

// ownTypes returns the types of the schemas that name exactly this category.
func (s *Schemas) ownTypes(category string) []string {
	return slices.DeleteFunc(keysOf(s.data[category]), func(typ string) bool { return typ == upcaster.Undeclared })
}

// hasVersion reports whether events of a type and version must fit a schema.
func (s *Schemas) hasVersion(category string, of typeVersion) bool {
	return s.data[category][of.Type][of.Version] != nil || s.data[""][of.Type][of.Version] != nil
}

// versionsInSteps returns those that the steps of a category read or produce, by type.
func (s *Schemas) versionsInSteps(category string) map[string][]uint32 {
	rules := s.upcasters.For(category)
	if s.stepVersions[rules] == nil {
		s.stepVersions[rules] = rules.Versions()
	}
	return s.stepVersions[rules]
}

// versions returns those of a type that schemas or steps name.
func (s *Schemas) versions(category, typ string) []uint32 {
	all := slices.Clone(s.versionsInSteps(category)[typ])
	all = slices.AppendSeq(slices.AppendSeq(all, maps.Keys(s.data[category][typ])), maps.Keys(s.data[""][typ]))
	slices.Sort(all)
	return slices.Compact(all)
}

// upcastsOf returns one for each stored type and version that may have a type before, during or after upcasting.
func (s *Schemas) upcastsOf(category, typ string) []upcast {
	if all, isKnown := s.upcasts[categoryType{category, typ}]; isKnown {
		return all
	}
	var all []upcast
	rules := s.upcasters.For(category)
	for _, stored := range append(rules.StoredTypes([]string{typ}, nil), typ) {
		versions := s.versions(category, stored)
		if len(versions) == 0 {
			versions = []uint32{1}
		}
		for _, version := range versions {
			from, names := typeVersion{stored, version}, s.upcasters.Names(category+"-1", stored, version)
			u := upcast{from: from, to: from, steps: rules.DescribeSteps(stored, version), event: firn.Event{Type: names[0], TypesBetween: names[1:]}}
			if n := len(u.steps); n > 0 {
				u.to = typeVersion{u.steps[n-1].NewType, u.steps[n-1].To}
			}
			all = append(all, u)
		}
	}
	s.upcasts[categoryType{category, typ}] = all
	return all
}

// inStored looks a mention up in the events that are stored with a type and a version. They must fit the
// schema of their category, and also that for all categories.
func (s *Schemas) inStored(category string, of typeVersion, m *jq.Mention) (result lookup) {
	if of.Version == 0 {
		for _, version := range s.versions(category, of.Type) {
			result = result.or(s.inStored(category, typeVersion{of.Type, version}, m))
		}
		return result
	}
	strictest := []fieldStatus{refused, listed, unlisted, unknown}
	result.status = unknown
	for _, category := range slices.Compact([]string{category, ""}) {
		if data := s.data[category][of.Type][of.Version]; data != nil {
			if l := lookUp(data(), m); slices.Index(strictest, l.status) < slices.Index(strictest, result.status) {
				result, result.schemas = l, []string{of.String()}
			}
		}
	}
	return result
}

// inUpcast looks a mention up in the events that readers get with a type. A field of an earlier version
// reaches them unless a step removes it.
func (s *Schemas) inUpcast(category, typ string, m *jq.Mention) (result lookup) {
	for _, u := range s.upcastsOf(category, typ) {
		if u.to.Type != typ {
			continue
		}
		if result = result.or(s.inStored(category, u.to, m)); result.status == listed {
			break
		}
		removes := func(step upcaster.Step) bool { return mayRemove(&step, m.Path) }
		if old := s.inStored(category, u.from, m); old.status == listed && !slices.ContainsFunc(u.steps, removes) {
			return old
		}
	}
	return result
}
