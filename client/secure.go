package client

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"strings"
	"sync/atomic"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/wire"
)

// Certificates names the PEM files with which a client secures its connections.
// [Certificates.Config] makes the value for [Options].TLS:
//
//	config, err := client.Certificates{Authorities: "ca.crt", Cert: "user-alice.crt", Key: "user-alice.key"}.Config()
//	db, err := client.Dial(ctx, addresses, client.Options{TLS: config})
type Certificates struct {
	Authorities string // certificates of the authorities that sign the nodes' certificates
	Cert, Key   string // the client's own certificate and key; "": none
	ServerName  string // the name in the nodes' certificates; "": the host of the address
}

// Config reads the files. It reads Cert and Key again for each connection, so
// renewed ones are used without a restart. If they are unusable at that time,
// for example because only one of the two was replaced yet, the previous ones
// are used. The error is an ErrInvalid that names the file.
func (c Certificates) Config() (*tls.Config, error) {
	if c.Authorities == "" {
		return nil, firn.Errorf(firn.ErrInvalid, "a CA is required to verify the nodes' certificates; specify the CA certificate, ca.crt")
	}
	if (c.Cert == "") != (c.Key == "") {
		return nil, firn.Errorf(firn.ErrInvalid, "a client certificate and its key must be set together; got the certificate %q and the key %q", c.Cert, c.Key)
	}
	text, err := os.ReadFile(c.Authorities)
	if err != nil {
		return nil, firn.Errorf(firn.ErrInvalid, "cannot read the CA certificates: %v", err)
	}
	config := &tls.Config{MinVersion: tls.VersionTLS13, RootCAs: x509.NewCertPool(), ServerName: c.ServerName}
	if !config.RootCAs.AppendCertsFromPEM(text) {
		return nil, firn.Errorf(firn.ErrInvalid, "the CA file %s contains no PEM certificates", c.Authorities)
	}
	if c.Cert == "" {
		return config, nil
	}
	first, err := c.own()
	if err != nil {
		return nil, err
	}
	var good atomic.Pointer[tls.Certificate]
	good.Store(first)
	config.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
		if now, err := c.own(); err == nil {
			good.Store(now)
		}
		return good.Load(), nil
	}
	return config, nil
}

func (c Certificates) own() (*tls.Certificate, error) {
	pair, err := tls.LoadX509KeyPair(c.Cert, c.Key)
	if err != nil {
		return nil, firn.Errorf(firn.ErrInvalid, "cannot load the client certificate %s and its key %s: %v", c.Cert, c.Key, err)
	}
	return &pair, nil
}

// untrusted says that a node's certificate cannot be trusted, or that it belongs to
// another cluster. It says nothing about other nodes.
type untrusted struct{ why *firn.Error }

func (u *untrusted) Error() string { return u.why.Message }
func (u *untrusted) Unwrap() error { return u.why }

// secure does the TLS handshake, if the client uses TLS.
func (c *conn) secure(ctx context.Context) error {
	config := c.client.o.TLS
	if config == nil {
		return nil
	}
	config = config.Clone()
	if len(config.NextProtos) == 0 {
		config.NextProtos = []string{wire.ALPN}
	}
	if config.ServerName == "" && !config.InsecureSkipVerify {
		config.ServerName, _, _ = net.SplitHostPort(c.address) // Dial has checked the addresses of the user; those that nodes name may have any form
	}
	secured := tls.Client(c.nc, config)
	err := secured.HandshakeContext(ctx)
	if err == nil {
		c.nc = secured
		return nil
	}
	var strange tls.RecordHeaderError
	var distrusted *tls.CertificateVerificationError
	var own *firn.Error
	switch {
	case errors.As(err, &strange):
		return firn.Errorf(firn.ErrInvalid, "it does not use TLS; omit --tls-ca (FIRN_TLS_CA), or start the node with --tls")
	case errors.As(err, &distrusted):
		return &untrusted{firn.Errorf(firn.ErrUnauthenticated, "its certificate is not trusted: %v", distrusted.Err)}
	case errors.As(err, &own):
		return own
	}
	return c.hungUp(err)
}

// hungUp explains why a connection ended during the handshake. A refused client
// certificate shows only here: with TLS 1.3, the node checks it after the
// client has finished its part of the TLS handshake.
func (c *conn) hungUp(err error) error {
	var op *net.OpError
	switch {
	case errors.As(err, &op) && op.Op == "remote error" && strings.Contains(op.Err.Error(), "application protocol"):
		return firn.Errorf(firn.ErrUnsupported, "it uses TLS, but not Firn's protocol (%v); check the port", op.Err)
	case errors.As(err, &op) && op.Op == "remote error" && strings.Contains(op.Err.Error(), "certificate"): // an alert of RFC 8446, section 6.2
		return firn.Errorf(firn.ErrUnauthenticated, "the node rejected the client certificate (%v); it may be expired, revoked, or signed by another CA", op.Err)
	case c.client.o.TLS == nil && errors.Is(err, io.EOF):
		return fmt.Errorf("it closed the connection during the handshake: %w; if it uses TLS, specify its CA certificate (--tls-ca, FIRN_TLS_CA)", err)
	}
	return fmt.Errorf("it closed the connection during the handshake: %w", err)
}
