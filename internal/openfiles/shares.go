// Package openfiles divides a node's file descriptors, so that connections cannot use up those
// that the Raft log and the store need.
package openfiles

const unlimited = 1 << 24

// Shares are the most descriptors that each user of many may have. What they leave is for the
// Raft log, views, a copy of the store that is being checked, and connections that the node makes.
type Shares struct {
	Tables  int // of the store
	Answers int // of SQL watches, in temporary files
	Peers   int // accepted connections of other nodes
	Clients int // connections on all other ports together
	Excess  int // more of those, which get health checks, the status or a refusal
}

// Divide returns the shares of a limit. Below about 300, their sum may exceed it.
func Divide(limit int) Shares {
	part := func(divisor, least, most int) int { return min(max(limit/divisor, least), most) }
	s := Shares{Tables: part(6, 74, 1513), Answers: part(32, 4, 4096), Peers: part(12, 40, 1024), Excess: part(24, 8, 256)}
	others := part(4, 128, 1024)
	s.Clients = max(limit-others-s.Tables-s.Answers-s.Peers-s.Excess, 32)
	return s
}
