package wire

import "github.com/firndb/firn"

// Outstanding asks what is yet to happen for a stream.
type Outstanding struct {
	Query firn.OutstandingQuery `wire:"inline"`
}

func (*Outstanding) Kind() Kind { return KindOutstanding }

// OutstandingIs answers Outstanding.
type OutstandingIs struct {
	Outstanding firn.Outstanding `wire:"inline"`
}

func (*OutstandingIs) Kind() Kind { return KindOutstandingIs }
