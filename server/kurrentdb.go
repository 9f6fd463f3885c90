package server

import (
	"crypto/tls"
	"net"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/kurrent"
	"github.com/firndb/firn/server/wire"
)

// serveKurrentDB answers KurrentDB's clients.
func (n *Node) serveKurrentDB(l net.Listener) (doorServer, error) {
	return kurrent.Serve(l, n.service.Guard(), kurrent.Options{
		Limits: n.config.Limits.wire().Lower(wire.DefaultLimits()), MaxConnections: n.config.MaxConnections,
		TLS: n.clientTLS("h2"), Dial: n.env.Clients.Dial, DialTLS: func() *tls.Config { return n.secure.Dial(nil) }, Logger: n.log,
		ShowDeleted: n.config.KurrentDBShowDeleted,
	}), nil
}

func (c *Config) groupWithDeleted(g *firn.Group) bool {
	return c.KurrentDBShowDeleted && kurrent.FollowsAll(g)
}
