package lookup

import (
	"encoding/json"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
)

// Protections has the categories that folds protect.
type Protections map[string]Protection

// Protection names the folds that protect a category, or "" where none does.
type Protection = command.Protectors

// Constrains reports whether a stream's category has constraints.
func (p Protections) Constrains(stream string) bool {
	return len(p) > 0 && p[firn.Category(stream)].Constrained != ""
}

// ProtectionIn returns what the body of a fold protects.
func ProtectionIn(body []byte) (p command.Protection) {
	if json.Unmarshal(body, &p) != nil { // before VersionConstraints, a body could be any JSON
		return command.Protection{}
	}
	return p
}

func (d *Definitions) newProtections() Protections {
	all := Protections{}
	for _, fold := range d.Of(command.ClassFold) {
		own := ProtectionIn(fold.Body)
		p := all[own.Category]
		if own.Permanent && p.Permanent == "" {
			p.Permanent = fold.Name
		}
		if own.Constrained && p.Constrained == "" {
			p.Constrained, p.Unique = fold.Name, own.Unique
		}
		if p != (Protection{}) {
			all[own.Category] = p
		}
	}
	return all
}
