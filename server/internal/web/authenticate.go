package web

import (
	"errors"
	"net/http"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/security"
)

// authenticated returns the request with its caller in the context: the owner
// of a bearer token (RFC 6750), or the user that a client certificate names.
func (d *Door) authenticated(r *http.Request) (*http.Request, error) {
	presented := connectionOf(r)
	presented.Door = DoorName
	if presented.Token = bearerToken(r); presented.Token == "" && r.Header.Get("Authorization") != "" {
		return r, firn.Errorf(firn.ErrUnauthenticated, "the Authorization header must have the form Bearer TOKEN")
	}
	ctx := d.guard.WithCaller(r.Context(), presented)
	err := d.guard.Authenticate(ctx)
	if presented.Token == "" && errors.Is(err, firn.ErrUnauthenticated) {
		err = firn.Errorf(firn.ErrUnauthenticated, "%v. Over HTTP, send the token in the header Authorization: Bearer TOKEN", err)
	}
	return r.WithContext(ctx), err
}

// connectionOf returns what the client's connection says about the caller.
func connectionOf(r *http.Request) security.Presented {
	if from := passedOf(r); from != nil {
		return from.Caller
	}
	return security.FromRequest(r, "")
}

func bearerToken(r *http.Request) string {
	if scheme, token, _ := strings.Cut(r.Header.Get("Authorization"), " "); strings.EqualFold(scheme, "Bearer") {
		return strings.TrimSpace(token)
	}
	return ""
}
