package certs

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"log/slog"
	"os"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/certificate"
	"github.com/firndb/firn/internal/task"
	"github.com/firndb/firn/server/internal/connections"
)

// Certificates are a node's certificate, its key, and the authorities that the
// node trusts. All methods are safe for concurrent use.
type Certificates struct {
	// Set by Open, then only read.
	dir         string
	node        string
	log         *slog.Logger
	connections *connections.Registry

	now atomic.Pointer[loaded] // used for new connections

	// Guarded by mu.
	mu      sync.Mutex
	refused []byte    // the content of files that could not be used; nil: the latest files are in use
	warned  time.Time // when the log last reported that a certificate will expire
}

// loaded is the content of the last usable files.
type loaded struct {
	text  []byte // of all files
	own   tls.Certificate
	roots *x509.CertPool
	until time.Time // when the certificate expires
	rootU time.Time // when the certificate of its authority expires

	authorities []*x509.Certificate // those in roots
	revoked     certificate.Revoked
}

// Open reads the files of a node from a directory. If they cannot be used, the
// error says what to do.
func Open(dir, node string, open *connections.Registry, log *slog.Logger) (*Certificates, error) {
	c := &Certificates{dir: dir, node: node, log: log, connections: open}
	text, err := c.read()
	if err != nil {
		return nil, err
	}
	l, err := c.parse(text, time.Now())
	if err != nil {
		return nil, err
	}
	c.now.Store(l)
	c.warn(time.Now())
	return c, nil
}

// fileBytesMax is how much is read of one file.
const fileBytesMax = 1 << 20

// files has the content of the node's files.
type files struct{ authorities, cert, key, revoked []byte }

func (f *files) joined() []byte {
	return bytes.Join([][]byte{f.authorities, f.cert, f.key, f.revoked}, []byte{0})
}

func (c *Certificates) read() (*files, error) {
	var f files
	authorities, _ := certificate.AuthorityFiles(c.dir)
	cert, key := certificate.Files(c.dir, c.subject())
	for _, file := range []struct {
		path string
		text *[]byte
	}{{authorities, &f.authorities}, {cert, &f.cert}, {key, &f.key}} {
		info, err := os.Stat(file.path)
		if err == nil && info.Size() > fileBytesMax {
			err = fmt.Errorf("%s is too large (%d bytes)", file.path, info.Size())
		}
		if err == nil {
			*file.text, err = os.ReadFile(file.path)
		}
		if err != nil {
			return nil, firn.Errorf(firn.ErrInvalid, "node %s has no certificate: %v; it needs ca.crt, node-%s.crt and node-%s.key (see firn cert create node)", c.node, err, c.node, c.node)
		}
		if file.path == key && info.Mode().Perm()&0o007 != 0 && runtime.GOOS != "windows" {
			return nil, firn.Errorf(firn.ErrInvalid, "the key %s is world-readable (mode %04o); run chmod 600 %s", key, info.Mode().Perm(), key)
		}
	}
	var err error
	f.revoked, err = certificate.ReadRevocationFile(c.dir)
	return &f, err
}

func (c *Certificates) subject() certificate.Subject {
	return certificate.Subject{Kind: certificate.Node, Name: c.node}
}

// parse checks that the files belong together and that other nodes will accept
// the certificate.
func (c *Certificates) parse(f *files, now time.Time) (*loaded, error) {
	wrong := func(format string, args ...any) error {
		return firn.Errorf(firn.ErrInvalid, "the certificate of node %s in %s cannot be used: %s", c.node, c.dir, fmt.Sprintf(format, args...))
	}
	authorities, err := certificate.ParseCertificates(f.authorities)
	if err != nil {
		return nil, wrong("ca.crt: %v", err)
	}
	own, err := tls.X509KeyPair(f.cert, f.key)
	if err != nil {
		return nil, wrong("%v", err)
	}
	l := &loaded{text: f.joined(), own: own, roots: x509.NewCertPool(), until: own.Leaf.NotAfter, authorities: authorities}
	if l.revoked, err = certificate.ParseRevoked(f.revoked); err != nil {
		return nil, wrong("%v", err)
	}
	for _, a := range authorities {
		l.roots.AddCert(a)
	}
	subject, err := certificate.SubjectOf(own.Leaf)
	if err != nil {
		return nil, wrong("%v", err)
	}
	if subject != c.subject() {
		return nil, wrong("it is for %s", subject)
	}
	if now.After(own.Leaf.NotAfter) {
		return nil, wrong("it expired at %s; renew it with firn cert create node %s --renew", own.Leaf.NotAfter.UTC().Format(time.RFC3339), c.node)
	}
	for _, usage := range []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth} {
		chains, err := verify(own.Leaf, intermediates(&own), l.roots, usage, now)
		if err != nil {
			return nil, wrong("%v", err)
		}
		l.rootU = chains[0][len(chains[0])-1].NotAfter
	}
	return l, nil
}

// intermediates returns the certificates between a certificate and its
// authority.
func intermediates(c *tls.Certificate) (between []*x509.Certificate) {
	for _, der := range c.Certificate[1:] {
		if cert, err := x509.ParseCertificate(der); err == nil {
			between = append(between, cert)
		}
	}
	return between
}

func verify(cert *x509.Certificate, between []*x509.Certificate, roots *x509.CertPool, usage x509.ExtKeyUsage, now time.Time) ([][]*x509.Certificate, error) {
	pool := x509.NewCertPool()
	for _, b := range between {
		pool.AddCert(b)
	}
	return cert.Verify(x509.VerifyOptions{Roots: roots, Intermediates: pool, CurrentTime: now, KeyUsages: []x509.ExtKeyUsage{usage}})
}

const unusableWarning = "the new certificates cannot be used; the node keeps its current ones"

// Reload reads the files again. If they cannot be used, the previous ones stay
// in use, and the error says why.
func (c *Certificates) Reload() error {
	_, err := c.reload()
	if err != nil {
		c.log.Error(unusableWarning, "error", err)
	}
	return err
}

// reload puts new files to use. With an error, unchanged says that the previous call refused the same files.
func (c *Certificates) reload() (unchanged bool, _ error) {
	defer c.closeInvalid(time.Now())
	c.mu.Lock()
	defer c.mu.Unlock()
	f, err := c.read()
	var text []byte
	if err == nil {
		if text = f.joined(); bytes.Equal(text, c.now.Load().text) {
			c.refused = nil
			return false, nil
		}
		var l *loaded
		if l, err = c.parse(f, time.Now()); err == nil {
			c.now.Store(l)
			c.refused, c.warned = nil, time.Time{}
			c.log.Info("new certificates are in use", "dir", c.dir, "expires", l.until)
			return false, nil
		}
	} else {
		text = []byte(err.Error())
	}
	unchanged = bytes.Equal(text, c.refused)
	c.refused = text
	return unchanged, err
}

// watchEvery is the interval between two checks of the files.
const watchEvery = 2 * time.Second

// Task loads files that have changed, closes connections whose certificates have ended,
// and logs when its own will expire.
func (c *Certificates) Task() task.Task {
	// Node task: Loads changed [certificates](../guides/tls.md). If it fails: The previous certificates stay in use.
	return task.Task{Name: "certificates", Step: c.step, Delay: watchEvery, Warning: unusableWarning, Level: slog.LevelError}
}

func (c *Certificates) step(context.Context) (task.Next, error) {
	unchanged, err := c.reload()
	c.warn(time.Now())
	if err != nil && !unchanged { // a certificate and its key cannot be replaced at the same moment
		return task.Skip(watchEvery), nil
	}
	return task.After(watchEvery), err
}

// How many days before a certificate expires the log begins to report it, and
// how often.
const (
	warnDays  = 30
	warnEvery = 24 * time.Hour
)

func (c *Certificates) warn(now time.Time) {
	l := c.now.Load()
	until := l.until
	if l.rootU.Before(until) {
		until = l.rootU
	}
	days := certificate.DaysLeft(until, now)
	c.mu.Lock()
	due := days < warnDays && now.Sub(c.warned) >= warnEvery
	if due {
		c.warned = now
	}
	c.mu.Unlock()
	switch {
	case due && days < 0:
		c.log.Error("this node's certificate has expired, so new connections fail; renew it with firn cert create node NAME --renew", "expired", until, "dir", c.dir)
	case due:
		c.log.Warn("this node's certificate expires soon; renew it with firn cert create node NAME --renew", "days", days, "expires", until, "dir", c.dir)
	}
}

// Figures describes the state of the certificates for metrics.
type Figures struct {
	Days          int  // until the node's certificate expires, rounded down; negative: it has expired
	AuthorityDays int  // until the certificate of its authority expires
	Refused       bool // the files have changed and cannot be used
}

// Figures returns the state of the certificates.
func (c *Certificates) Figures() Figures {
	c.mu.Lock()
	refused := c.refused != nil
	c.mu.Unlock()
	l, now := c.now.Load(), time.Now()
	return Figures{certificate.DaysLeft(l.until, now), certificate.DaysLeft(l.rootU, now), refused}
}
