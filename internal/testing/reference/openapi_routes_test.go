package reference

import (
	"cmp"
	"go/ast"
	"go/types"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

const restDir = "server/internal/web/rest"

// route is a row of rest.Routes.
type route struct {
	method, path string
	tag          string // the comment above its section of the table
	query        []string
	traits       string
	handler      *ast.FuncDecl
}

func (a *api) paths() *yaml.Node {
	paths := mapping()
	for _, r := range a.routes() {
		merge(paths, mapping(r.path, mapping(strings.ToLower(r.method), a.operation(r))))
	}
	return paths
}

func (a *api) routes() (all []route) {
	rest := a.load(restDir)
	table, file := rest.value("Routes")
	for _, row := range table.(*ast.CompositeLit).Elts {
		cells := row.(*ast.CompositeLit).Elts
		r := route{query: strings.Fields(rest.text(cells[1])), traits: types.ExprString(cells[2])}
		r.method, r.path, _ = strings.Cut(rest.text(cells[0]), " ")
		r.handler = rest.functions[types.ExprString(cells[3].(*ast.CallExpr).Args[0])]
		for _, comment := range file.Comments {
			if comment.Pos() < row.Pos() {
				r.tag = oneLine(comment.Text())
			}
		}
		if r.handler == nil || r.handler.Doc == nil || strings.Contains(r.tag, " ") {
			a.t.Fatalf("%s %s needs a handler with a comment, and a tag as the last comment above its row", r.method, r.path)
		}
		all = append(all, r)
	}
	return all
}

// value returns the expression of a constant or variable of the package.
func (p *goPackage) value(name string) (ast.Expr, *ast.File) {
	for _, file := range p.files {
		for _, spec := range nodes[*ast.ValueSpec](file) {
			if spec.Names[0].Name == name && len(spec.Values) > 0 {
				return spec.Values[0], file
			}
		}
	}
	panic("there is no value " + name)
}

// text evaluates a sum of strings and constants.
func (p *goPackage) text(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.BinaryExpr:
		return p.text(e.X) + p.text(e.Y)
	case *ast.Ident:
		value, _ := p.value(e.Name)
		return p.text(value)
	}
	return strings.Trim(types.ExprString(e), `"`)
}

// operation reads the signature and the comment of a route's handler.
func (a *api) operation(r route) *yaml.Node {
	var description, items []string
	extra := mapping()
	comment := paragraphs(r.handler.Doc.Text())
	for _, p := range comment[1:] {
		switch {
		case strings.HasPrefix(p, "OpenAPI: "):
			extra = get(a.parse(oneLine(p)), "OpenAPI")
		case strings.HasPrefix(p, "  - "):
			items = strings.Split("\n"+p, "\n  - ")[1:]
		default:
			description = append(description, p)
		}
	}
	op := mapping("operationId", r.handler.Name.Name, "tags", flow(sequence(scalar(r.tag))),
		"summary", strings.TrimSuffix(oneLine(comment[0]), "."), "description", prose(description), "parameters", a.parameters(r, items))

	var body *yaml.Node
	if name := take(extra, "body"); name != nil { // the handler parses it
		body = mapping("$ref", name)
	} else if params := r.handler.Type.Params.List; len(params) == 3 {
		body = a.schema(restDir, params[2].Type)
	}
	if body != nil {
		set(op, "requestBody", merge(a.parse("{required: true}"), mapping("content", asJSON(body))))
	}
	ok := take(extra, "response")
	if ok == nil {
		ok = flow(mapping("description", "OK", "content", asJSON(a.schema(restDir, r.handler.Type.Results.List[0].Type))))
	}
	if headers := take(extra, "headers"); headers != nil {
		for _, name := range headers.Content {
			merge(ok, mapping("headers", mapping(name.Value, mapping("$ref", "headers/"+name.Value))))
		}
	}
	return merge(merge(op, extra), mapping("responses", mapping("200", ok, "default", mapping("$ref", "responses/Problem"))))
}

func asJSON(schema *yaml.Node) *yaml.Node {
	return mapping("application/json", mapping("schema", schema))
}

var (
	pathParameter = regexp.MustCompile(`\{(\w+)}`)
	parameterItem = regexp.MustCompile(`^([\w-]+)(?: (\{.*?}))?(?:: (.+))?$`) // name {schema}: description
)

// parameters describes what a route takes. items are the list in its handler's comment.
func (a *api) parameters(r route, items []string) *yaml.Node {
	var names []string
	for _, match := range pathParameter.FindAllStringSubmatch(r.path, -1) {
		names = append(names, match[1])
	}
	names = append(names, r.query...)
	for _, header := range []string{"Firn-Progress", "Idempotency-Key"} {
		if slices.ContainsFunc(items, func(item string) bool { return oneLine(item) == header }) {
			names = append(names, header)
		}
	}
	names = append(names, "timeout")

	own := map[string]*yaml.Node{}
	for _, item := range items {
		match := parameterItem.FindStringSubmatch(oneLine(item))
		if match == nil || !slices.Contains(names, match[1]) {
			a.t.Fatalf("%s describes %q, which is not a parameter of its route", r.handler.Name, item)
		}
		if match[0] != match[1] {
			own[match[1]] = a.queryParameter(match[1], match[2], match[3])
		}
	}
	all := sequence()
	for _, name := range names {
		all.Content = append(all.Content, cmp.Or(own[name], mapping("$ref", "parameters/"+r.sharedParameter(name))))
	}
	return all
}

func (a *api) queryParameter(name, schemaText, description string) *yaml.Node {
	p, schema := flow(mapping("name", name, "in", "query")), a.parse(cmp.Or(schemaText, "{}"))
	for _, key := range []string{"required", "example"} { // these belong to the parameter
		if value := take(schema, key); value != nil {
			set(p, key, value)
		}
	}
	if get(schema, "$ref") == nil {
		schema = merge(mapping("type", "string"), schema)
	}
	return merge(p, mapping("schema", schema, "description", description))
}

// sharedParameter returns the key in openapi.part.yaml of a parameter that the handler does not describe.
func (r route) sharedParameter(name string) string {
	switch {
	case name == "limit":
		return "page-limit"
	case name == "name" && r.tag == "groups":
		return "group"
	case name == "name":
		return "definition"
	case name == "timeout" && strings.Contains(r.traits, "Query"):
		return "query-timeout"
	case name == "timeout" && strings.Contains(r.traits, "Long"):
		return "long-timeout"
	}
	return name
}
