package firn

import (
	"cmp"
	"fmt"
	"strconv"
)

// Expectation is a condition on a stream that must hold for an append to be
// accepted. The zero Expectation is [Any].
type Expectation struct {
	kind     expectationKind
	revision Revision
}

type expectationKind uint8

// The kinds of expectation. The numbers are stored on disk and sent over the
// wire.
const (
	expectAny expectationKind = iota
	expectNone
	expectExists
	expectRevision
)

var (
	Any    = Expectation{}                   // no condition
	None   = Expectation{kind: expectNone}   // the stream was never written, or is deleted
	Exists = Expectation{kind: expectExists} // the stream exists and is not deleted
)

// At expects the stream's last revision to be r.
func At(r Revision) Expectation { return Expectation{kind: expectRevision, revision: r} }

// JoinExpectations returns what two writes of one append expect of a stream together. Both refer
// to the stream before the append, so it is an ErrInvalid if they differ and neither is [Any].
func JoinExpectations(stream string, a, b Expectation) (Expectation, error) {
	if a != b && a != Any && b != Any {
		return Any, Errorf(ErrInvalid, "the append expects both %s and %s of the stream %.64q; an expectation refers to the stream before the append, so give it once", a.words(), b.words(), stream)
	}
	return cmp.Or(a, b), nil
}

// Exact returns the revision that [At] was given; ok is false for other
// expectations.
func (e Expectation) Exact() (r Revision, ok bool) { return e.revision, e.kind == expectRevision }

// Code returns the expectation as two numbers, for encoding.
// [ExpectationFromCode] is the inverse.
func (e Expectation) Code() (kind uint8, revision uint64) {
	return uint8(e.kind), uint64(e.revision)
}

// ExpectationFromCode is the inverse of [Expectation.Code].
func ExpectationFromCode(kind uint8, revision uint64) (Expectation, error) {
	if kind > uint8(expectRevision) || kind != uint8(expectRevision) && revision != 0 {
		return Expectation{}, Errorf(ErrInvalid, "unknown expectation (kind %d, revision %d)", kind, revision)
	}
	return Expectation{expectationKind(kind), Revision(revision)}, nil
}

// String returns any, none, exists or the revision, as on the command line.
func (e Expectation) String() string {
	switch e.kind {
	case expectAny:
		return "any"
	case expectNone:
		return "none"
	case expectExists:
		return "exists"
	}
	return strconv.FormatUint(uint64(e.revision), 10)
}

// ParseExpectation parses what [Expectation.String] returns.
func ParseExpectation(s string) (Expectation, error) {
	switch s {
	case "any":
		return Any, nil
	case "none":
		return None, nil
	case "exists":
		return Exists, nil
	}
	n, err := strconv.ParseUint(s, 10, 64)
	if err != nil {
		return Expectation{}, Errorf(ErrInvalid, "%q is not a valid expected revision; use any, none, exists or a revision (0, 1, 2 …)", s)
	}
	return At(Revision(n)), nil
}

// words returns the expectation as a part of an error message.
func (e Expectation) words() string {
	switch e.kind {
	case expectAny:
		return "anything"
	case expectNone:
		return "no stream"
	case expectExists:
		return "a live stream"
	}
	return fmt.Sprintf("revision %d", e.revision)
}
