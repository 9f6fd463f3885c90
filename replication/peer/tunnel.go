package peer

import (
	"context"
	"net"
)

// A tunnel is a connection between two nodes whose bytes the port does not look
// at. Like all others, it has passed the handshake.

// DialTunnel connects to the listener that [Port.Tunnels] has returned on another node.
func (p *Port) DialTunnel(ctx context.Context, node, addr string) (net.Conn, error) {
	conn, _, err := p.dial(ctx, node, addr, purposeTunnel)
	if err != nil {
		return nil, err
	}
	return &tunnel{conn, func() {}}, nil
}

// Tunnels returns the listener that gets other nodes' tunnels from now on.
func (p *Port) Tunnels() net.Listener {
	t := &tunnels{address: address(p.Addr()), incoming: make(chan net.Conn)}
	t.ctx, t.cancel = context.WithCancel(p.ctx)
	p.mu.Lock()
	defer p.mu.Unlock()
	p.tunnels = t
	return t
}

// serveTunnel hands a connection to the listener, and waits until it is closed.
func (p *Port) serveTunnel(conn net.Conn, from string) {
	if p.opts.Security != nil {
		conn = whileMember{conn, func() bool { return p.opts.Member(from) }}
	}
	p.mu.Lock()
	t := p.tunnels
	p.mu.Unlock()
	if t == nil {
		return
	}
	open, closed := context.WithCancel(p.ctx)
	defer closed()
	select {
	case t.incoming <- &tunnel{conn, closed}:
		<-open.Done()
	case <-t.ctx.Done():
	}
}

// tunnel also hides the port's TLS, which is not its user's business.
type tunnel struct {
	net.Conn
	closed func()
}

func (t *tunnel) Close() error {
	defer t.closed()
	return t.Conn.Close()
}

// whileMember ends a tunnel once its sender is removed from the cluster. The receiver
// believes what comes through a tunnel, such as the name of a user.
type whileMember struct {
	net.Conn
	member func() bool
}

func (c whileMember) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	if n > 0 && !c.member() {
		c.Close()
		return 0, net.ErrClosed
	}
	return n, err
}

type tunnels struct {
	address  address
	incoming chan net.Conn
	ctx      context.Context // ends when the listener is closed
	cancel   context.CancelFunc
}

func (t *tunnels) Accept() (net.Conn, error) {
	select {
	case conn := <-t.incoming:
		return conn, nil
	case <-t.ctx.Done():
		return nil, net.ErrClosed
	}
}

func (t *tunnels) Addr() net.Addr { return t.address }

func (t *tunnels) Close() error {
	t.cancel()
	return nil
}
