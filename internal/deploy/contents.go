package deploy

import (
	"encoding/json"

	"github.com/firndb/firn/snapshot"
	"github.com/firndb/firn/upcaster"
)

// Present returns the items of a kind that are not absent, sorted by name.
func (s *Set) Present(kind Kind) (all []*Item) {
	for _, item := range s.Items {
		if item.Kind == kind && !item.absent() {
			all = append(all, item)
		}
	}
	return all
}

// Fold returns the fold that a file's item of that kind defines.
func (i *Item) Fold() *snapshot.Declared { return i.fold }

// Upcaster returns the upcaster that a file's item of that kind defines.
func (i *Item) Upcaster() *upcaster.Definition { return i.upcaster }

// EventSchema is a JSON Schema with the events that it is for.
type EventSchema struct {
	Category string // "": all
	Type     string
	Version  uint32
	Schema   json.RawMessage
}

// Schema returns the schema that a file's item of that kind defines.
func (i *Item) Schema() (s EventSchema) {
	_ = json.Unmarshal(i.source, &s) // Load has made it
	return s
}
