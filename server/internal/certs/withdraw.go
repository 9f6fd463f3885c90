package certs

import (
	"crypto/x509"
	"net"
	"slices"
	"time"

	"github.com/firndb/firn"
)

// admit is the last step of a handshake. It refuses a revoked certificate, and records
// the chain of any other, so that the connection ends when the chain does. conn may be
// nil for a short connection.
func (c *Certificates) admit(conn net.Conn, chains [][]*x509.Certificate) (err error) {
	for _, chain := range chains {
		if err = c.now.Load().check(chain, time.Now()); err != nil {
			continue
		}
		if conn != nil {
			c.connections.Certify(conn.LocalAddr().String(), conn.RemoteAddr().String(), chain)
		}
		return nil
	}
	return err
}

// check returns an error if a chain that was verified is no longer valid. It computes
// no signature, so it can run often for many connections.
func (l *loaded) check(chain []*x509.Certificate, now time.Time) error {
	for _, cert := range chain {
		switch {
		case now.After(cert.NotAfter):
			return firn.Errorf(firn.ErrUnauthenticated, "the certificate %x of %.64q has expired", cert.SerialNumber, cert.Subject.CommonName)
		case l.revoked.Has(cert):
			return firn.Errorf(firn.ErrUnauthenticated, "the certificate %x of %.64q is revoked", cert.SerialNumber, cert.Subject.CommonName)
		}
	}
	if !slices.ContainsFunc(l.authorities, chain[len(chain)-1].Equal) {
		return firn.Errorf(firn.ErrUnauthenticated, "the CA that signed the certificate of %.64q is no longer in ca.crt", chain[0].Subject.CommonName)
	}
	return nil
}

// closeInvalid ends the connections that could not be made again.
func (c *Certificates) closeInvalid(now time.Time) {
	c.connections.CloseInvalid(func(remote string, chain []*x509.Certificate) bool {
		err := c.now.Load().check(chain, now)
		if err != nil {
			c.log.Warn("closing a connection whose certificate is no longer valid", "remote", remote, "reason", err)
		}
		return err == nil
	})
}
