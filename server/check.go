package server

import "github.com/firndb/firn/server/internal/certs"

// Check returns a configuration with its defaults, or the error for which [Start] would refuse
// it. It reads the certificates and the bucket's key. It uses neither the data directory nor the
// network, so it works beside a running node.
func Check(c Config) (Config, error) {
	if err := c.check(); err != nil {
		return c, err
	}
	n := &Node{config: c}
	if err := n.openBucket(); err != nil || c.TLS == "" {
		return n.config, err
	}
	_, err := certs.Open(c.TLS, c.ID, &n.connections, c.Logger)
	return n.config, err
}
