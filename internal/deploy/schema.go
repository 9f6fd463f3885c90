package deploy

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonline"
	"github.com/firndb/firn/internal/encoding/rawjson"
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

func (i *Item) parseSchema(d *Document) {
	n := d.Get(string(Schema))
	schema, ok := d.JSON(n, rawjson.DepthMax)
	if !ok {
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

func (i *Item) setSchema(schema []byte) {
	i.source = SchemaSource(i.target.category, i.target.typ, i.target.version, schema)
	i.Text = indented(i.source)
}

// CompileSchema compiles a JSON Schema that is not stored yet, and so must be within all limits.
func CompileSchema(text []byte) (*upcaster.Schema, error) {
	if err := upcaster.CheckSchemaCost(text); err != nil {
		return nil, err
	}
	return upcaster.NewSchema(text)
}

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
	if json.Indent(&out, text, "", "  ") != nil {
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
