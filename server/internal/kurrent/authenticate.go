package kurrent

import (
	"context"
	"encoding/base64"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/access"
	"github.com/firndb/firn/server/internal/connections"
	"github.com/firndb/firn/server/internal/security"
)

// authenticate returns the context with its caller: the owner of a token, or the
// user that a client certificate names.
func (d *Door) authenticate(ctx context.Context, authorization string, c *conn) (context.Context, error) {
	if err := connections.Refusal(c); err != nil {
		return ctx, firn.Errorf(firn.ErrUnavailable, "%v", err) // after which clients look for another node
	}
	claimed, token, err := parseAuthorization(authorization)
	if err != nil {
		return ctx, err
	}
	ctx = d.guard.WithCaller(ctx, security.FromConnection(c.LocalAddr(), c.RemoteAddr(), c.tls, token))
	if err := d.guard.Authenticate(ctx); err != nil || claimed == "" {
		return ctx, err
	}
	caller, err := d.guard.WhoAmI(ctx)
	if name := access.ParseActor(caller.Name).User; name != "" && name != claimed && name != security.OperatorName {
		err = firn.Errorf(firn.ErrUnauthenticated, "the password is not a token of the user %.64q", claimed)
	}
	return ctx, err
}

func parseAuthorization(header string) (user, token string, err error) {
	scheme, value, _ := strings.Cut(header, " ")
	switch {
	case header == "" || strings.EqualFold(scheme, "Bearer"):
		return "", value, nil
	case strings.EqualFold(scheme, "Basic"):
		pair, err := base64.StdEncoding.DecodeString(value)
		if user, token, found := strings.Cut(string(pair), ":"); err == nil && found {
			return user, token, nil
		}
	}
	return "", "", firn.Errorf(firn.ErrUnauthenticated, "the credentials are malformed; send a user name and token (Basic), or a token (Bearer)")
}
