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

// readUpcasters joins the defined upcasters. If one of them cannot be read, the others
// for the same events are left out, because a part of the steps would lead to a
// shape that never existed.
func readUpcasters(defined []engine.Definition) (*upcaster.Registry, []*unread, error) {
	var all []*upcaster.Definition
	var broken []*unread
	for i := range defined {
		text, err := sourceOf(&defined[i])
		var d *upcaster.Definition
		if err == nil {
			d, err = upcaster.Parse(text, storedNumbers(&defined[i]))
		}
		if err != nil {
			broken = append(broken, newUnread(&defined[i], text, err))
			continue
		}
		all = append(all, d)
	}
	var sound []*upcaster.Definition
	for _, d := range all {
		if touching(broken, d.Category) == nil {
			sound = append(sound, d)
		}
	}
	r, err := upcaster.NewRegistry(sound...)
	return r, broken, err
}

// checkBeside refuses upcasters that do not fit together, and new ones for some categories if others
// for the same events cannot be read.
func checkBeside(defined []engine.Definition, categories []string) error {
	_, broken, err := readUpcasters(defined)
	if err != nil {
		return err
	}
	for _, u := range broken {
		if u.category == "" || slices.Contains(categories, "") || slices.Contains(categories, u.category) {
			return fmt.Errorf("cannot check it against the other upcasters: %w", u.err())
		}
	}
	return nil
}
