package mapping

import (
	"encoding/base64"
	"errors"
	"fmt"
	"math/big"
	"regexp"
	"strings"
	"time"
	"unicode/utf8"

	"go.yaml.in/yaml/v3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonline"
)

const yamlDepthMax = 128

var (
	rubyDecimal      = regexp.MustCompile(`^-?0\.\d{1,99}[eE]-?\d\d?$`)
	unsignedExponent = regexp.MustCompile(`^-?[\d.]+[eE]\d+$`)
	rubyTime         = regexp.MustCompile(`^\d{4}-\d\d-\d\d \d\d:`)
)

// rubyToJSON converts YAML as Ruby writes it. Symbols, times and decimals become strings, and
// objects lose their class.
func rubyToJSON(text string) ([]byte, error) {
	var document yaml.Node
	if err := yaml.Unmarshal([]byte(text), &document); err != nil {
		return nil, fmt.Errorf("neither JSON nor YAML: %w", err)
	}
	return appendRuby(nil, &document, 0)
}

func appendRuby(dst []byte, n *yaml.Node, depth int) (_ []byte, err error) {
	if depth > yamlDepthMax || len(dst) > firn.EventBytesMax { // aliases can repeat without end
		return nil, fmt.Errorf("converted to JSON, the YAML is nested more than %d levels deep or exceeds %d bytes", yamlDepthMax, firn.EventBytesMax)
	}
	switch n.Kind {
	case yaml.DocumentNode:
		return appendRuby(dst, n.Content[0], depth)
	case yaml.AliasNode:
		return appendRuby(dst, n.Alias, depth+1)
	case yaml.ScalarNode:
		return append(dst, rubyScalar(n).json()...), nil
	}
	if utc := utcOf(n); utc != nil {
		return appendRuby(dst, utc, depth+1)
	}
	brackets, stride := "[]", 1
	if n.Kind == yaml.MappingNode {
		brackets, stride = "{}", 2
	}
	dst = append(dst, brackets[0])
	for i := 0; i < len(n.Content); i += stride {
		if i > 0 {
			dst = append(dst, ',')
		}
		if key := n.Content[i]; n.Kind == yaml.MappingNode {
			if key.Kind != yaml.ScalarNode {
				return nil, errors.New("the YAML has a non-string key, which JSON does not support")
			}
			dst = append(jsonline.AppendString(dst, rubyScalar(key).Text), ':')
		}
		if dst, err = appendRuby(dst, n.Content[i+stride-1], depth+1); err != nil {
			return nil, err
		}
	}
	return append(dst, brackets[1]), nil
}

// utcOf returns the moment of Rails' time with a zone, and nil for any other node. The member
// "time" of such an object is the local time, written as if it were UTC.
func utcOf(n *yaml.Node) *yaml.Node {
	for i := 0; n.Tag == "!ruby/object:ActiveSupport::TimeWithZone" && i+1 < len(n.Content); i += 2 {
		if n.Content[i].Value == "utc" {
			return n.Content[i+1]
		}
	}
	return nil
}

// plainDecimal writes 0.1001e3 as 100.1.
func plainDecimal(text string) string {
	if !rubyDecimal.MatchString(text) {
		return text
	}
	r, _ := new(big.Rat).SetString(text)
	decimals, _ := r.FloatPrec()
	return r.FloatString(max(1, decimals))
}

func rubyScalar(n *yaml.Node) Value {
	text := n.Value
	switch {
	case n.Tag == "!ruby/object:BigDecimal":
		text = plainDecimal(text[strings.IndexByte(text, ':')+1:]) // after the precision
	case n.Tag == "!binary" || n.Tag == "!!binary":
		if b, err := base64.StdEncoding.DecodeString(text); err == nil && utf8.Valid(b) {
			text = string(b) // other bytes stay in base64
		}
	case unsignedExponent.MatchString(text): // a string to Ruby
	case n.Style != 0: // quoted or tagged
	case n.Tag == "!!null":
		return Value{}
	case jsonline.Valid([]byte(text)) && (strings.Contains(text, ".") || n.Tag == "!!bool" || isDigits(strings.TrimPrefix(text, "-"))):
		return Value{text, JSON} // to Ruby, 12e3 is a string
	case strings.HasPrefix(text, ":"):
		text = strings.Trim(text[1:], `"`)
	case rubyTime.MatchString(text):
		if t, err := time.Parse("2006-01-02 15:04:05 Z07:00", text); err == nil {
			text = t.Format(time.RFC3339Nano)
		}
	}
	return Value{text, String}
}
