package erasure

import (
	"bytes"
	"encoding/json"
	"slices"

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

// The rules of a tenant's erasure are
//
//	{"stream_prefixes": ["invoice-acme-", "order-acme-"]}
//
// It has neither a stream nor a subject, so earlier releases refuse to repeat it.
type tenantRules struct {
	StreamPrefixes []string `json:"stream_prefixes"`
}

// streamPrefixesOf returns the prefixes of a tenant's erasure, or nil.
func streamPrefixesOf(r firn.EraseRequest) []string {
	if r.StreamPrefixes == nil {
		return nil
	}
	return slices.Compact(slices.Sorted(slices.Values(*r.StreamPrefixes)))
}

// CheckRecord returns an ErrInvalid if [Eraser.Again] cannot repeat an erasure.
func CheckRecord(e *firn.Erasure) error {
	r := e.Request()
	r.Prefix = e.Prefix // that of the rules is checked with them
	if err := r.Check(); err != nil {
		return err
	}
	switch {
	case e.ID.IsZero():
		return firn.Errorf(firn.ErrInvalid, "the erasure of the %s has no id", e.Target())
	case len(e.StreamPrefixes) > 0 && !slices.Equal(slices.Sorted(slices.Values(e.StreamPrefixes)), streamPrefixesOf(r)):
		return firn.Errorf(firn.ErrInvalid, "the erasure has the stream prefixes %.64q, but its rules have %.64q", e.StreamPrefixes, streamPrefixesOf(r))
	case e.Subject == "":
		return nil
	case len(e.Rules) == 0:
		return firn.Errorf(firn.ErrInvalid, "the erasure of %q requires rules that specify which fields to replace", e.Subject)
	}
	if _, err := ParseRules(e); err != nil {
		return firn.Errorf(firn.ErrInvalid, "the rules of the erasure of %q cannot be used: %v", e.Subject, err)
	}
	return nil
}
