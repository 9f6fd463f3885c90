package firn

import "time"

// SlowQueriesMax is the number of slow queries that a node keeps.
const SlowQueriesMax = 200

// SlowQueries are the SQL queries that have taken long on one node, since its start.
type SlowQueries struct {
	Node      string
	Threshold time.Duration // from which a query is slow
	Total     uint64        // may be more than are kept
	Latest    []SlowQuery   // the newest first
}

// SlowQuery is one run of a query. It has no argument and no literal, because those may be personal.
type SlowQuery struct {
	Time      time.Time // when it ended
	Elapsed   time.Duration
	Statement string // with ? for each literal, and without comments
	Result    string // "ok", "cancelled", or the name of the error's [Kind]
	Rows      uint64
	User      string // "": the store has no users
	Client    string // its address; "": it is in the node's process
	Watch     bool   // a watch ran it; User and Client are those of the first who watched it
}
