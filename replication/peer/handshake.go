package peer

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/fixedtext"
)

// fits returns why two nodes must not communicate, or nil. The text describes
// this node for the other one.
func (p *Port) fits(ours, theirs Identity, what purpose) *firn.Error {
	if differ(ours.Cluster, theirs.Cluster) {
		return firn.Errorf(firn.ErrForbidden, "node %s belongs to cluster %s, not %s; check the addresses", p.opts.Node, ours.Cluster, theirs.Cluster)
	}
	if differ(ours.History, theirs.History) && what != purposeNotice {
		return firn.Errorf(firn.ErrOtherHistory, "node %s follows history %s, not %s: one of the two was restored or recovered; check the addresses, and keep both directories until you know which has your events", p.opts.Node, ours.History, theirs.History)
	}
	return nil
}

// isOurs reports whether an identity is known to be this node's.
func (p *Port) isOurs(id Identity) bool { return !id.Cluster.IsZero() && id == p.opts.Identity() }

// differ reports whether two ids are known to differ. Package replication decides what a node
// without an id may do.
func differ(a, b firn.ID) bool { return !a.IsZero() && !b.IsZero() && a != b }

// greet performs the accepting side's part of the handshake. The caller must
// use the returned connection instead of conn.
func (p *Port) greet(conn net.Conn) (net.Conn, hello, error) {
	_ = conn.SetDeadline(time.Now().Add(p.opts.HandshakeMax))
	secured, sender, err := p.secure(conn)
	if err != nil {
		linger(conn)
		return conn, hello{}, err
	}
	conn = secured
	h, err := p.judge(conn, sender)
	var refusal *firn.Error
	if err != nil && !errors.As(err, &refusal) {
		return conn, h, err
	}
	answer := welcome{refusal: refusal, identity: p.opts.Identity(), node: p.opts.Node}
	if _, err := conn.Write(frame(answer.append(nil))); err != nil {
		return conn, h, err
	}
	if refusal != nil {
		linger(conn)
		return conn, h, refusal
	}
	_ = conn.SetDeadline(time.Time{})
	return conn, h, nil
}

// notMember is how every release words that refusal. It has no kind of its own.
const notMember = fixedtext.NotMember

// IsNotMember reports whether a call failed because the other node does not count this
// one among the members.
func IsNotMember(err error) bool {
	return errors.Is(err, firn.ErrForbidden) && strings.Contains(err.Error(), notMember)
}

// judge reads a hello and decides whether to accept it. A refusal is a
// *firn.Error. sender is the node in the certificate, or "" without TLS.
func (p *Port) judge(conn net.Conn, sender string) (hello, error) {
	var stranger error
	if sender != "" && !p.opts.Member(sender) {
		stranger = firn.Errorf(firn.ErrForbidden, "node %s"+notMember+", according to node %s", sender, p.opts.Node)
	}
	if stranger != nil && p.currentNotice() == nil {
		return hello{from: sender}, stranger
	}
	body, err := readFrame(conn, helloBytesMax)
	if err != nil {
		return hello{}, err
	}
	h, err := parseHello(body)
	if err != nil {
		return hello{}, err
	}
	if stranger != nil && h.purpose != purposeNotice {
		return h, stranger
	}
	if sender != "" && h.from != sender {
		return h, firn.Errorf(firn.ErrForbidden, "the certificate belongs to node %s, but the connection claims to be from node %.80q", sender, h.from)
	}
	ours := p.opts.Identity()
	if refusal := p.fits(ours, h.identity, h.purpose); refusal != nil {
		return h, refusal
	}
	if h.purpose == purposeNotice {
		return h, nil
	}
	// A new node has no history.
	if !ours.History.IsZero() && h.identity.History.IsZero() && !p.opts.Member(h.from) {
		return h, firn.Errorf(firn.ErrForbidden, "node %s"+notMember+", according to node %s, and does not report which history it follows", h.from, p.opts.Node)
	}
	if h.to != "" && h.to != p.opts.Node {
		return h, firn.Errorf(firn.ErrInvalid, "this is node %s, not %.80q; check the addresses", p.opts.Node, h.to)
	}
	switch {
	case h.purpose == purposeCall, h.purpose == purposeTunnel:
	case h.purpose.carriesRaft():
		if p.current() == nil {
			return h, firn.Errorf(firn.ErrUnavailable, "the replica of node %s is not running at the moment", p.opts.Node)
		}
	default:
		return h, firn.Errorf(firn.ErrUnsupported, "node %s does not support the connection purpose %d; check that the releases of the two nodes work together", p.opts.Node, h.purpose)
	}
	return h, nil
}

// dial connects to an address and performs the calling side's part of the
// handshake. to is the id of the expected node, or "" for any. isIdentified says
// that both nodes knew their cluster.
func (p *Port) dial(ctx context.Context, to, addr string, what purpose) (_ net.Conn, isIdentified bool, _ error) {
	wasKnown := p.isOurs(p.opts.Identity())
	conn, theirs, err := p.shakeHands(ctx, to, addr, what)
	return conn, err == nil && wasKnown && p.isOurs(theirs), err
}

// shakeHands is like dial, and returns what the other node has shown.
func (p *Port) shakeHands(ctx context.Context, to, addr string, what purpose) (_ net.Conn, theirs Identity, _ error) {
	ctx, cancel := context.WithTimeout(ctx, p.opts.HandshakeMax)
	defer cancel()
	raw, err := p.opts.Network.Dial(ctx, addr)
	if err != nil {
		return nil, theirs, firn.Errorf(firn.ErrUnavailable, "node %s cannot be reached at %s: %v", orAny(to), addr, err)
	}
	// The context also limits the handshake.
	stop := context.AfterFunc(ctx, func() { _ = raw.SetDeadline(time.Unix(1, 0)) })
	conn, err := p.introduce(ctx, raw, to, addr, what, &theirs)
	if !stop() && err == nil {
		err = ctx.Err()
	}
	if err != nil {
		_ = raw.Close()
		var refusal *firn.Error
		if errors.As(err, &refusal) {
			return nil, theirs, &RefusedError{Address: addr, Identity: theirs, reason: refusal}
		}
		return nil, theirs, firn.Errorf(firn.ErrUnavailable, "the handshake with node %s at %s failed: %v", orAny(to), addr, err)
	}
	return conn, theirs, nil
}

func (p *Port) introduce(ctx context.Context, conn net.Conn, to, addr string, what purpose, theirs *Identity) (net.Conn, error) {
	conn, answering, err := p.secureDialled(ctx, conn)
	if err != nil {
		return nil, err
	}
	if to != "" && answering != "" && answering != to {
		return nil, firn.Errorf(firn.ErrForbidden, "the peer at %s has the certificate of node %s, not %s; check the addresses", addr, answering, to)
	}
	h := hello{purpose: what, identity: p.opts.Identity(), from: p.opts.Node, to: to}
	if _, err := conn.Write(frame(h.append(nil))); err != nil {
		return nil, err
	}
	body, err := readFrame(conn, welcomeBytesMax)
	if err != nil {
		return nil, err
	}
	w, err := parseWelcome(body)
	if err != nil {
		return nil, err
	}
	*theirs = w.identity
	if w.refusal != nil {
		w.refusal.Message = fmt.Sprintf("%s refused: %s", addr, w.refusal.Message)
		return nil, w.refusal
	}
	if refusal := p.fits(p.opts.Identity(), w.identity, what); refusal != nil {
		return nil, refusal
	}
	if answering != "" && w.node != answering {
		return nil, firn.Errorf(firn.ErrForbidden, "the peer at %s has the certificate of node %s, but claims to be node %s", addr, answering, w.node)
	}
	if to != "" && w.node != to {
		return nil, firn.Errorf(firn.ErrInvalid, "the peer at %s is node %s, not %s; check the addresses", addr, w.node, to)
	}
	return conn, nil
}

func orAny(node string) string {
	if node == "" {
		return "(any)"
	}
	return node
}
