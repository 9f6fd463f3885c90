package firn

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// Request returns the request that selects what the erasure did. It is also right for a record
// that an earlier release has copied, which has its prefixes only in Rules.
func (e *Erasure) Request() EraseRequest {
	var rules struct {
		Prefix         string   `json:"prefix"`
		StreamPrefixes []string `json:"stream_prefixes"`
	}
	if json.Unmarshal(e.Rules, &rules) != nil { // there are none, or they are an array
		rules.Prefix, rules.StreamPrefixes = e.Prefix, e.StreamPrefixes
	}
	r := EraseRequest{Stream: e.Stream, Subject: e.Subject, Prefix: rules.Prefix}
	if len(rules.StreamPrefixes) > 0 {
		r.StreamPrefixes = &rules.StreamPrefixes
	}
	return r
}

// Target is [EraseRequest.Target] of the erasure's request.
func (e *Erasure) Target() string {
	r := e.Request()
	return r.Target()
}

// Target describes what the request selects, in one of these forms:
//
//	stream "person-78"
//	subject "customer:78"
//	subject "customer:78" with the prefix "order-acme-"
//	streams that begin with "invoice-acme-" or "order-acme-"
func (r *EraseRequest) Target() string {
	switch {
	case r.StreamPrefixes != nil:
		quoted := slices.Compact(slices.Sorted(slices.Values(*r.StreamPrefixes)))
		for i := range quoted {
			quoted[i] = strconv.Quote(quoted[i])
		}
		return "streams that begin with " + strings.Join(quoted, " or ")
	case r.Stream != "":
		return fmt.Sprintf("stream %q", r.Stream)
	case r.Prefix != "":
		return fmt.Sprintf("subject %q with the prefix %q", r.Subject, r.Prefix)
	}
	return fmt.Sprintf("subject %q", r.Subject)
}

// ErasurePrefixesMax limits [EraseRequest].StreamPrefixes.
const ErasurePrefixesMax = 256

func (r *EraseRequest) checkStreamPrefixes() error {
	prefixes := *r.StreamPrefixes
	switch {
	case r.Stream+r.Subject+r.Prefix != "":
		return Errorf(ErrInvalid, "stream prefixes erase whole streams, and cannot be combined with a stream, a subject or a subject's prefix")
	case len(prefixes) == 0 || len(prefixes) > ErasurePrefixesMax:
		return Errorf(ErrInvalid, "the erasure has %d stream prefixes; use 1 to %d", len(prefixes), ErasurePrefixesMax)
	case slices.Contains(prefixes, ""):
		return Errorf(ErrInvalid, "an empty stream prefix would erase every stream; use a prefix such as invoice-acme-")
	}
	for _, prefix := range prefixes {
		if err := checkErasurePrefix(prefix); err != nil {
			return err
		}
		// As invoice- beside invoice-acme-: the shorter one has probably lost its end.
		if i := slices.IndexFunc(prefixes, func(p string) bool { return p != prefix && strings.HasPrefix(p, prefix) }); i >= 0 {
			return Errorf(ErrInvalid, "the stream prefix %.64q includes %.64q; leave one of them out", prefix, prefixes[i])
		}
	}
	return nil
}
