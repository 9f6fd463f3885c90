package web

import (
	"cmp"
	"net/http"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/proxied"
)

var sameOrigin = http.NewCrossOriginProtection()

// admit keeps out web pages that are not meant to use the node.
func (d *Door) admit(a *answer, r *http.Request, to *route) error {
	if err := checkConnection(a, r, to); err != nil {
		return err
	}
	public := proxied.Of(r).Host
	if err := cmp.Or(d.checkHost(r.Host), d.checkHost(public)); err != nil && !strings.HasPrefix(to.path, "/health/") {
		return err
	}
	origin := r.Header.Get("Origin")
	if len(d.o.CORSOrigins) > 0 {
		a.Header().Add("Vary", "Origin")
	}
	// A browser adds cookies and certificates by itself, but never a token.
	if to.path != consolePath && slices.Contains(d.o.CORSOrigins, origin) && bearerToken(r) != "" {
		a.Header().Set("Access-Control-Allow-Origin", origin)
		a.Header().Set("Access-Control-Expose-Headers", "*")
		return nil
	}
	if to.always { // changes nothing
		return nil
	}
	if sameOrigin.Check(&http.Request{Method: r.Method, URL: r.URL, Host: public, Header: r.Header}) != nil {
		return firn.Errorf(firn.ErrForbidden, "cross-origin writes from %.255q are not allowed; start the node with --cors-origin and that origin, and send the header Authorization: Bearer TOKEN", origin)
	}
	return nil
}

// preflight answers a browser that asks whether a page of an admitted origin may send a
// request, and reports whether it did. It never allows credentials, so no cookie is sent.
func (d *Door) preflight(a *answer, r *http.Request, methods string) bool {
	origin := r.Header.Get("Origin")
	if r.Method != http.MethodOptions || !slices.Contains(d.o.CORSOrigins, origin) {
		return false
	}
	h := a.Header()
	h.Set("Access-Control-Allow-Origin", origin)
	h.Set("Access-Control-Allow-Methods", methods)
	h.Set("Access-Control-Allow-Headers", "Authorization, *") // the wildcard does not cover Authorization
	h.Set("Access-Control-Max-Age", "600")
	a.WriteHeader(http.StatusNoContent)
	return true
}
