package web

import (
	"context"
	"net"
	"net/http"

	"github.com/firndb/firn/server/internal/connections"
)

type refusalKey struct{}

// withRefusal marks the requests of a connection that is beyond the node's limit.
func withRefusal(ctx context.Context, c net.Conn) context.Context {
	if err := connections.Refusal(c); err != nil {
		return context.WithValue(ctx, refusalKey{}, err)
	}
	return ctx
}

// checkConnection lets such a connection make one request, for health, metrics or the status.
func checkConnection(a *answer, r *http.Request, to *route) error {
	refusal, excess := r.Context().Value(refusalKey{}).(error)
	if !excess {
		return nil
	}
	a.Header().Set("Connection", "close")
	if to.always || to.path == "/v1/cluster" {
		return nil
	}
	return refusal
}
