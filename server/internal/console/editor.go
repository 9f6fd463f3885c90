package console

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/deploy"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/internal/encoding/strictyaml"
)

// editor is the form in which an admin writes a definition, tries it and saves it.
type editor struct {
	Kind, Source string
	Name         string // of a new definition it is "", or what was typed for a schema
	Expect       string // the version that the viewer knew when the text was loaded, or "none"

	Managed  *managed
	Trial    *trial
	Taken    string // the name of a new definition, if another one has it
	Upcaster *jsonapi.UpcasterCheck
	Newer    *jsonapi.Definition // what somebody else has saved in the meantime
	Saved    *jsonapi.Definition // if saving has brought warnings
	Problem  error
	Marks    marks

	wasSent bool
}

// Noun is "fold" for the kind "folds".
func (e *editor) Noun() string { return strings.TrimSuffix(e.Kind, "s") }

func (e *editor) IsNew() bool { return e.Expect == "none" }

// Rows gives the text room to grow. With scripts, the editor also grows as it is typed.
func (e *editor) Rows() int { return min(max(strings.Count(e.Source, "\n")+4, 18), 32) }

func (e *editor) page() page {
	e.Marks = definitionMarks(e.Problem, e.Source, e.Kind)
	title := "Edit " + e.Name
	if e.IsNew() {
		title = "New " + e.Noun()
	}
	return page{template: "editor", data: e, status: formStatus(e.Problem), Title: title, Section: "definitions", Address: e.address()}
}

// address returns [page.Address]. The script puts the typed text and its version back into that page.
func (e *editor) address() string {
	switch {
	case !e.wasSent:
		return ""
	case e.IsNew():
		return link("editor", params{"kind": e.Kind})
	}
	return link("editor", params{"kind": e.Kind, "name": e.Name})
}

// Replacement names the newer version for the button that replaces it.
func (e *editor) Replacement() string { return e.Newer.Name + " " + expectationOf(*e.Newer) }

// compare notes whether somebody else has saved the definition since the text was loaded.
func (e *editor) compare(versions []jsonapi.Definition) {
	e.Managed = managedOf(versions)
	if e.Newer == nil && len(versions) > 0 && expectationOf(versions[0]) != e.Expect {
		e.Newer = &versions[0]
	}
}

func newEditor(v *visit) (*editor, error) {
	e := &editor{Kind: v.param("kind"), Name: v.param("name"), Expect: "none"}
	if e.Source = exampleDefinitions[e.Kind]; e.Source == "" {
		return nil, firn.Errorf(firn.ErrInvalid, "there are no definitions of the kind %.40q; choose folds, views, upcasters or schemas", e.Kind)
	}
	if !v.viewer.Admin {
		return nil, firn.Errorf(firn.ErrForbidden, "only an admin may change %s", e.Kind)
	}
	return e, nil
}

func showEditor(v *visit) (answer, error) {
	e, err := newEditor(v)
	if err != nil {
		return nil, err
	}
	if category := v.param("category"); category != "" && e.Kind == "folds" {
		e.Source = firstFold(category)
	}
	if e.Name != "" {
		d, err := v.definition(e.Kind)
		if err != nil {
			return nil, err
		}
		e.Source, e.Expect = string(d.Source), cmp.Or(v.param("expect"), expectationOf(d.Definition))
		e.compare(d.Versions)
	}
	return e.page(), nil
}

// Latest is the version that the viewer knowingly replaces by editing an older one.
func (d definitionView) Latest() string { return expectationOf(d.Versions[0]) }

func expectationOf(latest jsonapi.Definition) string {
	if len(latest.Source) == 0 { // deleted
		return "none"
	}
	return fmt.Sprint(latest.Version)
}

func submitEditor(v *visit) (answer, error) {
	e, err := newEditor(v)
	if err != nil {
		return nil, err
	}
	e.Source, e.Expect = strings.ReplaceAll(v.param("source"), "\r\n", "\n"), v.param("expect")
	e.wasSent, v.plans = true, true
	switch cmp.Or(v.param("do"), "save") {
	case "save", "confirm":
		next, err := e.reviewAndSave(v)
		if err == nil {
			return next, nil
		}
		e.Problem = err
	case "edit":
	default:
		e.Problem = e.try(v)
	}
	if !e.IsNew() {
		versions, _ := v.versions(e.Kind, e.Name) // the typed text must not be lost, and the review reads them again
		e.compare(versions)
	}
	return e.page(), nil
}

// creates reports whether saving under a name makes a new definition.
func (e *editor) creates(name string) bool { return e.IsNew() || name != e.Name }

// takenName returns the name of a new definition if one in force has it, and otherwise "".
func (e *editor) takenName(v *visit) (string, error) {
	name, err := e.nameToSave()
	if err != nil || !e.creates(name) {
		return "", err
	}
	inForce, err := v.definitions(e.Kind)
	if !slices.ContainsFunc(inForce, func(d definition) bool { return d.Name == name }) {
		return "", err
	}
	return name, err
}

// nameToSave takes the name from the source. The source of a schema has none.
func (e *editor) nameToSave() (string, error) {
	if e.Kind == "schemas" {
		s, err := parseSchemaSource(e.Source)
		return cmp.Or(e.Name, deploy.SchemaName(s.Category, s.Type, uint64(s.Version))), err
	}
	root, err := strictyaml.Document([]byte(e.Source), e.Noun())
	if err != nil {
		return "", err
	}
	var members map[string]yaml.Node
	if err := root.Decode(&members); err != nil {
		return "", firn.Errorf(firn.ErrInvalid, "the %s cannot be read: %v", e.Noun(), err)
	}
	if name := members[e.Noun()].Value; name != "" {
		return name, nil
	}
	return "", firn.Errorf(firn.ErrInvalid, `the %s has no name; begin it with the line "%[1]s: NAME"`, e.Noun())
}

// firstFold is a start for a category whose events mean more than their data says.
func firstFold(category string) string {
	quoted, _ := json.Marshal(category) // a string always can be; JSON is YAML
	name := strings.Map(func(r rune) rune {
		if strings.ContainsRune("abcdefghijklmnopqrstuvwxyz0123456789_", r) {
			return r
		}
		return -1
	}, strings.ToLower(category))
	return fmt.Sprintf(`fold: %s-state
category: %s
on:
  # Give a type its own jq rule like this:
  # Closed: .open = false
  "*": . + (($event.data | objects) // {}) | .last_event = $event.type
`, cmp.Or(name, "stream"), quoted)
}

// exampleDefinitions can be saved as they are in the example shop. So their names are not the
// shop's, and the fold's category has no other: with two, every read of a state must name one.
var exampleDefinitions = map[string]string{
	"folds": `fold: product
category: product
on:
  ProductListed: $event.data | .listed = $event.time
  "*": merge
`,
	"views": `view: order_activity
category: order
initial: {events: 0}
on:
  "*": .events += 1 | .last_event = $event.type
columns: {events: integer, last_event: text}
`,
	"upcasters": exampleUpcaster,
	"schemas": `{
  "type": "OrderRefunded",
  "version": 1,
  "category": "order",
  "schema": {"type": "object", "required": ["amount", "reason"]}
}
`,
}
