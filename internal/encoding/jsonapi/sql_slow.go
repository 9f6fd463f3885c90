package jsonapi

import (
	"time"

	"github.com/firndb/firn"
)

// SlowQueries answers GET /v1/sql/slow.
type SlowQueries struct {
	Node        string      `json:"node"`
	ThresholdMS float64     `json:"threshold_ms"`
	Total       uint64      `json:"total"`
	Queries     []SlowQuery `json:"queries"`
}

// SlowQuery is [firn.SlowQuery].
type SlowQuery struct {
	Time      time.Time `json:"time"`
	ElapsedMS float64   `json:"elapsed_ms"`
	Result    string    `json:"result"`
	Rows      uint64    `json:"rows"`
	User      string    `json:"user"`
	Client    string    `json:"client"`
	Watch     bool      `json:"watch"`
	Statement string    `json:"statement"`
}

// SlowQueriesOf converts a node's list.
func SlowQueriesOf(all *firn.SlowQueries) SlowQueries {
	list := SlowQueries{Node: all.Node, ThresholdMS: Milliseconds(all.Threshold), Total: all.Total, Queries: []SlowQuery{}}
	for _, q := range all.Latest {
		list.Queries = append(list.Queries, SlowQuery{q.Time, Milliseconds(q.Elapsed), q.Result, q.Rows, q.User, q.Client, q.Watch, q.Statement})
	}
	return list
}
