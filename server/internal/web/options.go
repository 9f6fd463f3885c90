package web

import (
	"context"
	"crypto/tls"
	"log/slog"
	"net"
	"net/http"
	"time"

	"github.com/firndb/firn"
)

// Options configure a [Door]. Zero means the default.
type Options struct {
	BodyBytes    int // largest body of a request; default 16 MiB
	EventBytes   int // largest data of an event that is the body; default [firn.EventBytesMax]
	AppendEvents int // most events in one batch; default [firn.AppendEventsMax]

	MaxRequests      int64 // requests at a time, except for health and metrics; default 20,000
	MaxBytesInFlight int64 // of all bodies, and of all pages that wait for their clients; default 128 MiB

	StallTimeout time.Duration // how long a client may take none of its answer, or be late with its body; default 30 s

	// Heartbeat is the interval at which an idle subscription sends a comment;
	// default 15 s, which is less than the timeout of any proxy. See also watchHeartbeat.
	Heartbeat time.Duration

	TLS *tls.Config // nil: no TLS

	Loopback    bool     // the port is reached from this machine only
	Advertised  string   // the address at which others reach the port
	Hosts       []string // further names that the header Host may have; see checkHost
	CORSOrigins []string // origins whose pages may call with an Authorization header
	TrustProxy  bool     // follow X-Forwarded-Proto, -Host and -Prefix

	// Console returns the handler of / and /console/, given the routes that its
	// pages call; nil: there is none.
	Console func(api http.Handler) http.Handler

	// DialNode connects to what another node gives to [Door.ServeNodes].
	DialNode func(ctx context.Context, id string) (net.Conn, error)

	Logger *slog.Logger // nil: no logging
}

func (o Options) withDefaults() Options {
	number := func(value *int, otherwise int) {
		if *value <= 0 {
			*value = otherwise
		}
	}
	number(&o.BodyBytes, 16<<20)
	number(&o.EventBytes, firn.EventBytesMax)
	number(&o.AppendEvents, firn.AppendEventsMax)
	if o.MaxRequests <= 0 {
		o.MaxRequests = 20_000
	}
	if o.MaxBytesInFlight <= 0 {
		o.MaxBytesInFlight = 128 << 20
	}
	if o.StallTimeout <= 0 {
		o.StallTimeout = 30 * time.Second
	}
	if o.Heartbeat <= 0 {
		o.Heartbeat = 15 * time.Second
	}
	if o.Logger == nil {
		o.Logger = slog.New(slog.DiscardHandler)
	}
	return o
}
