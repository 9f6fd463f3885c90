package console

import (
	"fmt"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/internal/encoding/strictyaml"
	"github.com/firndb/firn/snapshot"
)

type definitionKind struct {
	Kind, Title, Purpose, Command string
	Definitions                   []definition
	MayDefine                     bool
}

func (k definitionKind) Noun() string { return strings.TrimSuffix(k.Kind, "s") }

var definitionKinds = []definitionKind{
	{Kind: "folds", Title: "Folds", Purpose: "Compute a stream's state from its events. Without one, the events' data is merged.",
		Command: "firn fold create cart.yaml"},
	{Kind: "views", Title: "Views", Purpose: "Keep a table of states, which SQL can query as of any moment.",
		Command: "firn view create orders.yaml"},
	{Kind: "upcasters", Title: "Upcasters", Purpose: "Show old events in today's shape, without changing what is stored.",
		Command: "firn upcaster create order-shape.yaml"},
	{Kind: "schemas", Title: "Schemas", Purpose: "Refuse new events that do not fit a JSON Schema.",
		Command: "firn schema create placed.json --type OrderPlaced --version 1"},
}

type definition struct {
	jsonapi.Definition
	Categories names // none: all
	IsByStream bool  // a view's keys are the names of its streams
	protections
}

// protections is what a fold enforces for its category. It is zero for other definitions.
type protections struct {
	Permanent   bool
	Constraints []constraintView
	Conserved   []snapshot.Constraint
	Unique      []snapshot.Constraint
}

// ConstraintCount includes the conserved quantities and the unique constraints.
func (p protections) ConstraintCount() int {
	return len(p.Constraints) + len(p.Conserved) + len(p.Unique)
}

type constraintView struct {
	snapshot.Constraint
	Types string // to which it is limited, as a list
}

func protectionsOf(kind string, d *jsonapi.Definition) protections {
	if kind != "folds" {
		return protections{}
	}
	fold, err := snapshot.Parse(d.Source, firn.DecimalNumbers) // any text can be read with them
	if err != nil {
		return protections{}
	}
	p := protections{Permanent: fold.Permanent(), Conserved: fold.Conserved(), Unique: fold.Unique()}
	for _, c := range fold.Constraints() {
		p.Constraints = append(p.Constraints, constraintView{c, strings.Join(fold.ConstraintTypes(c.Name), ", ")})
	}
	return p
}

// names is one name in YAML, or a list.
type names []string

func (n *names) UnmarshalYAML(node *yaml.Node) error {
	if node.Kind == yaml.ScalarNode {
		*n = names{node.Value}
		return nil
	}
	return node.Decode((*[]string)(n))
}

func (v *visit) definitions(kind string) (all []definition, err error) {
	list, err := get[jsonapi.DefinitionList](v, "/v1/definitions/"+kind)
	for _, d := range list.Definitions {
		var source struct {
			Category names
			Key      string
		}
		if yaml.Unmarshal(strictyaml.Normalize(d.Source), &source) != nil {
			source.Category = names{"unknown"}
		}
		all = append(all, definition{d, source.Category, source.Key == "" || source.Key == "$event.stream", protectionsOf(kind, &d)})
	}
	return all, err
}

type definitionList struct {
	Kinds   []definitionKind
	MayRead bool // a dry run needs that
}

func showDefinitions(v *visit) (_ answer, err error) {
	kinds := slices.Clone(definitionKinds)
	for i := range kinds {
		kinds[i].MayDefine = v.viewer.Admin
		if kinds[i].Definitions, err = v.definitions(kinds[i].Kind); err != nil {
			return nil, err
		}
	}
	list := definitionList{Kinds: kinds, MayRead: !v.viewer.NoEvents}
	return page{template: "definitions", Title: "Definitions", Section: "definitions", data: list}, nil
}

// definitionView is one version of a definition.
type definitionView struct {
	jsonapi.Definition
	Kind      string
	Versions  []jsonapi.Definition // the newest first
	MayDefine bool
	MayRead   bool // dry runs and queries need that
}

func (d definitionView) InForce() bool {
	return d.Version == d.Versions[0].Version && len(d.Source) > 0
}

func (d definitionView) Managed() *managed { return managedOf(d.Versions) }

func (d definitionView) Protections() protections { return protectionsOf(d.Kind, &d.Definition) }

// Select is the first query of a view.
func (d definitionView) Select() string { return selectFrom(d.Name) }

// Text is the source, indented if it is JSON.
func (d definitionView) Text() []token { return textTokens(d.Source, string(d.Source)) }

func definitionRoute(kind, name string) string {
	return "/v1/definitions/" + segment(kind) + "/" + segment(name)
}

// versions returns those of a definition, the newest first.
func (v *visit) versions(kind, name string) ([]jsonapi.Definition, error) {
	list, err := get[jsonapi.DefinitionList](v, definitionRoute(kind, name)+"/versions")
	slices.Reverse(list.Definitions)
	return list.Definitions, err
}

func (v *visit) definition(kind string) (d definitionView, err error) {
	name, version := v.param("name"), v.param("version")
	if kind == "" || name == "" {
		return d, firn.Errorf(firn.ErrInvalid, "the URL requires a kind and a name; choose from the list of definitions")
	}
	versions, err := v.versions(kind, name)
	if err != nil {
		return d, err
	}
	for _, found := range versions {
		if version == "" || version == fmt.Sprint(found.Version) {
			return definitionView{found, kind, versions, v.viewer.Admin, !v.viewer.NoEvents}, nil
		}
	}
	return d, firn.Errorf(firn.ErrNotFound, "%.128q has no version %.20q", name, version)
}

func showDefinition(v *visit) (answer, error) {
	d, err := v.definition(v.param("kind"))
	return page{template: "definition", data: d, Title: d.Name, Section: "definitions"}, err
}
