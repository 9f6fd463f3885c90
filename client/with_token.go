package client

import (
	"context"
	"strings"

	"github.com/firndb/firn"
)

// WithToken returns a client that acts as another user. It has this client's other options, and
// starts with what this one knows about the cluster. A wrong token fails its first call.
//
// A connection belongs to one user, so the new client opens its own. Keep it for as long as the
// user is active, and then close it. Closing this client closes it too.
func (c *Client) WithToken(token string) (*Client, error) { return c.asUser(token, nil) }

// WithTokenSource is like [Client.WithToken], for tokens that expire; see [Options].TokenSource.
func (c *Client) WithTokenSource(source func(context.Context) (string, error)) (*Client, error) {
	return c.asUser("", source)
}

func (c *Client) asUser(token string, source func(context.Context) (string, error)) (*Client, error) {
	if strings.TrimSpace(token) == "" && source == nil { // it would act as the certificate's user
		return nil, firn.Errorf(firn.ErrUnauthenticated, "the token is empty; pass the token of the user to act as")
	}
	if err := checkHelloSize(token, c.o.Name); err != nil {
		return nil, firn.Errorf(firn.ErrUnauthenticated, "%v", err)
	}
	if c.ctx.Err() != nil {
		return nil, errClosed
	}
	o := c.o
	o.Token, o.TokenSource = token, source
	other := newClient(c.ctx, c.addresses, o)
	other.cluster.Store(c.cluster.Load())
	other.histories = c.histories
	other.actedOn.Store(c.actedOn.Load())
	other.members.Store(c.members.Load())
	other.leader.Store(c.leader.Load())
	go func() {
		defer other.Close()
		// Without a connection, watchMembers would dial all nodes, so it waits for the first call.
		if other.pause(o.KeepAlive, other.recheck) {
			other.watchMembers()
		}
	}()
	return other, nil
}
