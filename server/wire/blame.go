package wire

import "github.com/firndb/firn"

// Blame asks which events gave the fields of a state their values.
type Blame struct {
	Query firn.BlameQuery `wire:"inline"`
}

func (*Blame) Kind() Kind { return KindBlame }

// BlameIs answers Blame. Its state has all fields except the state's bytes.
type BlameIs struct {
	Blame firn.Blame `wire:"inline"`
}

func (*BlameIs) Kind() Kind { return KindBlameIs }
