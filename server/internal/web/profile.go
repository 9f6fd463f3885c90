package web

import (
	"net"
	"net/http"
	"net/http/pprof"
	"strings"

	"github.com/firndb/firn"
)

// profilePath is where the profiles of net/http/pprof are. They are for
// operators, and not a part of the documented API.
const profilePath = "/debug/pprof/"

// profile answers callers on this machine.
func (d *Door) profile(a *answer, r *http.Request) error {
	if !fromHere(r) {
		return firn.Errorf(firn.ErrForbidden, "profiles are available only from the node's own machine; connect from there, or through ssh -L")
	}
	if _, err := d.guard.Administer(r.Context(), "see profiles"); err != nil {
		return err
	}
	a.uncached()
	switch strings.TrimPrefix(r.URL.Path, profilePath) {
	case "cmdline":
		pprof.Cmdline(a, r)
	case "profile":
		pprof.Profile(a, r)
	case "symbol":
		pprof.Symbol(a, r)
	case "trace":
		pprof.Trace(a, r)
	default:
		pprof.Index(a, r) // all other profiles, by name
	}
	return nil
}

// fromHere reports whether a request comes from the node's own machine.
func fromHere(r *http.Request) bool {
	host, _, err := net.SplitHostPort(r.RemoteAddr)
	if err != nil {
		return false
	}
	remote := net.ParseIP(host)
	if local, ok := r.Context().Value(http.LocalAddrContextKey).(*net.TCPAddr); ok && local.IP.Equal(remote) {
		return true
	}
	return remote.IsLoopback()
}
