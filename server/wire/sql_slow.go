package wire

import "github.com/firndb/firn"

// SlowQueriesAre answers the request SlowQueries.
type SlowQueriesAre struct {
	Queries firn.SlowQueries `wire:"inline"`
}

func (*SlowQueriesAre) Kind() Kind { return KindSlowQueriesAre }
