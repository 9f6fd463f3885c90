package reference

import (
	"cmp"
	"go/ast"
	"go/types"
	"path"
	"reflect"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/firndb/firn/internal/encoding/jsonapi"
)

const (
	module     = "github.com/firndb/firn"
	jsonapiDir = "internal/encoding/jsonapi"
)

// fixedSchemas are those of the types whose declarations are not read.
var fixedSchemas = map[string]string{
	"string": "{type: string}", "bool": "{type: boolean}", "float64": "{type: number}",
	"int": "{type: integer}", "uint32": "{type: integer}", "uint64": "{type: integer}",
	"time.Time": "{type: string, format: date-time}", "firn.ID": "{type: string, format: uuid}", "json.RawMessage": "{}",
	"any": "{}", "[]byte": "{type: string}", "time.Duration": "{$ref: Duration}",
}

// schemaNames has the structs whose schemas have other names; "" is an object without a name.
// Generated clients name their classes after the schemas, so a name never changes.
var schemaNames = map[string]string{
	"deploy.Report": "Plan", "deploy.ReportedChange": "PlanChange", "dryrun.Finding": "PlanFinding",
	"dryrun.RollForward": "", "jsonapi.NameCount": "", "jsonapi.StoredCommand": "",
	"firn.ClockStatus": "Clock", "firn.ConditionError": "FailedCondition", "firn.ConstraintError": "FailedConstraint",
	"wire.ArchiveStatus": "Archive", "wire.BucketStatus": "Bucket", "wire.NodeStatus": "Node", "wire.TaskStatus": "Task",
}

type goPackage struct {
	files     []*ast.File
	types     map[string]typeDecl
	functions map[string]*ast.FuncDecl // methods as Type.Method
}

func (a *api) load(dir string) *goPackage {
	if a.packages[dir] == nil {
		files := parsePackage(a.t, dir)
		p := &goPackage{files, typesOf(files), map[string]*ast.FuncDecl{}}
		for _, f := range nodes[*ast.FuncDecl](files...) {
			name := f.Name.Name
			if f.Recv != nil {
				name = strings.TrimPrefix(types.ExprString(f.Recv.List[0].Type), "*") + "." + name
			}
			p.functions[name] = f
		}
		a.packages[dir] = p
	}
	return a.packages[dir]
}

// resolve returns the directory and the name of a type that a package refers to.
func (a *api) resolve(dir string, typ ast.Expr) (string, string) {
	qualifier, name, isImported := strings.Cut(strings.TrimPrefix(types.ExprString(typ), "*"), ".")
	if !isImported {
		return dir, qualifier
	}
	for _, spec := range nodes[*ast.ImportSpec](a.load(dir).files...) {
		if imported := strings.Trim(spec.Path.Value, `"`); path.Base(imported) == qualifier && strings.HasPrefix(imported, module) {
			return strings.TrimLeft(imported[len(module):], "/"), name
		}
	}
	a.t.Fatalf("%s.%s has no schema; add it to fixedSchemas", qualifier, name)
	return "", ""
}

// schema returns the schema of a type that the package in dir refers to.
func (a *api) schema(dir string, typ ast.Expr) *yaml.Node {
	if fixed := fixedSchemas[types.ExprString(typ)]; fixed != "" {
		return a.parse(fixed)
	}
	switch typ := typ.(type) {
	case *ast.StarExpr:
		return a.schema(dir, typ.X)
	case *ast.ArrayType:
		return flow(mapping("type", "array", "items", a.schema(dir, typ.Elt)))
	case *ast.MapType:
		return flow(mapping("type", "object", "additionalProperties", a.schema(dir, typ.Value)))
	}
	return a.named(a.resolve(dir, typ))
}

// named returns the schema of a declared type, or a reference to it.
func (a *api) named(dir, name string) *yaml.Node {
	p := a.load(dir)
	decl, found := p.types[name]
	if !found {
		a.t.Fatalf("%s in %q has no schema; add it to fixedSchemas", name, dir)
	}
	qualified := decl.file.Name.Name + "." + name
	fields, isStruct := decl.Type.(*ast.StructType)
	switch {
	case fixedSchemas[qualified] != "":
		return a.parse(fixedSchemas[qualified])
	case dir == jsonapiDir && get(a.parts, "components", "schemas", name, "type") != nil: // it encodes itself
		return mapping("$ref", name)
	case p.functions[name+".MarshalText"] != nil:
		return a.parse(fixedSchemas["string"])
	case p.functions[name+".MarshalJSON"] != nil:
		a.t.Fatalf("%s encodes itself; describe it in openapi.part.yaml", qualified)
	case !isStruct:
		return a.schema(dir, decl.Type)
	}
	if other, isRenamed := schemaNames[qualified]; isRenamed {
		name = other
	}
	if a.schemas[name] != nil {
		if a.sources[name] != qualified {
			a.t.Fatalf("%s and %s would share a schema; give one another name in schemaNames", a.sources[name], qualified)
		}
		return mapping("$ref", name)
	}
	object := mapping("type", "object")
	if name != "" {
		a.schemas[name], a.sources[name] = object, qualified
	}
	// Outside jsonapi, what a part describes has comments that are only for readers of Go.
	usesComments := name != "" && get(a.parts, "components", "schemas", name, "properties") == nil
	if dir == jsonapiDir || dir == "" && usesComments {
		set(object, "description", prose(paragraphs(decl.doc)[1:]))
	}
	merge(object, mapping("required", flow(sequence()), "properties", mapping()))
	a.addFields(object, dir, fields, false, usesComments)
	if len(get(object, "required").Content) == 0 {
		take(object, "required")
	}
	if name == "" {
		return object
	}
	return mapping("$ref", name)
}

// addFields adds the fields of a struct as encoding/json writes them. All fields of an embedded
// pointer are optional. A field replaces an embedded one, and without a comment keeps its description.
func (a *api) addFields(object *yaml.Node, dir string, fields *ast.StructType, optional, usesComments bool) {
	properties, required := get(object, "properties"), get(object, "required")
	for _, field := range fields.Fields.List {
		if len(field.Names) == 0 {
			_, isPointer := field.Type.(*ast.StarExpr)
			dir, name := a.resolve(dir, field.Type)
			a.addFields(object, dir, a.load(dir).types[name].Type.(*ast.StructType), optional || isPointer, usesComments)
			continue
		}
		tag := reflect.StructTag(strings.Trim(cmp.Or(field.Tag, &ast.BasicLit{}).Value, "`"))
		name, omitted, _ := strings.Cut(tag.Get("json"), ",")
		if name == "-" || tag.Get("openapi") == "-" || !field.Names[0].IsExported() {
			continue
		}
		schema := a.parse("{" + tag.Get("openapi") + "}")
		isRequired := !optional && omitted == ""
		if stated := take(schema, "required"); stated != nil {
			isRequired = stated.Value == "true"
		}
		name = cmp.Or(name, field.Names[0].Name)
		typ := field.Type
		if _, isText := jsonapi.DurationIn(name, 0).(jsonapi.Duration); !isText && types.ExprString(typ) == "time.Duration" {
			typ = ast.NewIdent("float64")
		}
		if get(schema, "type") == nil && get(schema, "$ref") == nil {
			schema = merge(a.schema(dir, typ), schema)
		}
		// A reference has the description of its schema.
		if (dir == jsonapiDir || usesComments) && get(schema, "$ref") == nil {
			comment := paragraphs(field.Doc.Text() + field.Comment.Text())[0]
			set(schema, "description", cmp.Or(oneLine(comment), descriptionOf(get(properties, name))))
		}
		take(properties, name)
		set(properties, name, schema)
		required.Content = slices.DeleteFunc(required.Content, func(n *yaml.Node) bool { return n.Value == name })
		if isRequired {
			required.Content = append(required.Content, scalar(name))
		}
	}
}

func descriptionOf(schema *yaml.Node) string {
	return cmp.Or(get(schema, "description"), scalar("")).Value
}

func prose(paragraphs []string) string {
	var lines []string
	for _, p := range paragraphs {
		lines = append(lines, oneLine(p))
	}
	return strings.Join(lines, "\n\n")
}
