package web

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/security"
)

// Nodes pass requests to their leader through the peer port, as HTTP/2 on one
// connection. The leader's HTTP port would not do: its advertised address may be a
// proxy's, and it could not believe what a request says about its caller. The peer port
// admits only members, so the header below is read there and nowhere else.
const passedHeader = "Firn-Passed"

// passed is what a node says about a request that it passes on.
type passed struct {
	Caller security.Presented // without the token, which stays in its header
	Seed   firn.ID            // see rest.Call
}

type passedKey struct{}

// passedOf returns nil for a request that comes from a client.
func passedOf(r *http.Request) *passed {
	from, _ := r.Context().Value(passedKey{}).(*passed)
	return from
}

// ServeNodes answers the requests that other nodes pass on, until Close or until the
// listener is closed. The listener must admit only members of the cluster.
func (d *Door) ServeNodes(l net.Listener) { d.fromNodes.Serve(l) }

func onlyHTTP2() *http.Protocols {
	var p http.Protocols
	p.SetUnencryptedHTTP2(true) // TLS is the peer port's
	return &p
}

func (d *Door) nodeServer() *http.Server {
	mux := lazily(func() http.Handler { return d.mux(nil) })
	return &http.Server{
		Protocols: onlyHTTP2(), HTTP2: &http.HTTP2Config{MaxConcurrentStreams: int(d.o.MaxRequests)}, ErrorLog: d.http.ErrorLog,
		Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			from := new(passed)
			if err := json.Unmarshal([]byte(r.Header.Get(passedHeader)), from); err != nil {
				(&answer{ResponseWriter: w, problems: true}).fail(fmt.Errorf("the header %s: %w", passedHeader, err))
				return
			}
			mux.ServeHTTP(w, r.WithContext(context.WithValue(r.Context(), passedKey{}, from)))
		}),
	}
}

// nodeTransport reaches the node whose id is the host of a URL.
func (d *Door) nodeTransport() *http.Transport {
	return &http.Transport{
		Protocols: onlyHTTP2(), MaxConnsPerHost: 1, IdleConnTimeout: time.Minute, DisableCompression: true,
		HTTP2: &http.HTTP2Config{SendPingTimeout: 2 * time.Second, PingTimeout: 5 * time.Second, MaxReceiveBufferPerStream: 64 << 10},
		DialContext: func(ctx context.Context, _, address string) (net.Conn, error) {
			return d.o.DialNode(ctx, strings.TrimSuffix(address, ":80"))
		},
	}
}

// closeNodes waits for running requests until ctx ends, and closes the connections
// between nodes. Shutdown would linger for a second on each idle one.
func (d *Door) closeNodes(ctx context.Context) {
	for d.requests.Load() > 0 && ctx.Err() == nil {
		time.Sleep(time.Millisecond)
	}
	d.fromNodes.Close()
	d.toNodes.CloseIdleConnections()
}
