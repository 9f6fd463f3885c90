package upcaster

import (
	"errors"
	"strconv"

	"go.yaml.in/yaml/v3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/rawjson"
	"github.com/firndb/firn/internal/encoding/strictyaml"
)

// reader reads a definition and collects every fault.
type reader struct {
	strictyaml.Reader
	outline bool // see ParseOutline
	numbers firn.Numbers
	lenient bool
}

// number reads a schema version.
func (r *reader) number(n *yaml.Node, what string) uint32 {
	if !r.Plain(n) {
		return 0
	}
	v, err := strconv.ParseUint(n.Value, 10, 31)
	switch {
	case n.Kind != yaml.ScalarNode || n.Tag != "!!int" || err != nil:
		r.Fault(n, "%s must be a schema version, an integer from 1 to 2147483647, not %s", what, strictyaml.Words(n))
	case v == 0:
		r.Fault(n, "%s is 0; events without a schema version count as version 1, so write 1", what)
	}
	return uint32(v)
}

// json returns a YAML value as JSON. Numbers keep their text.
func (r *reader) json(n *yaml.Node) (rawjson.Value, bool) {
	b, ok := r.JSON(n, rawjson.DepthMax/2)
	if !ok {
		return rawjson.Value{}, false
	}
	v, err := rawjson.Parse(b, DefinitionBytesMax)
	if err != nil {
		r.Fault(n, "%v", err)
	}
	return v, err == nil
}

func clip(s string) string { return strictyaml.Clip(s) }

var errNoNumber = errors.New("is not a valid JSON number")

// numberOf parses a text as a JSON number.
func numberOf(text string) (rawjson.Value, error) {
	if text == "" || len(text) > digitsMax {
		return rawjson.Value{}, errNoNumber
	}
	v, err := rawjson.Parse([]byte(text), digitsMax)
	if err != nil || v.Kind() != rawjson.Number || len(v.Bytes()) != len(text) {
		return rawjson.Value{}, errNoNumber
	}
	return v, nil
}
