package kurrent

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"github.com/firndb/firn/internal/encoding/jsonline"
)

// KurrentDB reads metadata with Json.NET, which takes more than JSON: a byte order mark, single
// quotes, names without quotes, a last comma, hexadecimal and octal numbers, a name twice, and
// anything after the object.

var (
	looseToken  = regexp.MustCompile(`(?s)"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|,\s*[}\]]|[\pL\d_$]+\s*:|[\w.+-]+`)
	looseEscape = regexp.MustCompile(`(?s)\\.|["\x00-\x1f]`)
	otherBase   = regexp.MustCompile(`^0([xX][[:xdigit:]]+|[0-7]+)$`)
)

// looseMembers returns the members of such an object in their order, with values in JSON.
func looseMembers(object []byte) ([]jsonline.Member, error) {
	text, _, err := transform.Bytes(unicode.BOMOverride(unicode.UTF8.NewDecoder()), object)
	if err != nil {
		return nil, err
	}
	if !json.Valid(text) {
		text = []byte(looseToken.ReplaceAllStringFunc(string(text), strictToken))
	}
	notObject := errors.New("it is not a JSON object")
	d := json.NewDecoder(bytes.NewReader(text))
	if open, _ := d.Token(); open != json.Delim('{') {
		return nil, notObject
	}
	var members []jsonline.Member
	for d.More() {
		var value json.RawMessage
		name, err := d.Token()
		if err != nil || d.Decode(&value) != nil {
			return nil, notObject
		}
		members = append(members, jsonline.Member{Name: fmt.Sprint(name), Value: value})
	}
	if _, err := d.Token(); err != nil {
		return nil, notObject
	}
	return members, nil
}

// strictToken translates a match of looseToken into JSON.
func strictToken(token string) string {
	switch last := len(token) - 1; {
	case token[0] == '"', token[0] == '\'':
		return `"` + looseEscape.ReplaceAllStringFunc(token[1:last], strictEscape) + `"`
	case token[0] == ',':
		return token[last:]
	case token[last] == ':':
		return `"` + strings.TrimSpace(token[:last]) + `":`
	case token == "undefined", token == "NaN", token == "Infinity", token == "-Infinity":
		return "null"
	case otherBase.MatchString(token):
		if n, err := strconv.ParseUint(token, 0, 64); err == nil {
			return strconv.FormatInt(int64(n), 10)
		}
	}
	return token
}

// strictEscape translates a match of looseEscape into JSON.
func strictEscape(text string) string {
	switch {
	case text == `\'`:
		return "'"
	case text[0] == '\\':
		return text
	}
	return fmt.Sprintf(`\u%04x`, text[0])
}
