package wire

import "github.com/firndb/firn"

// Subscribe asks for the events from a point on, including future ones. The
// node answers with Events and Marks frames, in order, as far as the credit
// allows, until the call is cancelled or ends with an Error.
type Subscribe struct {
	Query  firn.Query // see Read
	Credit uint64     // bytes; see Credit

	Erasures bool `wire:"optional"` // the client knows firn.ErasureMark; otherwise it gets a checkpoint

	// These belong to the query, whose layout Read shares.
	Began        firn.Beginning `wire:"since=2"`
	AcceptMissed bool           `wire:"since=2"`
}

func (*Subscribe) Kind() Kind { return KindSubscribe }
