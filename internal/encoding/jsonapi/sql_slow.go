package jsonapi

import (
	"time"

	"github.com/firndb/firn"
)

// SlowQueries answers GET /v1/sql/slow.
type SlowQueries struct {
	Node        string      `json:"node"`
	ThresholdMS float64     `json:"threshold_ms"` // The duration at which a query counts as slow
	Total       uint64      `json:"total"`        // The number of slow queries since the node started. It keeps the latest 200
	Queries     []SlowQuery `json:"queries"`      // Newest first
}

// SlowQuery is [firn.SlowQuery].
type SlowQuery struct {
	Time      time.Time `json:"time"` // When it ended
	ElapsedMS float64   `json:"elapsed_ms"`
	Result    string    `json:"result"` // `ok`, `cancelled`, or the kind of its error
	Rows      uint64    `json:"rows"`
	User      string    `json:"user"`      // Empty in a store without users
	Client    string    `json:"client"`    // The address of the caller's connection
	Watch     bool      `json:"watch"`     // The query was one run of a watch
	Statement string    `json:"statement"` // With `?` for each literal, and without comments
}

// SlowQueriesOf converts a node's list.
func SlowQueriesOf(all *firn.SlowQueries) SlowQueries {
	list := SlowQueries{Node: all.Node, ThresholdMS: Milliseconds(all.Threshold), Total: all.Total, Queries: []SlowQuery{}}
	for _, q := range all.Latest {
		list.Queries = append(list.Queries, SlowQuery{q.Time, Milliseconds(q.Elapsed), q.Result, q.Rows, q.User, q.Client, q.Watch, q.Statement})
	}
	return list
}
