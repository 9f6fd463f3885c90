package service

import (
	"fmt"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/internal/encoding/strictyaml"
	"github.com/firndb/firn/upcaster"
)

// unread is a definition that this node cannot read, because a newer release
// wrote it, or an older one accepted too much. It only stops the events that it
// applies to.
type unread struct {
	class    firn.DefinitionClass
	name     string
	category string // "": every category, or unknown
	why      error
}

func newUnread(d *engine.Definition, text []byte, why error) *unread {
	return &unread{class: firn.DefinitionClass(d.Class), name: d.Name, category: strictyaml.Category(text), why: why}
}

// err returns the error for a call that needs the definition.
func (u *unread) err() *firn.Error {
	return firn.Errorf(firn.ErrProgram, "the %s %s cannot be read by this node: %v; define it again, or delete it", u.class, u.name, u.why)
}

// touching returns an unreadable definition that may apply to a category, or
// nil.
func touching(all []*unread, category string) *unread {
	for _, u := range all {
		if u.category == "" || u.category == category {
			return u
		}
	}
	return nil
}

// readUpcaster is an upcaster, or the reason why it cannot be read.
type readUpcaster struct {
	definition *upcaster.Definition
	unread     *unread
}

func parseUpcaster(d *engine.Definition) (u readUpcaster) {
	text, err := sourceOf(d)
	if err == nil {
		u.definition, err = upcaster.ParseStored(rulesOf(d))
	}
	if err != nil {
		return readUpcaster{unread: newUnread(d, text, err)}
	}
	return u
}

type joinedUpcasters struct {
	registry *upcaster.Registry
	readable []*upcaster.Definition
	unread   []*unread
	err      error // they do not fit together, so there is no registry
}

// joinUpcasters joins the defined upcasters. If one of them cannot be read, the others
// for the same events are left out, because a part of the steps would lead to a
// shape that never existed.
func joinUpcasters(defined []*compiled[readUpcaster]) (j joinedUpcasters) {
	for _, c := range defined {
		if u := c.get(); u.unread != nil {
			j.unread = append(j.unread, u.unread)
		} else {
			j.readable = append(j.readable, u.definition)
		}
	}
	sound := slices.DeleteFunc(slices.Clone(j.readable), func(d *upcaster.Definition) bool { return touching(j.unread, d.Category) != nil })
	j.registry, j.err = upcaster.NewRegistry(sound...)
	return j
}

// checkBeside refuses upcasters that do not fit together, and new ones for some categories if others
// for the same events cannot be read.
func (j joinedUpcasters) checkBeside(categories []string) error {
	if j.err != nil {
		return j.err
	}
	for _, u := range j.unread {
		if u.category == "" || slices.Contains(categories, "") || slices.Contains(categories, u.category) {
			return fmt.Errorf("cannot check it against the other upcasters: %w", u.err())
		}
	}
	return nil
}
