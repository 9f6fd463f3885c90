package peer

import (
	"net"
	"slices"
)

// Anybody who reaches the port can open connections and say nothing. A member finishes its
// handshake at once. So when the port is full, the connection that has been in its handshake
// for longest gives way.

// makeRoom closes that connection, and reports whether there was one. The caller holds mu.
func (p *Port) makeRoom() bool {
	if len(p.greeting) == 0 {
		return false
	}
	oldest := p.greeting[0]
	p.greeting = p.greeting[1:]
	delete(p.open, oldest)
	_ = oldest.Close()
	return true
}

// greeted notes that a connection's handshake has ended.
func (p *Port) greeted(conn net.Conn) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.greeting = slices.DeleteFunc(p.greeting, func(c net.Conn) bool { return c == conn })
}
