package aggregate

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"math/big"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client/internal/jsonfield"
)

// Fingerprints are the same in every client; docs/internals/decisions/command-ids.md defines them.
// They are keyed by the command id, which the store never sees.

// targetFingerprint identifies what a decision loads. A stream has no match.
func targetFingerprint(command firn.ID, match firn.Match, stream, category, prefix string) firn.ID {
	var items []string
	for _, item := range match {
		if item.All {
			items = nil
			break
		}
		items = append(items, "["+nameSet(item.Types)+","+nameSet(item.Tags)+"]")
	}
	parts := []string{quoted(stream), quoted(category), quoted(prefix), set(items)}
	return firn.NameID(command, "target["+strings.Join(parts, ",")+"]")
}

func nameSet(names []string) string {
	texts := make([]string, len(names))
	for i, name := range names {
		texts[i] = quoted(name)
	}
	return set(texts)
}

func set(texts []string) string {
	slices.Sort(texts)
	return "[" + strings.Join(slices.Compact(texts), ",") + "]"
}

// inputForms are the fingerprints of an input with the names of its types, and without.
type inputForms struct{ named, unnamed firn.ID }

// fingerprint returns the one that is stored. With names, it has a half of each form, and version 8.
func (f inputForms) fingerprint() firn.ID {
	if f.named == f.unnamed {
		return f.named
	}
	id := f.anyType()
	copy(id[8:], f.named[8:])
	return id
}

// anyType matches a stored input that has the same values, and any names.
func (f inputForms) anyType() (id firn.ID) {
	copy(id[:8], f.unnamed[:])
	id[6] = id[6]&0x0f | 0x80
	return id
}

// input is a command's input in canonical form, with the names of its types and without. The zero value
// is none.
type input struct {
	named, unnamed string
	err            error // why it cannot be compared
}

// inputOf takes the JSON value that an input has at this moment.
func inputOf(given any) input {
	if given == nil {
		return input{}
	}
	text, err := json.Marshal(given)
	if err != nil {
		return input{err: firn.Errorf(firn.ErrInvalid, "the command's input cannot be written as JSON: %v", err)}
	}
	if field := jsonfield.Hidden(reflect.ValueOf(given)); field != "" {
		return input{err: firn.Errorf(firn.ErrInvalid, "the JSON of the command's input lacks %s, so it cannot be compared; export the field, tag it `json:\"-\"`, or give its struct a MarshalJSON method with a value receiver", field)}
	}
	d := json.NewDecoder(bytes.NewReader(text))
	d.UseNumber()
	var value any
	if err := d.Decode(&value); err != nil {
		return input{err: firn.Errorf(firn.ErrInvalid, "the command's input cannot be read as JSON: %v", err)}
	}
	return input{unnamed: canonical(value), named: canonical(jsonfield.Named(reflect.ValueOf(given), value))}
}

// forms returns the input's fingerprints. Those of none are zero.
func (in input) forms(command firn.ID) (inputForms, error) {
	if in.unnamed == "" {
		return inputForms{}, in.err
	}
	if command.IsZero() {
		return inputForms{}, firn.Errorf(firn.ErrInvalid, "the decision has an input but no command id; set one")
	}
	return inputForms{named: firn.NameID(command, "input"+in.named), unnamed: firn.NameID(command, "input"+in.unnamed)}, nil
}

var utcTime = regexp.MustCompile(`^(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)\.(\d*?)0*Z$`)

func canonical(value any) string {
	var parts []string
	switch v := value.(type) {
	case nil:
		return "null"
	case string:
		if m := utcTime.FindStringSubmatch(v); m != nil {
			v = strings.TrimSuffix(m[1]+"."+m[2], ".") + "Z"
		}
		return quoted(v)
	case json.Number:
		return canonicalNumber(string(v))
	case []any:
		for _, item := range v {
			parts = append(parts, canonical(item))
		}
		return "[" + strings.Join(parts, ",") + "]"
	case map[string]any:
		for key, item := range v {
			parts = append(parts, quoted(key)+":"+canonical(item))
		}
		slices.Sort(parts)
		return "{" + strings.Join(parts, ",") + "}"
	}
	return fmt.Sprint(value)
}

// quoted uses hexadecimal, because languages escape and sort other characters differently.
func quoted(text string) string { return `"` + hex.EncodeToString([]byte(text)) + `"` }

func canonicalNumber(text string) string {
	mantissa, power, _ := strings.Cut(strings.ToLower(text), "e")
	whole, fraction, _ := strings.Cut(strings.TrimPrefix(mantissa, "-"), ".")
	digits := strings.TrimLeft(whole+fraction, "0")
	significant := strings.TrimRight(digits, "0")
	if significant == "" {
		return "0"
	}
	exponent := big.NewInt(int64(len(digits) - len(significant) - len(fraction)))
	if given, ok := new(big.Int).SetString(power, 10); ok {
		exponent.Add(exponent, given)
	}
	if mantissa[0] == '-' {
		significant = "-" + significant
	}
	return significant + "e" + exponent.String()
}
