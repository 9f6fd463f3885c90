package client

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/wire"
)

// Options configure a [Client]. Zero means the default.
type Options struct {
	Name  string      // name of the program, for the nodes' logs
	Actor string      // who causes the events that are appended; see [firn.Draft.SetActor]
	Token string      // authenticates the client
	TLS   *tls.Config // nil: no TLS; without a ServerName, that of the address is used

	// ClusterID is the id of the cluster to use, which "firn status" shows. Zero: the client
	// stays with the cluster that it finds first.
	ClusterID firn.ID

	// Warn is told when an address leads to another cluster, and when the addresses show two
	// histories. It is also told of each type in a condition that looks misspelt. It may be called
	// by several goroutines. nil: [slog.Warn].
	Warn func(message string)

	// ReadOnly makes the client refuse every call that can change the store, whatever the token
	// allows. Such a call fails with [firn.ErrForbidden], and is not sent. That includes consuming
	// a group's events. The dry runs of Deploy, Rewind and Redeliver are allowed.
	ReadOnly bool

	// TokenSource gives tokens that expire, such as those of an identity provider, in
	// place of Token. The client calls it for its first connection, and whenever a node
	// refuses the token that it has. Calls, subscriptions and consumers then continue with
	// the new one. A refusal is final if the source has no other token. An error of the
	// source is treated like an unreachable node. It must return when its context ends, and
	// is never called twice at a time.
	TokenSource func(context.Context) (string, error)

	// Timeout limits how long a call takes, with all retries, and how long a read
	// waits without progress. A query always gets its own time limit. Default 10 s.
	Timeout time.Duration

	// Outage is called when a subscription, a consumer, WatchSQL, FollowView or WaitGroup
	// has had no answer for Timeout. err says why. If it returns true, the call waits on, and
	// Outage is called again after as long. nil: the call gives up. Outage may be
	// called by several goroutines.
	//
	// Dial calls it as soon as no node can be reached, so that a program can start
	// before its cluster. What a retry cannot change, such as a wrong token, fails at
	// once.
	Outage func(err error) bool

	// DialTimeout limits how long opening a connection takes, with the handshake.
	// Default 3 s.
	DialTimeout time.Duration

	// KeepAlive is how long a node may be silent, while calls wait for it, before
	// the client pings it. After twice that time the client gives up the
	// connection. It does so earlier if only the leader can answer a call and,
	// after a quarter of KeepAlive, another node says that this one no longer
	// leads. The client asks for the members twice in this time. Default 2 s.
	KeepAlive time.Duration

	// WindowBytes limits how many bytes a read receives before its consumer takes
	// them, and so its memory. A node that answers within 2 ms sends at most 512
	// KiB ahead, so that the answers to other calls need not wait long. Default 2
	// MiB.
	WindowBytes int

	// Dial opens a connection. Tests can replace it.
	Dial func(ctx context.Context, address string) (net.Conn, error)
}

func (o Options) withDefaults() (Options, error) {
	var faults []error
	for _, span := range []struct {
		name      string
		value     *time.Duration
		otherwise time.Duration
	}{
		{"Timeout", &o.Timeout, 10 * time.Second},
		{"DialTimeout", &o.DialTimeout, 3 * time.Second},
		{"KeepAlive", &o.KeepAlive, 2 * time.Second},
	} {
		if *span.value < 0 {
			faults = append(faults, fmt.Errorf("%s is %v; it must be greater than 0", span.name, *span.value))
		}
		if *span.value == 0 {
			*span.value = span.otherwise
		}
	}
	if o.WindowBytes < 0 {
		faults = append(faults, fmt.Errorf("WindowBytes is %d; it must be at least 1", o.WindowBytes))
	}
	if o.WindowBytes == 0 {
		o.WindowBytes = 2 << 20
	}
	if err := checkHelloSize(o.Token, o.Name); err != nil {
		faults = append(faults, err)
	}
	if o.Token != "" && o.TokenSource != nil {
		faults = append(faults, errors.New("both Token and TokenSource are set; use only one of them"))
	}
	if o.Warn == nil {
		o.Warn = func(message string) { slog.Warn("firn: " + message) }
	}
	if o.Dial == nil {
		o.Dial = func(ctx context.Context, address string) (net.Conn, error) {
			var d net.Dialer
			return d.DialContext(ctx, "tcp", address)
		}
	}
	if len(faults) > 0 {
		return o, firn.Errorf(firn.ErrInvalid, "client options: %v", errors.Join(faults...))
	}
	return o, nil
}

// permit enforces ReadOnly.
func (o *Options) permit(r *request) error {
	if o.ReadOnly && r.acts() {
		return firn.Errorf(firn.ErrForbidden, "this client is read-only, and the call %v can change the store; nothing was done", r.kind)
	}
	return nil
}

func checkHelloSize(token, name string) error {
	const room = wire.HelloBytesMax - 256
	if size := len(token) + len(name); size > room {
		return fmt.Errorf("the token and the client name are %d bytes together; the limit is %d", size, room)
	}
	return nil
}
