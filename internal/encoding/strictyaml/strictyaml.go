// Package strictyaml reads YAML files with definitions. It accepts one
// document, without repeated keys, anchors, aliases or tags, so that a small
// file cannot expand to a large one. It reports every fault with its line, and
// numbers keep their text.
//
// The package also reads JSON; see [Normalize].
package strictyaml

import (
	"bytes"
	"fmt"
	"io"
	"strconv"
	"strings"
	"unicode/utf8"

	"go.yaml.in/yaml/v3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonline"
	"github.com/firndb/firn/internal/encoding/rawjson"
)

// The limits of a document.
const (
	DocumentBytesMax = 256 << 10
	FaultsMax        = 20   // that one error names
	numberBytesMax   = 1000 // of a number in a value
)

// Node is a part of a document.
type Node = yaml.Node

// Null returns a node without a value.
func Null() *Node { return &Node{Kind: yaml.ScalarNode, Tag: "!!null"} }

// Reader gathers the faults of one document.
type Reader struct {
	faults []string
	more   int // faults beyond those
}

// Fault notes what is wrong with a part of the document. If an argument has a method Line, as a
// syntax error in the part's text does, the fault is in that line of a block.
func (r *Reader) Fault(n *Node, format string, args ...any) {
	if len(r.faults) == FaultsMax {
		r.more++
		return
	}
	r.faults = append(r.faults, fmt.Sprintf("line %d: ", faultyLine(n, args))+fmt.Sprintf(format, args...))
}

// faultyLine looks only into literal blocks, because the other styles do not keep their line breaks.
// Lines are counted from the first that is not blank.
func faultyLine(n *Node, args []any) int {
	for _, arg := range args {
		if inText, ok := arg.(interface{ Line() int }); ok && n.Style&yaml.LiteralStyle != 0 {
			blank := n.Value[:len(n.Value)-len(strings.TrimLeft(n.Value, " \t\n"))]
			return n.Line + strings.Count(blank, "\n") + inText.Line()
		}
	}
	return n.Line
}

// Count returns how many faults there are.
func (r *Reader) Count() int { return len(r.faults) + r.more }

// Err returns all faults as one ErrInvalid, a line each, or nil.
func (r *Reader) Err() error {
	if len(r.faults) == 0 {
		return nil
	}
	return Refused(r.faults, r.more)
}

// Refused returns faults, and the number of those that are not named, as one
// ErrInvalid.
func Refused(faults []string, more int) error {
	text := strings.Join(faults, "\n")
	if more > 0 {
		text += fmt.Sprintf("\nand %d more", more)
	}
	return firn.Errorf(firn.ErrInvalid, "%s", text)
}

// Document returns the root of the one document that the text holds, which
// defines what noun says.
func Document(text []byte, noun string) (*Node, error) {
	root, err := decode(text, "the definition", noun)
	if root == nil && err == nil {
		return nil, firn.Errorf(firn.ErrInvalid, "the definition is empty")
	}
	return root, err
}

// Settings is like [Document], for a file of a node's settings. A file with only comments is an
// empty mapping.
func Settings(text []byte) (*Node, error) {
	root, err := decode(text, "the file", "node")
	if err == nil && (root == nil || root.Tag == "!!null") {
		return &Node{Kind: yaml.MappingNode, Tag: "!!map"}, nil
	}
	return root, err
}

// decode returns nil for a text without a document. Its errors call the text what.
func decode(text []byte, what, noun string) (*Node, error) {
	if len(text) > DocumentBytesMax {
		return nil, firn.Errorf(firn.ErrTooLarge, "%s is %d bytes; the limit is %d", what, len(text), DocumentBytesMax)
	}
	if !utf8.Valid(text) {
		return nil, firn.Errorf(firn.ErrInvalid, "%s is not UTF-8; save it as UTF-8", what)
	}
	d := yaml.NewDecoder(bytes.NewReader(Normalize(text)))
	var root, second Node
	err := d.Decode(&root)
	if err == nil && len(root.Content) == 1 {
		if err = d.Decode(&second); err == nil {
			return nil, firn.Errorf(firn.ErrInvalid, "line %d: found a second YAML document; a file can define only one %s", second.Line, noun)
		}
	}
	switch {
	case err != nil && err != io.EOF:
		return nil, firn.Errorf(firn.ErrInvalid, "%s is not YAML: %s", what, explain(text, err))
	case len(root.Content) != 1:
		return nil, nil
	}
	return root.Content[0], nil
}

// Entry is a key with its value.
type Entry struct {
	Key   string // as it is written, also where YAML would take it for a number
	At    *Node  // the key
	Value *Node
}

// Entries returns what a mapping holds, in the order written.
func (r *Reader) Entries(n *Node, what string) []Entry {
	if !r.Plain(n) {
		return nil
	}
	if n.Kind != yaml.MappingNode {
		r.Fault(n, "%s must be a mapping (key: value), not %s", what, Words(n))
		return nil
	}
	lines := map[string]int{}
	var all []Entry
	for i := 0; i+1 < len(n.Content); i += 2 {
		k := n.Content[i]
		if !r.Plain(k) {
			continue
		}
		if k.Kind != yaml.ScalarNode || k.Tag == "!!merge" {
			r.Fault(k, "a key of %s is %s; keys must be strings", what, Words(k))
			continue
		}
		if line, twice := lines[k.Value]; twice {
			r.Fault(k, "%q occurs twice in %s, first on line %d", Clip(k.Value), what, line)
			continue
		}
		lines[k.Value] = k.Line
		all = append(all, Entry{k.Value, k, n.Content[i+1]})
	}
	return all
}

// Items returns what a list holds.
func (r *Reader) Items(n *Node, what string) []*Node {
	if !r.Plain(n) {
		return nil
	}
	if n.Kind != yaml.SequenceNode {
		r.Fault(n, "%s must be a list, not %s", what, Words(n))
		return nil
	}
	return n.Content
}

// Text returns a scalar that is text.
func (r *Reader) Text(n *Node, what string) (string, bool) {
	if !r.Plain(n) {
		return "", false
	}
	if n.Kind != yaml.ScalarNode || n.Tag == "!!null" {
		r.Fault(n, "%s must be a string, not %s", what, Words(n))
		return "", false
	}
	return n.Value, true
}

// JSON returns a part of the document as compact JSON, which is nested at most so
// deep. Numbers keep their text.
func (r *Reader) JSON(n *Node, depthMax int) (_ []byte, ok bool) { return r.json(nil, n, depthMax) }

func (r *Reader) json(dst []byte, n *Node, depth int) (_ []byte, ok bool) {
	if !r.Plain(n) {
		return dst, false
	}
	if depth == 0 && n.Kind != yaml.ScalarNode {
		r.Fault(n, "the value is nested too deep")
		return dst, false
	}
	switch n.Kind {
	case yaml.ScalarNode:
		return r.scalar(dst, n)
	case yaml.SequenceNode:
		dst, ok = append(dst, '['), true
		for i, item := range n.Content {
			if i > 0 {
				dst = append(dst, ',')
			}
			var fine bool
			dst, fine = r.json(dst, item, depth-1)
			ok = ok && fine
		}
		return append(dst, ']'), ok
	}
	dst, ok = append(dst, '{'), true
	for i, e := range r.Entries(n, "the value") {
		if i > 0 {
			dst = append(dst, ',')
		}
		var fine bool
		dst, fine = r.json(append(jsonline.AppendString(dst, e.Key), ':'), e.Value, depth-1)
		ok = ok && fine
	}
	return append(dst, '}'), ok
}

func (r *Reader) scalar(dst []byte, n *Node) ([]byte, bool) {
	switch n.Tag {
	case "!!null":
		return append(dst, "null"...), true
	case "!!bool":
		return append(dst, strings.ToLower(n.Value)...), true
	case "!!int", "!!float":
		v, err := rawjson.Parse([]byte(n.Value), numberBytesMax)
		if err != nil || v.Kind() != rawjson.Number || len(v.Bytes()) != len(n.Value) {
			r.Fault(n, "%q is not a valid JSON number; put it in quotes if it is a string", Clip(n.Value))
			return dst, false
		}
		return append(dst, n.Value...), true
	}
	return jsonline.AppendString(dst, n.Value), true
}

// Plain refuses anchors and aliases, which make a small text large, and tags.
func (r *Reader) Plain(n *Node) bool {
	switch {
	case n.Kind == yaml.AliasNode || n.Anchor != "":
		r.Fault(n, "anchors and aliases (& and *) are not supported; write the value in full")
	case n.Style&yaml.TaggedStyle != 0:
		r.Fault(n, "the YAML tag %.40s is not supported", n.Tag)
	default:
		return true
	}
	return false
}

// Words says what a part of the document is.
func Words(n *Node) string {
	switch {
	case n.Kind == yaml.MappingNode:
		return "a mapping"
	case n.Kind == yaml.SequenceNode:
		return "a list"
	case n.Tag == "!!null":
		return "nothing"
	}
	return strconv.Quote(Clip(n.Value))
}

// Clip returns as much of a text as fits into a message.
func Clip(s string) string {
	if len(s) > 64 {
		return strings.ToValidUTF8(s[:64], "") + "…"
	}
	return s
}
