package peer

import (
	"context"
	"net"
	"time"

	"github.com/firndb/firn"
)

// The handshake refuses a node of another history, and with TLS one that is no member. Such a
// node may still read this port's notice, which says what has become of its cluster.

// SetNotice sets what other nodes of the cluster get from ReadNotice. nil means nothing.
func (p *Port) SetNotice(notice []byte) { p.notice.Store(&notice) }

func (p *Port) currentNotice() []byte {
	if notice := p.notice.Load(); notice != nil {
		return *notice
	}
	return nil
}

func (p *Port) serveNotice(conn net.Conn) {
	_, _ = writeSteadily(conn, callFrame(statusDone, 0, p.currentNotice()), p.opts.StallMax) // the caller asks again
}

// ReadNotice returns the notice of whichever node of this cluster listens at an address.
func (p *Port) ReadNotice(ctx context.Context, addr string) ([]byte, error) {
	conn, _, err := p.dial(ctx, "", addr, purposeNotice)
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { _ = conn.SetDeadline(time.Unix(1, 0)) })()
	_, _, notice, err := readCall(conn, bodyBytesMax, func() {})
	if err != nil {
		return nil, firn.Errorf(firn.ErrUnavailable, "the notice of the node at %s was lost: %v", addr, err)
	}
	return notice, nil
}
