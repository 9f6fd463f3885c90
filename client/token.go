package client

import (
	"context"
	"errors"
	"strings"
	"sync"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/wire"
)

// A connection has the token of its handshake. When a node refuses that token, the client retires
// the connection, and the calls continue on a new one as they do after a lost connection. Only a
// refused handshake is final.

// tokens keeps the token of [Options].TokenSource until a node refuses it.
type tokens struct {
	mu      sync.Mutex
	current string        // "": the source must be asked
	asking  chan struct{} // closed when the source has answered; nil: it is not being asked
	failed  error         // why the source gave no token
	rest    time.Time     // failed stands until then
}

// sourcePause spares a provider that has failed.
const sourcePause = time.Second

// sourceError says that there is no token to connect with. It is no node's answer, so a retry may help.
type sourceError struct{ cause error }

func (e *sourceError) Error() string { return "the token source failed: " + e.cause.Error() }

// token returns the token for a new connection. fresh says that the source was asked just now.
// Concurrent callers share one call of the source.
func (c *Client) token() (token string, fresh bool, err error) {
	if c.o.TokenSource == nil {
		return c.o.Token, true, nil
	}
	t := &c.tokens
	t.mu.Lock()
	defer t.mu.Unlock()
	for t.current == "" {
		if t.asking == nil && time.Now().Before(t.rest) {
			return "", false, t.failed
		}
		if t.asking == nil {
			t.asking = make(chan struct{})
			go c.askSource()
		}
		answered := t.asking
		t.mu.Unlock()
		select {
		case <-answered:
		case <-c.ctx.Done():
			t.mu.Lock()
			return "", false, errClosed
		}
		t.mu.Lock()
		fresh = true
	}
	return t.current, fresh, nil
}

func (c *Client) askSource() {
	ctx, cancel := context.WithTimeout(c.ctx, c.o.Timeout)
	defer cancel()
	token, err := c.o.TokenSource(ctx)
	if token = strings.TrimSpace(token); err == nil && token == "" {
		err = errors.New("it returned an empty token")
	}
	if err == nil {
		err = checkHelloSize(token, c.o.Name)
	}
	t := &c.tokens
	t.mu.Lock()
	defer t.mu.Unlock()
	close(t.asking)
	t.asking = nil
	if err != nil {
		t.failed, t.rest = &sourceError{err}, time.Now().Add(sourcePause)
		return
	}
	t.current = token
}

// forget makes the next connection ask the source, unless it has given another token meanwhile.
func (t *tokens) forget(refused string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.current == refused {
		t.current = ""
	}
}

// openWithToken opens a connection. If the node refuses a token that the client had kept, it tries
// once more with a new one.
func (c *Client) openWithToken(address string) (*conn, error) {
	token, fresh, err := c.token()
	if err != nil {
		return nil, err
	}
	if token != "" {
		if err := c.confirmCluster(address); err != nil {
			return nil, err
		}
	}
	conn, refusal := c.openInTime(address, c.o.Name, token)
	if fresh || !isTokenRefusal(refusal) {
		return conn, refusal
	}
	c.tokens.forget(token)
	renewed, _, err := c.token()
	if err != nil {
		return nil, err
	}
	if renewed == token {
		return nil, refusal
	}
	return c.openInTime(address, c.o.Name, renewed)
}

func isTokenRefusal(err error) bool { return answered(err) && errors.Is(err, firn.ErrUnauthenticated) }

// dropToken retires a connection whose token is no longer accepted.
func (c *conn) dropToken() {
	if c.client.o.TokenSource != nil {
		c.client.tokens.forget(c.token)
		c.retire()
	}
}

// renews reports whether an attempt has failed for a token that a new connection may replace. It
// asks the node, because the same kind of error can be about the credentials of its bucket.
func (t *tries) renews(ctx context.Context, err error) bool {
	if t.client.o.TokenSource == nil || t.conn == nil || !isTokenRefusal(err) {
		return false
	}
	if _, err := t.conn.probe(ctx, &wire.Plain{Is: wire.KindWhoAmI}); err == nil {
		return false
	}
	t.conn.dropToken()
	return true
}
