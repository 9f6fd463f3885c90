package server

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/console"
	"github.com/firndb/firn/server/internal/web"
)

// HTTPConfig says which hosts, web pages and proxies the HTTP port trusts.
type HTTPConfig struct {
	// Hosts are the names under which the port is reached, besides loopback. If there
	// are any, or the store has no users and listens on loopback, requests for other
	// names are refused.
	Hosts []string

	// CORSOrigins are origins, like https://shop.example, whose pages may call with an
	// Authorization header.
	CORSOrigins []string

	// TrustProxy makes links follow X-Forwarded-Proto, -Host and -Prefix.
	TrustProxy bool
}

func (c *HTTPConfig) check() (faults []error) {
	for _, host := range c.Hosts {
		if host == "" || strings.ContainsAny(host, "/* ") {
			faults = append(faults, fmt.Errorf("%.80q is not a valid HTTP host; use a name like firn.example, without scheme, path or wildcard", host))
		}
	}
	for _, origin := range c.CORSOrigins {
		u, err := url.Parse(origin)
		if err != nil || u.Host == "" || strings.Contains(origin, "*") || origin != strings.ToLower(u.Scheme+"://"+u.Host) {
			faults = append(faults, fmt.Errorf("%.80q is not a valid CORS origin; use the form that browsers send, like https://shop.example:8443, without path or wildcard", origin))
		}
	}
	return faults
}

// serveHTTP answers HTTP: the API, health and metrics.
func (n *Node) serveHTTP(l net.Listener) (doorServer, error) {
	h := n.startHTTP()
	n.running.Go(func() {
		if err := h.Serve(l); err != nil {
			n.fail(err)
		}
	})
	return h, nil
}

// answerForOthers lets a node without an HTTP port answer the HTTP requests that
// other nodes pass to their leader.
func (n *Node) answerForOthers() error {
	if listen := &n.config.Listen; listen.HTTP == "" && listen.Client != "" {
		n.doors = append(n.doors, door{"HTTP", n.startHTTP(), httpCloseTimeout})
	}
	return nil
}

// startHTTP returns an HTTP server that answers other nodes already.
func (n *Node) startHTTP() *web.Door {
	c := &n.config
	h := web.New(n.service.Guard(), n.metrics, web.Options{
		BodyBytes: c.Limits.FrameBytes, EventBytes: c.Limits.EventBytes, AppendEvents: c.Limits.AppendEvents,
		Loopback: isLoopback(c.Listen.HTTP), Advertised: c.Advertise.HTTP,
		Hosts: c.HTTP.Hosts, CORSOrigins: c.HTTP.CORSOrigins, TrustProxy: c.HTTP.TrustProxy,
		TLS: n.clientTLS("h2", "http/1.1"), DialNode: n.dialTunnel, Console: n.newConsole, Logger: n.log,
	})
	tunnels := n.peer.Tunnels()
	n.running.Go(func() { h.ServeNodes(tunnels) })
	return h
}

func (n *Node) newConsole(api http.Handler) http.Handler {
	if n.issuers == nil {
		return console.New(api, nil, n.env.TestClock)
	}
	return console.New(api, n.issuers, n.env.TestClock)
}

func (n *Node) dialTunnel(ctx context.Context, id string) (net.Conn, error) {
	r, err := n.current()
	if err != nil {
		return nil, err
	}
	for _, member := range r.raft.Status().Nodes {
		if member.ID == id {
			return n.peer.DialTunnel(ctx, id, member.Peer)
		}
	}
	return nil, firn.Errorf(firn.ErrUnavailable, "this node does not know the address of node %s yet; try again", id)
}
