package wire

import "time"

// Connections asks who is connected to the node. It answers with ConnectionList frames
// as far as the credit allows, then End.
type Connections struct {
	Credit uint64 // bytes; see Credit
}

func (*Connections) Kind() Kind { return KindConnections }

// ConnectionList is a part of the answer to Connections.
type ConnectionList struct{ Connections []Connection }

// Connection is a caller's open connection to a node.
type Connection struct {
	Door   string // which port it came through, such as "client" or "http"
	Remote string // the caller's address
	Since  time.Time
	User   string // who has signed in last; "": nobody
	Proof  string // "token" or "certificate"
	Serial string // of its certificate, in hexadecimal; "": it has none
}

func (*ConnectionList) Kind() Kind { return KindConnectionList }
