package wire

import "github.com/firndb/firn"

// CallerIs answers the request WhoAmI.
type CallerIs struct {
	Caller firn.Caller `wire:"inline"`
}

func (*CallerIs) Kind() Kind { return KindCallerIs }
