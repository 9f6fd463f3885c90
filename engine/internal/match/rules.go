// Package match decides whether a stored event matches a query by types and tags. Reads
// and conditions both ask it, so they agree on the types that upcasters rename and on
// the tags that they derive. Its answers depend only on the event and on the replicated
// definitions.
package match

import (
	"bytes"
	"encoding/json"
	"maps"
	"slices"
	"strconv"
	"sync"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/upcaster"
)

// Rules are what the upcasters mean for queries. They do not change. The zero value has
// none.
type Rules struct {
	At          firn.Position // a node that has applied this position knows the rules
	Derivations []*Derivation // sorted by key

	renames   *upcaster.Registry       // nil: none
	renamedAt map[string]firn.Position // by type: of the newest upcaster that renames events to it
	newNames  []newName
}

// Outlines has upcasters by name, each read at its first use, so that a change of one does not make
// Apply read the others again. The result is nil for one that cannot be read.
type Outlines map[string]func() *upcaster.Definition

// Set adds, replaces or deletes an upcaster.
func (o Outlines) Set(v keys.Definition) {
	if len(v.Body) == 0 {
		delete(o, v.Name)
		return
	}
	o[v.Name] = sync.OnceValue(func() *upcaster.Definition {
		var body struct{ Source string }
		if json.Unmarshal(v.Body, &body) != nil {
			return nil
		}
		d, err := upcaster.ParseOutline([]byte(body.Source))
		if err != nil {
			return nil
		}
		return d
	})
}

// NewRules reads the definitions of upcasters and of tags. It leaves out upcasters that
// it cannot read; readers get their events as stored.
func NewRules(at firn.Position, upcasters, inForce []keys.Definition) *Rules {
	o := Outlines{}
	for _, v := range upcasters {
		o.Set(v)
	}
	return o.Rules(at, upcasters, inForce)
}

// Rules is [NewRules] for upcasters that have all been set in o.
func (o Outlines) Rules(at firn.Position, upcasters, inForce []keys.Definition) *Rules {
	r := &Rules{At: at, renamedAt: map[string]firn.Position{}}
	var outlines []*upcaster.Definition
	byKey := map[string][]upcaster.TagRule{}
	for i := range upcasters {
		if d := o[upcasters[i].Name](); d != nil {
			outlines = append(outlines, d)
			for _, typ := range d.RenamesTo() {
				r.renamedAt[typ] = max(r.renamedAt[typ], upcasters[i].Position)
				r.newNames = append(r.newNames, newName{d.Category, typ})
			}
			for _, rule := range d.Tags {
				byKey[rule.Key] = append(byKey[rule.Key], rule)
			}
		}
	}
	if len(outlines) > 0 {
		r.renames, _ = upcaster.NewRegistry(outlines...) // nil if they do not fit together
	}
	for _, key := range slices.Sorted(maps.Keys(byKey)) {
		d := newDerivation(key, byKey[key])
		for _, v := range inForce {
			if v.Name == key && bytes.Equal(v.Body, d.Body()) {
				d.Since = v.Position
			}
		}
		r.Derivations = append(r.Derivations, d)
	}
	return r
}

// Derivation returns the rules for the tags with a key, or nil.
func (r *Rules) Derivation(key string) *Derivation {
	if i := slices.IndexFunc(r.Derivations, func(d *Derivation) bool { return d.Key == key }); i >= 0 {
		return r.Derivations[i]
	}
	return nil
}

// KeptBy reports whether every event that matches a query under r surely does so under
// other rules. Any change of a rename can take a name from some events.
func (r *Rules) KeptBy(other *Rules) bool {
	lost := func(d *Derivation) bool {
		then := other.Derivation(d.Key)
		return d.Since > 0 && (then == nil || then.Since != d.Since)
	}
	return maps.Equal(r.renamedAt, other.renamedAt) && !slices.ContainsFunc(r.Derivations, lost)
}

// Concern reports whether a match names a type that events are renamed to, or a derived tag.
func (r *Rules) Concern(m firn.Match) bool {
	q := r.CompileInForce(m)
	return q.Before(0) != q
}

// Outdates reports whether a definition of tags is for rules that have changed or ended.
func (r *Rules) Outdates(v keys.Definition) bool {
	d := r.Derivation(v.Name)
	return d == nil || d.Since == 0
}

// Version identifies the rules for tags that are in force; "" if there are none.
func (r *Rules) Version() string {
	sum := uint64(0)
	for _, d := range r.Derivations {
		if d.Since > 0 {
			sum += d.ID
		}
	}
	if sum == 0 {
		return ""
	}
	return strconv.FormatUint(sum, 16)
}

// Pending reports whether some rules for tags are not in force yet.
func (r *Rules) Pending() bool {
	return slices.ContainsFunc(r.Derivations, func(d *Derivation) bool { return d.Since == 0 })
}

// Derives reports whether events of a stored type may get tags.
func (r *Rules) Derives(typ string) bool {
	return slices.ContainsFunc(r.Derivations, func(d *Derivation) bool { return d.Since > 0 && d.byType[typ] != nil })
}

// AddTags adds the derived tags to an event that is not upcast yet.
func (r *Rules) AddTags(e *firn.Event) {
	tags := slices.Clip(e.Tags)
	for _, d := range r.Derivations {
		if d.Since == 0 {
			continue
		}
		for _, tag := range d.tags(e.Stream, upcaster.Shape{Type: e.Type, Schema: e.Schema, ContentType: e.ContentType, Data: e.Data}) {
			if !slices.Contains(e.Tags, tag) {
				tags = append(tags, tag)
			}
		}
	}
	e.Tags = tags
}
