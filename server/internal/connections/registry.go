// Package connections keeps track of a node's open connections, below TLS and below
// every protocol. So all doors are listed, share one limit, and lose connections with
// invalid certificates, without doing anything for it.
package connections

import (
	"cmp"
	"crypto/x509"
	"maps"
	"slices"
	"sync"

	"github.com/firndb/firn/server/wire"
)

// Registry has the open connections. The zero value is ready for concurrent use.
type Registry struct {
	mu   sync.RWMutex
	open map[ends]*conn

	limit limit
}

// ends identify a connection.
type ends struct{ local, remote string }

func (r *Registry) find(local, remote string) *conn {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.open[ends{local, remote}]
}

func (r *Registry) all() []*conn {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return slices.Collect(maps.Values(r.open))
}

// SignIn records who uses a connection, and reports whether the user is new on it. Over
// HTTP each request can come from another user, as behind a proxy.
func (r *Registry) SignIn(local, remote, user, proof string) bool {
	c := r.find(local, remote)
	if c == nil {
		return false // another node has passed the request on, and has recorded it
	}
	if before := c.user.Load(); before != nil && *before == (signedIn{user, proof}) {
		return false
	}
	c.user.Store(&signedIn{user, proof})
	_, seen := c.users.LoadOrStore(signedIn{user, proof}, nil)
	if !seen && c.added.Add(1)%usersMax == 0 {
		c.users.Clear()
	}
	return !seen
}

// usersMax bounds the memory of a proxy's connection: an identity provider can name any number of callers.
const usersMax = 10_000

// Door returns the name of the door that a connection came through; "" if it is not here.
func (r *Registry) Door(local, remote string) string {
	if c := r.find(local, remote); c != nil {
		return c.door
	}
	return ""
}

// List returns the connections of callers, the oldest first.
func (r *Registry) List() (list []wire.Connection) {
	for _, c := range r.all() {
		if c.door == betweenNodes {
			continue
		}
		item := wire.Connection{Door: c.door, Remote: c.ends.remote, Since: c.since}
		if u := c.user.Load(); u != nil {
			item.User, item.Proof = u.name, u.proof
		}
		if chain := c.chain.Load(); chain != nil {
			item.Serial = (*chain)[0].SerialNumber.Text(16)
		}
		list = append(list, item)
	}
	slices.SortFunc(list, func(a, b wire.Connection) int {
		return cmp.Or(a.Since.Compare(b.Since), cmp.Compare(a.Remote, b.Remote))
	})
	return list
}

// Certify records the certificates that the other end of a connection has presented.
func (r *Registry) Certify(local, remote string, chain []*x509.Certificate) {
	if c := r.find(local, remote); c != nil && len(chain) > 0 {
		c.chain.Store(&chain)
	}
}

// CloseInvalid closes the connections whose certificates are no longer valid.
func (r *Registry) CloseInvalid(valid func(remote string, chain []*x509.Certificate) bool) {
	for _, c := range r.all() {
		if chain := c.chain.Load(); chain != nil && !valid(c.ends.remote, *chain) {
			c.Close()
		}
	}
}
