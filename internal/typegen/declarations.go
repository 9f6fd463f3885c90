package typegen

import (
	"encoding/json"
	"fmt"
	"slices"

	"github.com/firndb/firn"
)

// declarationNames has the names of a module's own declarations, in the order of its lists.
type declarationNames struct {
	events                 [][]string // as [Module.versions] has them
	states, views, queries []string
}

// chooseNames refuses two things that would get one name. If one of them got a suffix, a new definition
// could take over the name of an old one, and code that uses it would still compile.
func (m *Module) chooseNames() error {
	var clashes []string
	owners := map[string]string{}
	claim := func(owner, name string) string {
		if other, isTaken := owners[name]; isTaken {
			clashes = append(clashes, fmt.Sprintf("%s and %s", other, owner))
		}
		owners[name] = owner
		return name
	}
	claimValue := func(kind, name string) {
		owner, before := fmt.Sprintf("the %s %s", kind, name), len(clashes)
		if claim(owner, "TypeScript "+kind+camelCase(name)); len(clashes) == before {
			claim(owner, "Python "+kind+snakeCase(name))
		}
	}
	for _, f := range m.folds {
		m.names.states = append(m.names.states, claim("the state of the fold "+f.name, pascalCase(f.name)+"State"))
		claimValue("fold", f.name)
	}
	for _, v := range m.views {
		m.names.views = append(m.names.views, claim("the rows of the view "+v.Name, pascalCase(v.Name)+"Row"))
	}
	for _, q := range m.queries {
		m.names.queries = append(m.names.queries, claim("the rows of the query "+q.Name, pascalCase(q.Name)+"Row"))
		claimValue("query", q.Name)
	}
	for _, name := range m.groups {
		claimValue("group", name)
	}
	for _, name := range m.constraints {
		claimValue("constraint", name)
	}
	if clashes != nil {
		return firn.Errorf(firn.ErrInvalid, "%s would have the same name in the module; rename one", clashes[0])
	}

	// A stored type cannot be renamed, so its schema's title may name it instead.
	wanted := map[string]int{}
	for _, versions := range m.versions() {
		for _, e := range versions {
			wanted[e.nameAmong(versions)]++
		}
	}
	for _, versions := range m.versions() {
		var names []string
		for _, e := range versions {
			name := e.nameAmong(versions)
			if title := e.title(); title != "" && (wanted[name] > 1 || owners[name] != "") {
				name = pascalCase(title)
			}
			names = append(names, claim(fmt.Sprintf("the type %.64q", e.Type), name))
		}
		m.names.events = append(m.names.events, names)
	}
	if clashes != nil {
		return firn.Errorf(firn.ErrInvalid, "%s would have the same name in the module; give the newer type's schema a title, which then names it", clashes[0])
	}
	return nil
}

// nameAmong returns the words that tell an event from the others of its type.
func (e *event) nameAmong(others []event) string {
	name := pascalCase(e.Type)
	if slices.ContainsFunc(others, func(other event) bool { return other.Version == e.Version && other.Category != e.Category }) {
		name = pascalCase(e.Category + " " + e.Type)
	}
	if slices.ContainsFunc(others, func(other event) bool { return other.Version != e.Version }) {
		name += fmt.Sprint("V", e.Version)
	}
	return name
}

func (e *event) title() string {
	var schema struct{ Title string }
	_ = json.Unmarshal(e.Schema, &schema) // a boolean schema has none
	return schema.Title
}

// claimedIn returns the names as a language has them, which reserves some. It comes before any shape, so
// that a nested object never takes the name of an event.
func (n *declarationNames) claimedIn(s scope) declarationNames {
	claim := func(names []string) (claimed []string) {
		for _, name := range names {
			claimed = append(claimed, s.claim(name))
		}
		return claimed
	}
	own := declarationNames{states: claim(n.states), views: claim(n.views), queries: claim(n.queries)}
	for _, names := range n.events {
		own.events = append(own.events, claim(names))
	}
	return own
}
