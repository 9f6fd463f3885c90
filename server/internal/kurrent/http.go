package kurrent

import (
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"net"
	"net/http"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/connect/kurrentdb"
)

const httpTimeout = 10 * time.Second

type connKey struct{}

// newHTTP returns the server for the routes that health probes and test harnesses
// expect on KurrentDB's port.
func (d *Door) newHTTP() *http.Server {
	mux := http.NewServeMux()
	for pattern, answer := range map[string]route{
		"GET /health/live":        d.httpReady,
		"GET /health/readiness":   d.httpReady,
		"GET /health/liveness":    func(*http.Request) (any, error) { return nil, nil },
		"GET /ping":               httpPing,
		"GET /info":               d.httpInfo,
		"GET /gossip":             d.httpGossip,
		"POST /admin/shutdown":    d.httpResign,
		"POST /admin/node/resign": d.httpResign,
	} {
		mux.Handle(pattern, answer)
	}
	mux.HandleFunc("/", func(w http.ResponseWriter, _ *http.Request) {
		http.Error(w, "This is Firn's port for KurrentDB's gRPC clients. Firn's HTTP API is on the port of --http. See firn docs guides/kurrentdb", http.StatusNotFound)
	})
	return &http.Server{
		Handler:     http.NewCrossOriginProtection().Handler(mux),
		ConnContext: func(ctx context.Context, c net.Conn) context.Context { return context.WithValue(ctx, connKey{}, c) },
		ReadTimeout: httpTimeout, WriteTimeout: 2 * httpTimeout, MaxHeaderBytes: 64 << 10,
		ErrorLog: slog.NewLogLogger(d.o.Logger.Handler(), slog.LevelWarn),
	}
}

// route answers with a value as JSON, or with nil for no content.
type route func(*http.Request) (any, error)

func (answer route) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	ctx, cancel := context.WithTimeout(r.Context(), httpTimeout)
	defer cancel()
	switch body, err := answer(r.WithContext(ctx)); {
	case errors.Is(err, firn.ErrUnauthenticated):
		w.Header().Set("WWW-Authenticate", `Basic realm="Firn"`)
		http.Error(w, err.Error(), http.StatusUnauthorized)
	case errors.Is(err, firn.ErrForbidden):
		http.Error(w, err.Error(), http.StatusForbidden)
	case err != nil:
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
	case body == nil:
		w.WriteHeader(http.StatusNoContent)
	default:
		w.Header().Set("Content-Type", firn.JSON)
		json.NewEncoder(w).Encode(body)
	}
}

// httpPing answers with the text that clients compare.
func httpPing(*http.Request) (any, error) {
	return map[string]string{"text": "Ping request successfully handled"}, nil
}

func (d *Door) httpReady(r *http.Request) (any, error) { return nil, d.guard.Ready(r.Context()) }

func (d *Door) httpInfo(*http.Request) (any, error) {
	return map[string]string{"dbVersion": protocolVersion, "esVersion": protocolVersion, "firnVersion": d.guard.Identity().Release}, nil
}

func (d *Door) httpGossip(r *http.Request) (any, error) {
	cluster, err := gossip{d}.Read(r.Context(), nil)
	members := []map[string]any{}
	for _, m := range cluster.Members {
		id, _ := kurrentdb.ParseID(m.InstanceId) // the structured form cannot be malformed
		members = append(members, map[string]any{
			"instanceId": id, "state": m.State.String(), "isAlive": m.IsAlive,
			"httpEndPointIp": m.HttpEndPoint.GetAddress(), "httpEndPointPort": m.HttpEndPoint.GetPort(),
		})
	}
	return map[string]any{"members": members}, err
}

// httpResign also answers a request to shut down: only its operator stops a node.
func (d *Door) httpResign(r *http.Request) (any, error) {
	ctx, err := d.authenticate(r.Context(), r.Header.Get("Authorization"), r.Context().Value(connKey{}).(*conn))
	if err == nil {
		_, err = d.guard.Administer(ctx, "make a node resign")
	}
	if err == nil {
		err = d.resign(ctx)
	}
	return map[string]string{"text": "this node keeps running, and leads only if no other can"}, err
}
