package security

import (
	"crypto/tls"
	"net"
	"net/http"
	"time"

	"github.com/firndb/firn/internal/certificate"
)

// Presented is what a client presents to prove who it is, and where it calls from.
// Doors get it from [FromConnection] or [FromRequest].
type Presented struct {
	Token       string // a bearer token; "": none
	Certificate string // the user that its certificate names; "": none, or the certificate was not verified
	Node        string // the node that its certificate names; it may only add itself to the cluster

	Issued, Expires time.Time // of the certificate
	Local, Remote   string    // the addresses of the connection

	// Door is set by a door whose calls can be answered by a node that does not have the connection.
	Door string `json:"-"`
}

// FromConnection returns what a client presents on a connection. state is nil
// without TLS.
func FromConnection(local, remote net.Addr, state *tls.ConnectionState, token string) Presented {
	p := Presented{Token: token, Certificate: CertificateUser(state), Node: CertificateNode(state), Local: address(local), Remote: address(remote)}
	if p.Certificate != "" {
		leaf := state.VerifiedChains[0][0]
		p.Issued, p.Expires = certificate.Issued(leaf), leaf.NotAfter
	}
	return p
}

// FromRequest returns what a client presents with an HTTP request.
func FromRequest(r *http.Request, token string) Presented {
	local, _ := r.Context().Value(http.LocalAddrContextKey).(net.Addr)
	p := FromConnection(local, nil, r.TLS, token)
	p.Remote = r.RemoteAddr
	return p
}

func address(a net.Addr) string {
	if a == nil {
		return ""
	}
	return a.String()
}

// CertificateUser returns the user that a client's certificate names, after it
// was verified with the authority that the node trusts; "" if there is none.
func CertificateUser(state *tls.ConnectionState) string {
	return certified(state, certificate.User)
}

// CertificateNode is like CertificateUser, for the certificate of a node.
func CertificateNode(state *tls.ConnectionState) string {
	return certified(state, certificate.Node)
}

func certified(state *tls.ConnectionState, kind certificate.Kind) string {
	if state == nil || len(state.VerifiedChains) == 0 {
		return ""
	}
	s, err := certificate.SubjectOf(state.VerifiedChains[0][0])
	if err != nil || s.Kind != kind {
		return ""
	}
	return s.Name
}
