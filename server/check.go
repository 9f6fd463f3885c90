package server

import (
	"errors"
	"io/fs"
	"os"
	"slices"
	"strings"
	"syscall"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/dirkind"
	"github.com/firndb/firn/internal/diskfs"
	"github.com/firndb/firn/server/internal/certs"
	"github.com/firndb/firn/server/internal/issuers"
)

// Check returns a configuration with its defaults, or what is wrong with it. It reads the
// certificates, the issuers and the bucket's key. It opens neither the data directory nor a port, so
// it works beside a running node, and [Start] can still fail on those. The warnings say what is
// allowed but risky in the issuers file.
func Check(c Config) (_ Config, warnings []string, err error) {
	if err := c.check(); err != nil {
		return c, nil, err
	}
	if err := c.checkAddresses(); err != nil {
		return c, nil, err
	}
	n := &Node{config: c}
	if err := n.openBucket(); err != nil {
		return c, nil, err
	}
	if c.TLS != "" {
		if _, err := certs.Open(c.TLS, c.ID, &n.connections, c.Logger); err != nil {
			return c, nil, err
		}
	}
	if c.Issuers != "" {
		if warnings, err = issuers.Check(c.Issuers); err != nil {
			return c, nil, err
		}
	}
	names, err := diskfs.Private.List(c.Dir)
	isEmpty := errors.Is(err, fs.ErrNotExist) || err == nil && len(slices.DeleteFunc(names, dirkind.IsIncidental)) == 0
	if _, cause := os.Stat(c.Dir); errors.Is(err, syscall.ENOTDIR) && !errors.Is(cause, fs.ErrNotExist) { // on Windows, a missing parent is ENOTDIR too
		return c, nil, firn.Errorf(firn.ErrInvalid, "the data directory %s is a file; use a directory", c.Dir)
	}
	if err := (&dataDir{fs: diskfs.Private, path: c.Dir}).checkFinished(); err != nil {
		return c, nil, err
	}
	if isEmpty && len(c.Bootstrap) == 0 && c.Join == "" {
		return c, nil, n.errNoSource()
	}
	return n.config, warnings, nil
}

// checkAddresses finds the mistakes that a running node meets only when it uses an address.
func (c *Config) checkAddresses() error {
	reached := append(strings.Split(c.Join, ","), c.Advertise.Client, c.Advertise.Peer, c.Advertise.HTTP, c.Advertise.KurrentDB)
	for _, address := range reached {
		if err := checkAddress(strings.TrimSpace(address)); address != "" && err != nil {
			return firn.Errorf(firn.ErrInvalid, "%.80q is not a valid address to join or advertise: %v", address, err)
		}
	}
	listened := []string{c.Listen.Client, c.Listen.Peer, c.Listen.HTTP, c.Listen.KurrentDB}
	for i, address := range listened {
		isFixed := address != "" && !strings.HasSuffix(address, ":0")
		if isFixed && slices.Contains(listened[:i], address) {
			return firn.Errorf(firn.ErrInvalid, "two listeners have the address %s; use a different address for each", address)
		}
	}
	return nil
}
