package strictyaml

import (
	"bytes"

	"go.yaml.in/yaml/v3"
)

// Category returns the category that a definition names which cannot be read as a
// whole, say since a newer release wrote it; "" where it names none, or where not
// even that can be read.
func Category(text []byte) string {
	// The first release kept UTF-16 as if it were UTF-8: each of the two bytes of its
	// mark became U+FFFD, and a zero stands beside each letter.
	text = bytes.TrimPrefix(text, []byte("\uFFFD\uFFFD"))
	text = bytes.ReplaceAll(text, []byte{0}, nil)
	var d struct{ Category string }
	_ = yaml.Unmarshal(Normalize(text), &d) // what comes of a part that is wrong does not matter
	return d.Category
}
