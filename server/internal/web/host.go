package web

import (
	"net"
	"slices"
	"strings"

	"github.com/firndb/firn"
)

// checkHost refuses a request for a name that is not this node's. A web page can have
// its own name resolve to the node's address (DNS rebinding), and is then of the same
// origin.
func (d *Door) checkHost(host string) error {
	name := hostName(host)
	ip := net.ParseIP(name)
	switch {
	case name == "", name == "localhost", strings.HasSuffix(name, ".localhost"), ip.IsLoopback():
	case !d.checksHosts():
	case slices.ContainsFunc(d.o.Hosts, func(h string) bool { return hostName(h) == name }):
	case name == hostName(d.o.Advertised), ip != nil && !d.o.Loopback: // redirects, probes and scrapes
	default:
		return firn.Errorf(firn.ErrForbidden, "this node does not accept the host name %.255q; to allow it, start the node with --http-host and that name", name)
	}
	return nil
}

func (d *Door) checksHosts() bool { return len(d.o.Hosts) > 0 || d.o.Loopback && !d.guard.HasUsers() }

// hostName returns a host without its port, in the form in which names are compared.
func hostName(host string) string {
	if name, _, err := net.SplitHostPort(host); err == nil {
		host = name
	}
	return strings.ToLower(strings.TrimSuffix(strings.Trim(host, "[]"), "."))
}
