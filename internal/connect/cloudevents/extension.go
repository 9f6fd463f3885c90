package cloudevents

import (
	"fmt"
	"mime"
	"regexp"
	"strconv"
	"strings"
	"unicode"

	"github.com/firndb/firn/internal/encoding/jsonline"
)

var attributeName = regexp.MustCompile(`^[a-z0-9]+$`)

// checkExtension says why CloudEvents does not allow an attribute, or nil.
func checkExtension(m *jsonline.Member) error {
	if m.Name == "firnposition" || m.Name == "firnrevision" {
		return nil // older exports have these as numbers of any size
	}
	if !attributeName.MatchString(m.Name) {
		return fmt.Errorf("%.64q is not a valid attribute name; CloudEvents allows only a-z and 0-9", m.Name)
	}
	switch first := m.Value[0]; {
	case first == '"':
		return checkCharacters(m)
	case first == 't', first == 'f':
		return nil
	}
	if _, err := strconv.ParseInt(string(m.Value), 10, 32); err != nil {
		return fmt.Errorf("%s is %.64s; an attribute must be a string, a boolean or an integer from -2147483648 to 2147483647", m.Name, m.Value)
	}
	return nil
}

// checkAttribute refuses a value that CloudEvents does not allow (1.0.2, context attributes).
func checkAttribute(m *jsonline.Member) error {
	switch m.Name {
	case "subject", "dataschema", "datacontenttype":
		text, err := m.String()
		switch {
		case err != nil:
			return err
		case text == "":
			return fmt.Errorf("%s is empty, which CloudEvents does not allow; set a value, or omit it", m.Name)
		case m.Name == "datacontenttype" && !isMediaType(text):
			return fmt.Errorf("datacontenttype is %.64q; %s", text, wantMediaType)
		}
	}
	if m.Value[0] == '"' {
		return checkCharacters(m)
	}
	return nil
}

const wantMediaType = "it must be a media type, like application/json or text/plain"

// isMediaType reports whether a text has a type and a subtype (RFC 2046). Its parameters may be anything.
func isMediaType(text string) bool {
	media, _, _ := mime.ParseMediaType(text)
	return strings.Contains(media, "/")
}

// checkCharacters refuses characters that CloudEvents does not allow in a string
// (1.0.2, type system): control characters, and code points that are no characters.
func checkCharacters(m *jsonline.Member) error {
	text, err := m.String()
	for _, r := range text {
		if unicode.IsControl(r) || unicode.Is(unicode.Noncharacter_Code_Point, r) {
			return fmt.Errorf("%s has the character %U, which CloudEvents does not allow in an attribute", m.Name, r)
		}
	}
	return err
}
