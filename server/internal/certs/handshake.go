package certs

import (
	"crypto/tls"
	"crypto/x509"
	"net"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/certificate"
)

// Each handshake uses the latest files, so the configuration is made for each
// one. Sessions are never resumed, because an expired or replaced certificate
// would stay valid.

// Clients returns the configuration of a port for clients with its protocols
// (ALPN). A client need not have a certificate, but if it does, it must be a
// valid one of a node or a user. What a client without one may do is decided
// elsewhere. A client that asks for another protocol is refused: it has reached
// the wrong port.
func (c *Certificates) Clients(protocols ...string) *tls.Config {
	return c.listening(tls.VerifyClientCertIfGiven, func(state tls.ConnectionState) error {
		if len(state.PeerCertificates) == 0 {
			return nil
		}
		_, err := certificate.SubjectOf(state.PeerCertificates[0])
		return err
	}, protocols...)
}

// Accept returns the configuration for a connection from another node.
func (c *Certificates) Accept() *tls.Config {
	return c.listening(tls.RequireAndVerifyClientCert, func(state tls.ConnectionState) error {
		_, err := c.Node(state)
		return err
	})
}

func (c *Certificates) listening(auth tls.ClientAuthType, verify func(tls.ConnectionState) error, protocols ...string) *tls.Config {
	return &tls.Config{
		MinVersion: tls.VersionTLS13,
		GetConfigForClient: func(hello *tls.ClientHelloInfo) (*tls.Config, error) {
			l := c.now.Load()
			return &tls.Config{
				MinVersion: tls.VersionTLS13, SessionTicketsDisabled: true,
				Certificates: []tls.Certificate{l.own}, ClientCAs: l.roots,
				ClientAuth: auth, NextProtos: protocols,
				VerifyConnection: func(state tls.ConnectionState) error {
					if err := verify(state); err != nil {
						return err
					}
					return c.admit(hello.Conn, state.VerifiedChains)
				},
			}, nil
		},
	}
}

// Dial returns the configuration for a connection to another node. It accepts
// every node's certificate at any address, because nodes are identified by id
// and may move. conn may be nil for a short connection.
func (c *Certificates) Dial(conn net.Conn) *tls.Config {
	l := c.now.Load()
	return &tls.Config{
		MinVersion:   tls.VersionTLS13,
		Certificates: []tls.Certificate{l.own},
		// InsecureSkipVerify turns off the check of the address's host name.
		// VerifyConnection does the other checks.
		InsecureSkipVerify: true,
		VerifyConnection: func(state tls.ConnectionState) error {
			if len(state.PeerCertificates) == 0 {
				return firn.Errorf(firn.ErrUnauthenticated, "the peer presented no certificate")
			}
			leaf := state.PeerCertificates[0]
			chains, err := verify(leaf, state.PeerCertificates[1:], l.roots, x509.ExtKeyUsageServerAuth, time.Now())
			if err == nil {
				err = c.admit(conn, chains)
			}
			if err != nil {
				return &tls.CertificateVerificationError{UnverifiedCertificates: state.PeerCertificates, Err: err}
			}
			_, err = c.Node(state)
			return err
		},
	}
}

// Node returns the id of the node at the other end of a connection. The
// handshake has verified the chain of its certificate.
func (c *Certificates) Node(state tls.ConnectionState) (string, error) {
	if len(state.PeerCertificates) == 0 {
		return "", firn.Errorf(firn.ErrUnauthenticated, "the peer presented no certificate")
	}
	s, err := certificate.SubjectOf(state.PeerCertificates[0])
	if err != nil {
		return "", err
	}
	if s.Kind != certificate.Node {
		return "", firn.Errorf(firn.ErrForbidden, "the certificate is for %s, but this port accepts only nodes", s)
	}
	return s.Name, nil
}
