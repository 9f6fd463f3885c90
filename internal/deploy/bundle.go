package deploy

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/santhosh-tekuri/jsonschema/v6"

	"github.com/firndb/firn/internal/encoding/rawjson"
)

// Bundler copies into a JSON Schema the parts of other files that it reaches. A node has none, so no
// definition can make it read a file.
type Bundler struct {
	read     func(path string) []File
	compiler *jsonschema.Compiler
	files    []*schemaFile
	searched map[string]bool           // directories
	loaded   map[string]*schemaFile    // by each URL under which the compiler has one
	sources  map[string]source         // of references, by their target
	refs     map[*rawjson.Value]string // to the parts of the current bundle
	defs     rawjson.Value
	err      error
}

type schemaFile struct {
	File
	root    rawjson.Value
	url, id string
	asFiles []string // the references that were resolved from the top of the file
}

type source struct {
	*schemaFile
	field []byte
}

var (
	outerRef  = regexp.MustCompile(`"\$ref"\s*:\s*"[^#"][^"]*"`)
	typeNames = regexp.MustCompile(`^(\[|"(object|array|string|number|integer|boolean|null)")`)
	notInKey  = regexp.MustCompile(`[^\pL\pN_.-]`)

	withSchemas = strings.Fields("not allOf anyOf oneOf if then else items prefixItems additionalItems contains additionalProperties propertyNames unevaluatedItems unevaluatedProperties")
	withNames   = strings.Fields("properties patternProperties dependencies dependentSchemas")
	withPlaces  = strings.Fields("$schema $id id $anchor $dynamicAnchor $recursiveAnchor $defs definitions")
	firstDraft  = map[string]int{
		"const": 6, "contains": 6, "propertyNames": 6, "examples": 6, "if": 7, "then": 7, "else": 7, "deprecated": 2019, "dependentRequired": 2019,
		"dependentSchemas": 2019, "minContains": 2019, "maxContains": 2019, "unevaluatedItems": 2019, "unevaluatedProperties": 2019, "prefixItems": 2020,
	}
)

// NewBundler takes a function that reads a file, or those of a directory, as far as it can.
func NewBundler(read func(path string) []File) *Bundler {
	b := &Bundler{read: read, compiler: jsonschema.NewCompiler(), searched: map[string]bool{}, loaded: map[string]*schemaFile{}, sources: map[string]source{}}
	b.compiler.DefaultDraft(jsonschema.Draft2020)
	b.compiler.UseLoader(b)
	b.compiler.UseRegexpEngine(func(string) (jsonschema.Regexp, error) { return new(regexp.Regexp), nil }) // only those of a bundle count
	return b
}

func parseSchemaFile(file File) *schemaFile {
	root, _ := rawjson.Parse(file.Text, len(file.Text)) // the compiler reports what is not JSON
	id := cmp.Or(member(&root, "$id").Text(), member(&root, "id").Text())
	return &schemaFile{File: file, root: root, url: fileURL(file.Path), id: strings.TrimSuffix(id, "#")}
}

func fileURL(name string) string {
	abs, _ := filepath.Abs(name)
	return (&url.URL{Scheme: "file", Path: path.Join("/", filepath.ToSlash(cmp.Or(abs, name)))}).String()
}

func member(v *rawjson.Value, key string) *rawjson.Value {
	return cmp.Or(v.Member(rawjson.NewName(key)), new(rawjson.Value))
}

// Add takes a file if it is JSON and no definition, so that references can name it by its id.
func (b *Bundler) Add(file File) bool {
	f := parseSchemaFile(file)
	has := func(key Kind) bool { return member(&f.root, string(key)).Kind() != rawjson.None }
	isDefinition := slices.ContainsFunc(kinds, has) || has("absent") || f.id == editorSchemaID
	isBare := b != nil && !isDefinition && (f.root.Kind() == rawjson.Object || f.root.Kind() == rawjson.Bool)
	if isBare && !slices.ContainsFunc(b.files, func(other *schemaFile) bool { return other.url == f.url }) {
		b.files = append(b.files, f)
	}
	return isBare
}

// LooksLikeSchema tells an unused schema from a definition with a misspelt key.
func LooksLikeSchema(file File) bool {
	root := &parseSchemaFile(file).root
	has := func(key string) bool { return member(root, key).Kind() != rawjson.None }
	return typeNames.Match(member(root, "type").Bytes()) || slices.ContainsFunc(strings.Fields("$schema $id $ref $defs definitions properties allOf anyOf oneOf enum const"), has)
}

// Uses reports whether a schema has reached a file that was added.
func (b *Bundler) Uses(file File) bool {
	return slices.ContainsFunc(slices.Collect(maps.Values(b.loaded)), func(f *schemaFile) bool { return f.Path == file.Path })
}

// find returns the files that have a URL as their id or path.
func (b *Bundler) find(address string) []*schemaFile {
	name, _ := jsonschema.FileLoader{}.ToFile(address)
	isJSON, byPath := strings.EqualFold(filepath.Ext(name), ".json"), fileURL(name)
	found := slices.DeleteFunc(slices.Clone(b.files), func(f *schemaFile) bool { return f.id != address && f.url != byPath })
	if isJSON && len(found) == 0 {
		for _, file := range b.read(name) {
			found = append(found, parseSchemaFile(file))
		}
		b.files = append(b.files, found...)
	}
	return found
}

// withID returns the files that have an id, and prefers those in or below the directory of the referring file.
func (b *Bundler) withID(id string, from *schemaFile) []*schemaFile {
	dir := filepath.Dir(from.Path)
	if !b.searched[dir] {
		b.searched[dir] = true
		for _, file := range b.read(dir) {
			b.Add(file)
		}
	}
	all, prefix := slices.DeleteFunc(slices.Clone(b.files), func(f *schemaFile) bool { return f.id != id }), fileURL(dir)+"/"
	if near := slices.DeleteFunc(slices.Clone(all), func(f *schemaFile) bool { return !strings.HasPrefix(f.url, prefix) }); len(near) > 0 {
		return near
	}
	return all
}

// target returns the URL of the file that a reference means. That is the file at its path, unless exactly
// one other has the id that it resolves to. So ids need not match the places of their files.
func (b *Bundler) target(f *schemaFile, ref string) string {
	byPath, id, hasBase := resolve(f.url, ref), ref, strings.Contains(f.id, "://")
	if hasBase {
		id = resolve(f.id, ref)
	}
	isThere := strings.HasPrefix(byPath, "file:") && len(b.find(byPath)) > 0
	if isThere && (!hasBase || b.find(byPath)[0].id == id) {
		return byPath
	}
	if found := b.withID(id, f); len(found) == 1 {
		return found[0].url
	}
	if isThere || !hasBase {
		return byPath
	}
	return id // a part of the file may have it
}

// Load is the compiler's loader.
func (b *Bundler) Load(address string) (any, error) {
	found := b.find(address)
	if len(found) == 0 {
		return nil, errors.New("no .json file has this path or $id, and nothing is downloaded; correct it, or save the schema as a .json file")
	}
	if i := slices.IndexFunc(found, func(f *schemaFile) bool { return !bytes.Equal(f.root.Bytes(), found[0].root.Bytes()) }); i > 0 {
		return nil, fmt.Errorf("both %s and %s have this $id; change one", found[0].Path, found[i].Path)
	}
	return b.document(address, found[0])
}

// document returns a file for the compiler, with the targets of its references.
func (b *Bundler) document(address string, f *schemaFile) (any, error) {
	if _, err := rawjson.Parse(f.Text, len(f.Text)); err != nil {
		return nil, fmt.Errorf("%s: %w", f.Path, err)
	}
	b.loaded[address] = f
	return jsonschema.UnmarshalJSON(bytes.NewReader(outerRef.ReplaceAllFunc(f.Text, func(field []byte) []byte {
		var text string
		_ = json.Unmarshal(field[bytes.IndexByte(field, ':')+1:], &text) // the file is JSON
		ref, fragment, _ := strings.Cut(text, "#")
		target, from := b.target(f, ref), source{f, field}
		if strings.HasPrefix(target, "file:") {
			f.asFiles, field = append(f.asFiles, ref), fmt.Appendf(nil, `"$ref":%q`, target+"#"+fragment)
		}
		b.sources[target], b.sources[target+"#"+fragment] = from, from
		return field
	})))
}

func resolve(base, ref string) string {
	if u, err := url.Parse(base); err == nil {
		if u, err = u.Parse(ref); err == nil {
			return u.String()
		}
	}
	return ref // the compiler reports it
}

// Bundle returns a schema that is in a file, with the parts that it reaches under $defs, in draft 2020-12.
// One that needs no other file stays as it is, and one with only a $ref becomes its target.
func (b *Bundler) Bundle(file File) ([]byte, error) {
	if b == nil || !outerRef.Match(file.Text) || isComplete(file.Text) {
		return file.Text, nil
	}
	f := parseSchemaFile(file)
	address := f.url
	if !slices.ContainsFunc(b.find(address), func(whole *schemaFile) bool { return bytes.Equal(whole.Text, f.Text) }) {
		address += fmt.Sprint("?", len(b.loaded)) // a file can have several schemas
		document, err := b.document(address, f)
		if err = cmp.Or(err, b.compiler.AddResource(address, document)); err != nil {
			return nil, err
		}
	}
	root, err := b.compiler.Compile(address)
	if err != nil {
		return nil, b.explain(err, f)
	}
	if f.root.Len() == 1 && root.Ref != nil && b.loaded[strings.Split(root.Ref.Location, "#")[0]] != nil {
		root = root.Ref
	}
	v, _ := b.part(root.Location)
	if strings.HasSuffix(root.Location, "#") && isComplete(v.Bytes()) {
		return v.Bytes(), nil
	}
	b.refs, b.defs, b.err = map[*rawjson.Value]string{v: "#"}, rawjson.EmptyObject(), nil
	out := b.copy(v, root.Location)
	if b.defs.Len() > 0 {
		out.SetMember(rawjson.NewName("$defs"), b.defs)
	}
	return out.Bytes(), b.err
}

func isComplete(schema []byte) bool {
	_, err := CompileSchema(schema)
	return err == nil
}

// explain names the reference that failed, and its place unless it is in a definition.
func (b *Bundler) explain(err error, inline *schemaFile) error {
	var from source
	if e, ok := errors.AsType[*jsonschema.LoadURLError](err); ok && b.sources[e.URL].field != nil {
		from, err = b.sources[e.URL], e.Err
	} else if e, ok := errors.AsType[*jsonschema.JSONPointerNotFoundError](err); ok && b.sources[e.URL].field != nil {
		from, err = b.sources[e.URL], errors.New("the file has no such part; correct what follows the #")
	} else {
		return errors.New(strings.NewReplacer(fileURL(".")+"/", "", "\n", " ").Replace(err.Error()) + "; correct the schema, and give each file a $schema unless it is of draft 2020-12")
	}
	if before, _, _ := bytes.Cut(from.Text, from.field); from.schemaFile != inline {
		return fmt.Errorf("%s:%d: %s: %w", from.Path, 1+bytes.Count(before, []byte("\n")), from.field, err)
	}
	return fmt.Errorf("%s: %w", from.field, err)
}

// part returns nil for a part of a metaschema, which every compiler has.
func (b *Bundler) part(location string) (v *rawjson.Value, name string) {
	address, fragment, _ := strings.Cut(location, "#")
	fragment, _ = url.PathUnescape(fragment) // the compiler has escaped it
	pointer, err := rawjson.ParsePointer(fragment)
	if f := b.loaded[address]; f != nil && err == nil {
		file := strings.TrimSuffix(strings.TrimSuffix(filepath.Base(f.Path), ".json"), ".schema")
		return f.root.Get(pointer), notInKey.ReplaceAllString(path.Base(file+fragment), "_")
	}
	return nil, ""
}

// refTo adds a part under its name, unless the bundle has it.
func (b *Bundler) refTo(location string) string {
	v, name := b.part(location)
	if v != nil && b.refs[v] == "" {
		key := name
		for i := 2; key == "" || member(&b.defs, key).Kind() != rawjson.None; i++ {
			key = fmt.Sprint(name, i)
		}
		b.refs[v] = "#/$defs/" + key
		b.defs.SetMember(rawjson.NewName(key), rawjson.NullValue) // the parts that it reaches need other keys
		b.defs.SetMember(rawjson.NewName(key), b.copy(v, location))
	}
	return cmp.Or(b.refs[v], location)
}

// checkOwnBase refuses a part whose id gives its references another base than document has used.
func (b *Bundler) checkOwnBase(v *rawjson.Value, location string) error {
	address, place, _ := strings.Cut(location, "#")
	id, _, _ := strings.Cut(member(v, "$id").Text(), "#")
	if place == "" || !strings.Contains(id, "/") {
		return nil
	}
	for _, m := range relativeRef.FindAllSubmatch(v.Bytes(), -1) {
		if f := b.loaded[address]; slices.Contains(f.asFiles, string(m[2])) {
			return fmt.Errorf("%s: the part %s has its own $id and a relative $ref; move it to a file of its own", f.Path, place)
		}
	}
	return nil
}

// copy returns a schema, or a list of them, as draft 2020-12 says it.
func (b *Bundler) copy(v *rawjson.Value, location string) rawjson.Value {
	out := v.Closed()
	for i := 0; v.Item(i) != nil; i++ {
		*out.Item(i) = b.copy(v.Item(i), fmt.Sprint(location, "/", i))
	}
	if v.Kind() != rawjson.Object {
		return out
	}
	s, err := b.compiler.Compile(location)
	if b.err = cmp.Or(b.err, err); err != nil {
		return out
	}
	b.err = cmp.Or(b.err, b.checkOwnBase(v, location))
	for name, field := range v.Members() {
		switch key := name.String(); {
		case key == "$ref" && s.Ref != nil:
			out.SetMember(name, rawjson.Text(b.refTo(s.Ref.Location)))
		case s.DraftVersion < firstDraft[key], slices.Contains(withPlaces, key), s.DraftVersion < 2019 && s.Ref != nil && key != "title" && key != "description":
			out.RemoveMember(name)
		case slices.Contains(withSchemas, key):
			out.SetMember(name, b.copy(field, location+"/"+key))
		case slices.Contains(withNames, key):
			for inner, schema := range field.Members() {
				out.Member(name).SetMember(inner, b.copy(schema, location+"/"+key+"/"+url.PathEscape(rawjson.EscapeToken(inner.String()))))
			}
		}
	}
	if member(v, "items").Kind() == rawjson.Array {
		out.RenameMember(rawjson.NewName("items"), rawjson.NewName("prefixItems"))
		out.RenameMember(rawjson.NewName("additionalItems"), rawjson.NewName("items"))
	}
	for bound, exclusive := range map[string]string{"minimum": "exclusiveMinimum", "maximum": "exclusiveMaximum"} {
		if s.DraftVersion == 4 && string(new(out.RemoveMember(rawjson.NewName(exclusive))).Bytes()) == "true" {
			out.RenameMember(rawjson.NewName(bound), rawjson.NewName(exclusive))
		}
	}
	return out
}
