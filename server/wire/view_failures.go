package wire

import "github.com/firndb/firn"

// ViewFailures asks for a page of a view's failures. The node answers with FailureList frames as
// far as the credit allows, then End.
type ViewFailures struct {
	Query  firn.ViewFailureQuery `wire:"inline"`
	Credit uint64                // bytes; see Credit
}

func (*ViewFailures) Kind() Kind { return KindViewFailures }

// FailureList is a part of the answer to ViewFailures.
type FailureList struct{ Failures []firn.ViewFailure }

func (*FailureList) Kind() Kind { return KindFailureList }
