package deploy

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"path"
	"regexp"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonline"
	"github.com/firndb/firn/internal/encoding/rawjson"
	"github.com/firndb/firn/internal/encoding/strictyaml"
	"github.com/firndb/firn/snapshot"
	"github.com/firndb/firn/upcaster"
)

// schemaTarget says which events a schema is for. A store has at most one schema for each.
type schemaTarget struct {
	category, typ string
	version       uint64
}

func (t schemaTarget) name() string { return SchemaName(t.category, t.typ, t.version) }

// SchemaName makes the name of a schema of what it is for: "order.OrderPlaced.3".
// What a name may not hold is replaced; a hash then keeps two names apart.
func SchemaName(category, typ string, version uint64) string {
	whole := fmt.Sprintf("%s.%d", typ, version)
	if typ == upcaster.Undeclared {
		whole = "undeclared" // the name of no other schema, which ends with a number
	}
	if category != "" {
		whole = category + "." + whole
	}
	name := strings.Map(func(r rune) rune {
		if 'a' <= r && r <= 'z' || 'A' <= r && r <= 'Z' || '0' <= r && r <= '9' || strings.ContainsRune("._-", r) {
			return r
		}
		return '_'
	}, whole)
	const hashed = "-0123456789abcdef"
	if name == whole && len(name) <= upcaster.NameBytesMax {
		return name
	}
	hash := sha256.Sum256([]byte(category + "\x00" + whole))
	return fmt.Sprintf("%s-%x", name[:min(len(name), upcaster.NameBytesMax-len(hashed))], hash[:8])
}

// SchemaSource returns the definition of a JSON Schema as a store takes it.
func SchemaSource(category, typ string, version uint64, schema []byte) []byte {
	var source jsonline.Object
	source.String("type", typ)
	source.Uint("version", version)
	if category != "" {
		source.String("category", category)
	}
	source.JSON("schema", jsonline.Compact(nil, schema))
	return source.Bytes()
}

func (i *Item) parseSchemaName(d *Document) {
	d.Allow("a schema", "type", "version", "category", "schema", "name", absentKey)
	i.target = schemaTarget{d.textOf("category"), d.textOf("type"), max(d.countOf("version", 32), 1)}
	if i.target.typ == "" {
		d.Fault(d.Root, "the schema requires an event type, as in type: OrderPlaced")
	}
	if n := d.Get("category"); n != nil {
		if err := firn.CheckCategory(i.target.category); err != nil {
			d.Fault(n, "%v", err)
		}
	}
	if i.Name = cmp.Or(d.textOf("name"), i.target.name()); d.Get("name") != nil {
		checkName(d, d.Get("name"))
	}
}

func (i *Item) parseSchema(d *Document, b *Bundler) {
	n := d.Get(string(Schema))
	d.bundle(n, b)
	schema, ok := d.JSON(n, rawjson.DepthMax)
	if !ok || d.Count() > 0 {
		return
	}
	compiled, err := CompileSchema(schema)
	if err == nil {
		err = compiled.CheckUndeclared(i.target.typ, i.target.version)
	}
	if err != nil {
		d.Fault(n, "%v", strings.ReplaceAll(err.Error(), "\n", "; "))
	}
	i.setSchema(schema)
}

// bundle replaces a schema by its bundle, and reports whether that differs.
func (d *Document) bundle(n *strictyaml.Node, b *Bundler) bool {
	schema, ok := new(strictyaml.Reader).JSON(n, rawjson.DepthMax)
	bundle, err := b.Bundle(File{d.path, schema})
	if !ok || err == nil && bytes.Equal(bundle, schema) {
		return false
	}
	var root *strictyaml.Node
	if err == nil {
		root, err = strictyaml.Document(bundle, "schema")
	}
	if err != nil {
		d.Fault(n, "%v", err)
		return false
	}
	root.Line = n.Line
	*n = *root
	return true
}

// BundleFold parses a fold. If its state refers to files, the text that it returns has their bundle.
func (b *Bundler) BundleFold(file File) (*snapshot.Declared, []byte, error) {
	fold, err := snapshot.Parse(file.Text, firn.DecimalNumbers)
	d := &Document{path: file.Path, text: file.Text}
	if err != nil || d.parse() != nil || d.Get(stateKey) == nil || !d.bundle(d.Get(stateKey), b) {
		return fold, file.Text, cmp.Or(err, d.Err())
	}
	useBlocks(d.Root)
	if file.Text, err = yaml.Marshal(d.Root); err == nil {
		fold, err = snapshot.Parse(file.Text, firn.DecimalNumbers)
	}
	return fold, file.Text, err
}

// useBlocks gives each field a line, for the diff of a plan.
func useBlocks(n *strictyaml.Node) {
	n.Style &^= yaml.FlowStyle
	if n.Style == yaml.FoldedStyle || n.Style == yaml.LiteralStyle && strings.TrimLeft(n.Value, " \t\n") != n.Value {
		n.Style = yaml.DoubleQuotedStyle // the library would change the line breaks of these
	}
	for _, inner := range n.Content {
		useBlocks(inner)
	}
}

func (i *Item) setSchema(schema []byte) {
	i.source = SchemaSource(i.target.category, i.target.typ, i.target.version, schema)
	i.Text = indented(i.source)
}

// CompileSchema compiles a JSON Schema that is not stored yet, and so must be within all limits.
func CompileSchema(text []byte) (*upcaster.Schema, error) {
	if err := upcaster.CheckSchemaCost(text); err != nil {
		return nil, err
	}
	// The library takes a relative reference that no id answers for one to the schema itself.
	ids := map[string]bool{}
	for _, m := range idField.FindAllSubmatch(text, -1) {
		ids[path.Base(string(m[1]))] = true
	}
	asFiles := relativeRef.ReplaceAllFunc(text, func(field []byte) []byte {
		if ids[path.Base(string(relativeRef.FindSubmatch(field)[2]))] {
			return field
		}
		return append(relativeRef.ReplaceAll(field, []byte("${1}file:///$2")), field[len(field)-1])
	})
	if len(asFiles) > len(text) {
		if _, err := upcaster.NewSchema(asFiles); err != nil {
			return nil, err
		}
	}
	return upcaster.NewSchema(text)
}

var (
	relativeRef = regexp.MustCompile(`("\$ref"\s*:\s*")([^#":]+)[#"]`)
	idField     = regexp.MustCompile(`"\$?id"\s*:\s*"([^#"]+)`)
)

// CheckStateSchema returns an error if a fold declares its state with an invalid JSON Schema.
func CheckStateSchema(fold *snapshot.Declared) error {
	schema := fold.StateSchema()
	if schema == nil {
		return nil
	}
	if _, err := CompileSchema(schema); err != nil {
		return firn.Errorf(firn.ErrInvalid, "state must be a JSON Schema, as in {type: object, properties: {…}}; %s", strings.ReplaceAll(err.Error(), "\n", "; "))
	}
	return nil
}

// storedSchema returns the text that a file with the same schema has, however a client has written it.
func storedSchema(source []byte) ([]byte, schemaTarget) {
	var fields struct {
		Category, Type string
		Version        uint64
	}
	_ = json.Unmarshal(PlainText(source), &fields) // the store has checked it
	item := Item{target: schemaTarget{fields.Category, fields.Type, fields.Version}}
	if d := (&Document{text: PlainText(source)}); d.parse() == nil && d.Get(string(Schema)) != nil {
		if schema, ok := d.JSON(d.Get(string(Schema)), rawjson.DepthMax); ok {
			item.setSchema(schema)
		}
	}
	if item.Text == nil {
		return indented(PlainText(source)), item.target
	}
	return item.Text, item.target
}

func indented(text []byte) []byte {
	var out bytes.Buffer
	if json.Indent(&out, text, "", "  ") != nil || out.Len() > strictyaml.DocumentBytesMax*9/10 { // an export must load again
		return text
	}
	return append(out.Bytes(), '\n')
}

// withSchemaName adds the name to a schema's text, unless it follows from its events.
func (i *Item) withSchemaName() []byte {
	if i.Name == i.target.name() {
		return i.Text
	}
	return bytes.Replace(i.Text, []byte("{"), fmt.Appendf(nil, "{\n  \"name\": %q,", i.Name), 1)
}
