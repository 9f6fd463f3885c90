package wire

import "time"

// Connections asks who is connected to the node. It answers with ConnectionList frames
// as far as the credit allows, then End.
//
//	[credit uint]
type Connections struct {
	Credit uint64 // bytes; see Credit
}

func (*Connections) Kind() Kind { return KindConnections }

func (m *Connections) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *Connections) fields(c *codec) {
	later := c.begin(1)
	c.uint(&m.Credit)
	c.end(later)
}

// ConnectionList is a part of the answer to Connections.
//
//	[array of [door str, remote str, since time, user str, proof str, serial str]]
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

func (m *ConnectionList) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *ConnectionList) fields(c *codec) {
	later := c.begin(1)
	list(c, &m.Connections, anyNumber, func(v *Connection) {
		later := c.begin(6)
		c.string(&v.Door)
		c.string(&v.Remote)
		c.time(&v.Since)
		c.string(&v.User)
		c.string(&v.Proof)
		c.string(&v.Serial)
		c.end(later)
	})
	c.end(later)
}
