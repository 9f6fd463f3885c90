package strictyaml

import (
	"bytes"
	"encoding/json"
	"regexp"
	"strconv"

	"go.yaml.in/yaml/v3"
)

// jsonString matches a string, and the colon after it if it is a key.
var jsonString = regexp.MustCompile(`("(?:[^"\\]|\\.)*")(?:(\s*)(:))?`)

// Normalize rewrites JSON that the YAML library refuses as YAML with the same values in the same
// lines. The library knows neither \/ nor surrogate pairs, which PHP and Python write.
// Any other text is returned as it is, so that stored definitions keep their meaning.
func Normalize(text []byte) []byte {
	plain := bytes.TrimPrefix(text, []byte("\uFEFF"))
	if !json.Valid(plain) || yaml.Unmarshal(text, new(Node)) == nil {
		return text
	}
	plain = bytes.ReplaceAll(plain, []byte("\t"), []byte(" ")) // none is within a string
	return jsonString.ReplaceAllFunc(plain, func(match []byte) []byte {
		parts := jsonString.FindSubmatch(match)
		quoted, space, colon := parts[1], parts[2], parts[3]
		var value string
		_ = json.Unmarshal(quoted, &value) // it is valid
		return append(append(strconv.AppendQuote(nil, value), colon...), space...)
	})
}
