package mapping

import (
	"encoding/hex"
	"encoding/json"
	"strconv"
	"strings"

	"github.com/firndb/firn/internal/connect/cloudevents"
	"github.com/firndb/firn/internal/encoding/jsonline"
)

// printedBytes reads data or metadata that a database's client returned as bytes, and that
// the JSON library of its language has written in its own way.
func (c *conversion) printedBytes(f field, v Value) ([]byte, bool) {
	switch {
	case !c.is(kurrentDB) && !c.is(axon) && !c.is(generic):
		return nil, false
	case v.Kind != JSON:
		b, ok := pythonBytes(v.Text)
		return b, ok && (c.is(kurrentDB) || isDocument(b))
	case !c.is(kurrentDB) && !strings.Contains(v.Text, `"Buffer"`):
		return nil, false
	}
	members, _ := jsonline.Members([]byte(v.Text))
	isBuffer := len(members) == 2 && v.member("type").Text == "Buffer" // of Node.js
	if isBuffer {
		v = v.member("data")
	} else if len(members) > 0 {
		v = typedArray(members)
	}
	b, ok := byteList(v.Text)
	// The same text can be meant as JSON, so something else must say that it is not.
	isBytes := isBuffer || len(b) == 0
	if f == fieldData {
		isBytes = isFalse(c.text(fieldIsJSON)) || !cloudevents.IsJSON(c.text(fieldContentType))
	}
	return b, ok && (isBytes || isDocument(b))
}

// isDocument reports whether b is a JSON object or array.
func isDocument(b []byte) bool { return isStructured(string(b)) && jsonline.Valid(b) }

// bareHex reads JSON or XML in hex without a prefix, as SQL's HEX() writes it.
func bareHex(text string) ([]byte, bool) {
	if isStructured(text) {
		return nil, false
	}
	b, err := hex.DecodeString(text)
	return b, err == nil && (isDocument(b) || len(b) > 2 && b[0] == '<' && b[len(b)-1] == '>')
}

// pythonBytes reads b'…'.
func pythonBytes(text string) (b []byte, ok bool) {
	if len(text) < 3 || text[:2] != `b'` && text[:2] != `b"` || text[len(text)-1] != text[1] {
		return nil, false
	}
	for rest := text[2 : len(text)-1]; rest != ""; {
		char, multibyte, tail, err := strconv.UnquoteChar(rest, text[1])
		if err != nil || multibyte {
			return nil, false
		}
		b, rest = append(b, byte(char)), tail
	}
	return b, true
}

// typedArray turns JavaScript's {"0":123,"1":125} into a list, and any other object into null.
func typedArray(members []jsonline.Member) Value {
	var values []string
	for i, m := range members {
		if m.Name != strconv.Itoa(i) {
			return Value{}
		}
		values = append(values, string(m.Value))
	}
	return Value{"[" + strings.Join(values, ",") + "]", JSON}
}

// byteList reads [123,125]. Java's bytes have a sign.
func byteList(text string) (b []byte, ok bool) {
	var numbers []int16
	if !strings.HasPrefix(text, "[") || json.Unmarshal([]byte(text), &numbers) != nil {
		return nil, false
	}
	for _, n := range numbers {
		if n < -128 || n > 255 {
			return nil, false
		}
		b = append(b, byte(n))
	}
	return b, true
}
