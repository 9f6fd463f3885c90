package web

import (
	"context"
	"crypto/tls"
	"errors"
	"log/slog"
	"net"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/fair"
	"github.com/firndb/firn/internal/socket"
	"github.com/firndb/firn/server/internal/metrics"
	"github.com/firndb/firn/server/internal/service"
)

// DoorName is the name under which nodes tell each other the address of this door.
const DoorName = "http"

// Door is the HTTP server of a node.
type Door struct {
	// Set by New, then only read.
	guard     service.Guard
	metrics   *metrics.Metrics
	o         Options
	http      *http.Server
	fromNodes *http.Server
	toNodes   *http.Transport

	reading      context.Context // ends when reads are interrupted
	cutReads     context.CancelCauseFunc
	following    context.Context // ends when subscriptions are ended
	cutFollowers context.CancelCauseFunc

	ids atomic.Pointer[storeIDs] // see ownIDs

	requests  atomic.Int64 // requests that are being answered
	pageBytes atomic.Int64 // size of the pages that are being sent

	calls  *fair.Budget    // authenticated requests, and the further lines of shared ones
	bytes  *fair.Budget    // size of the bodies in memory
	parsed *fair.Semaphore // KiB of the parsed bodies
}

// New returns a server. Serve starts it.
func New(g service.Guard, m *metrics.Metrics, o Options) *Door {
	d := &Door{guard: g, metrics: m, o: o.withDefaults()}
	d.calls, d.bytes = fair.NewBudget(int(d.o.MaxRequests)), fair.NewBudget(int(d.o.MaxBytesInFlight))
	d.parsed = fair.NewSemaphore(parsedKiBMax, parsedKiBMax)
	d.reading, d.cutReads = context.WithCancelCause(context.Background())
	d.following, d.cutFollowers = context.WithCancelCause(context.Background())
	d.http = &http.Server{
		Handler:           d.likeHTTP1(lazily(d.Handler)),
		HTTP2:             d.o.http2(),
		ConnContext:       withRefusal,
		ReadHeaderTimeout: 5 * time.Second,
		ReadTimeout:       10 * time.Second, // a body gets more time, see body.go
		WriteTimeout:      d.o.StallTimeout, // a longer answer extends it, see lines.go
		IdleTimeout:       2 * time.Minute,
		MaxHeaderBytes:    headBytesRead,
		ErrorLog:          slog.NewLogLogger(d.o.Logger.Handler(), slog.LevelWarn),
	}
	d.fromNodes, d.toNodes = d.nodeServer(), d.nodeTransport()
	return d
}

// Serve answers requests on the listener until Close. It returns an error if it
// cannot continue.
func (d *Door) Serve(l net.Listener) error {
	if !d.checksHosts() {
		d.o.Logger.Warn("the HTTP port accepts any host name; use --http-host to restrict it")
	}
	l = socket.NewListener(l)
	if d.o.TLS != nil {
		l = tls.NewListener(l, d.o.TLS) // net/http allows the handshake the time for reading headers
	}
	if err := d.http.Serve(l); !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	return nil
}

var errStopping = firn.Errorf(firn.ErrUnavailable, "this node is stopping; use another node, or try again later")

// cutTime is how much time an interrupted read has to report that.
const cutTime = 100 * time.Millisecond

// Close accepts no further requests, ends subscriptions, and waits for running
// requests until ctx ends. Then it ends reads with an error, and closes the
// connections. If it had to interrupt something, it returns the error of ctx.
func (d *Door) Close(ctx context.Context) error {
	d.cutFollowers(errStopping)
	err := d.http.Shutdown(ctx)
	d.closeNodes(ctx)
	d.cutReads(errStopping)
	if err != nil {
		last, cancel := context.WithTimeout(context.WithoutCancel(ctx), cutTime)
		defer cancel()
		d.http.Shutdown(last)
		d.http.Close()
	}
	return err
}
