package erasure

import (
	"bytes"
	"encoding/json"

	"github.com/firndb/firn"
	"github.com/firndb/firn/upcaster"
)

// The recorded rules of an erasure are an array of upcasters. With a prefix they are
//
//	{"prefix": "north-", "upcasters": [...]}
//
// Earlier releases drop the field Prefix when they list or copy an erasure, but keep its rules. They
// refuse to erase by rules that are no array. So the prefix is neither lost nor ignored.
type prefixedRules struct {
	Prefix    string          `json:"prefix"`
	Upcasters json.RawMessage `json:"upcasters"`
}

func encodeRules(rules *upcaster.Personal, prefix string) (json.RawMessage, error) {
	text, err := json.Marshal(rules)
	if err != nil || prefix == "" {
		return text, err
	}
	return json.Marshal(prefixedRules{prefix, text})
}

// splitRules takes all that it does not understand for upcasters, whose parser then refuses it.
func splitRules(text json.RawMessage) (r prefixedRules) {
	d := json.NewDecoder(bytes.NewReader(text))
	d.DisallowUnknownFields()
	if err := d.Decode(&r); err != nil || r.Prefix == "" {
		return prefixedRules{Upcasters: text}
	}
	return r
}

// PrefixOf returns the prefix of a recorded erasure, also if an earlier release has copied it.
func PrefixOf(e *firn.Erasure) string { return splitRules(e.Rules).Prefix }

// ParseRules returns the rules of a subject's recorded erasure. The error is an ErrInvalid.
func ParseRules(e *firn.Erasure) (*upcaster.Personal, error) {
	r := splitRules(e.Rules)
	if e.Prefix != "" && e.Prefix != r.Prefix {
		return nil, firn.Errorf(firn.ErrInvalid, "the erasure has the prefix %.64q, but its rules have %.64q", e.Prefix, r.Prefix)
	}
	return upcaster.ParsePersonal(r.Upcasters)
}
