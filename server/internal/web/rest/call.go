package rest

import (
	"bytes"
	"cmp"
	"context"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/appendline"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/internal/encoding/times"
	"github.com/firndb/firn/server/internal/service"
	"github.com/firndb/firn/server/internal/web/query"
)

// Call is one request.
type Call struct {
	*query.Params
	Route   *Route
	Guard   service.Guard
	Request *http.Request
	Body    []byte
	Key     firn.ID // made from the header Idempotency-Key; zero: there is none

	// Seed is a new id, from which those of the request's events are counted. Every attempt
	// has the same, on whichever node, so that a change of leaders cannot double an append.
	Seed firn.ID

	isLine bool // the body is a line of a [Shared] request

	Out  *bytes.Buffer // the answer
	Mark *firn.Mark    // set by a route, for the headers
	Undo func()        // set by a route; called if the answer cannot be sent

	progress atomic.Value
}

// SetProgress says how far a [Long] call has come. Any goroutine may call it.
func (c *Call) SetProgress(text string) { c.progress.Store(text) }

// Progress returns the text of SetProgress.
func (c *Call) Progress() string {
	text, _ := c.progress.Load().(string)
	return cmp.Or(text, "working")
}

// awaitMajority begins a [Long] call. Its work has no time limit, but the wait for a majority has.
func (c *Call) awaitMajority(ctx context.Context) error {
	ctx, stop := context.WithTimeout(ctx, c.Timeout())
	defer stop()
	_, _, err := c.Guard.Head(ctx, firn.Consistency{})
	return err
}

// Limits of a page. It ends with the first item that reaches one of them.
const (
	pageItemsDefault = 1000
	pageItemsMax     = 4096
	pageBytes        = 1 << 20
)

const waitDefault = 20 * time.Second // less than proxies wait by default

// Wait returns how long a long poll waits for something to answer; 0 for other routes.
func (c *Call) Wait() time.Duration {
	if !c.Route.Is(Waits) || !slices.Contains(strings.Fields(c.Route.Params), "wait") {
		return 0
	}
	text := c.Text("wait")
	if text == "" {
		return waitDefault
	}
	wait, err := times.ParseSpan(text)
	if err != nil || wait > query.TimeoutMax {
		c.Fail("wait=%.40s is not valid; use a duration like 20s, at most %v", text, query.TimeoutMax)
	}
	return wait
}

const (
	sqlPattern = "POST /v1/sql"

	// Clients have this timeout for a query that asks for nothing, so that they get the error of its limit.
	ordinaryQueryTimeout = firn.SQLTimeMax + 2*time.Second

	queryTimeoutMax = 24 * time.Hour // the node's operator sets the real limit
)

// QueryTimeout is Timeout for SQL. Its default leaves a query its whole time, so that an endless
// one is refused with that limit, and not with a timeout that invites a retry.
func (c *Call) QueryTimeout() time.Duration {
	if !c.Values.Has("timeout") {
		return c.Timeout() + firn.SQLTimeMax
	}
	return c.TimeoutUpTo(queryTimeoutMax)
}

// LongQueryTime returns the time limit that a query asks for; 0 for the ordinary one, and for other routes.
func (c *Call) LongQueryTime() time.Duration {
	if c.Route.Pattern == sqlPattern && c.Values.Has("timeout") && c.QueryTimeout() > ordinaryQueryTimeout {
		return c.QueryTimeout()
	}
	return 0
}

func (c *Call) limit(otherwise int) int {
	if !c.Values.Has("limit") {
		return otherwise
	}
	n := c.Number("limit")
	if n < 1 || n > pageItemsMax {
		c.Fail("limit=%d is out of range; use 1 to %d, and send another request for more", n, pageItemsMax)
	}
	return int(n)
}

func (c *Call) required(name string) string {
	if c.Values.Get(name) == "" {
		c.Fail("the parameter %s is missing; add %[1]s=… to the query", name)
	}
	return c.Text(name)
}

// name returns the name of the group or definition in the path.
func (c *Call) name() string { return c.Request.PathValue("name") }

// changeID returns the id of the event that records a change.
func (c *Call) changeID() firn.ID { return cmp.Or(c.Key, c.Seed) }

func changed(at firn.Position, err error) (*jsonapi.Changed, error) {
	return &jsonapi.Changed{Position: at}, err
}

// Unknown returns the error for a call that may have been done.
func (c *Call) Unknown() error {
	advice := "check whether it was before you retry"
	var ids []firn.ID
	if c.Route.Pattern == appendPattern {
		all, err := c.parseAppend()
		if err != nil {
			return err
		}
		ids = appendline.IDs(all.Writes)
		advice = "retry with the ids in this response, which are listed stream by stream, followed by those of schedules"
	}
	if !c.Key.IsZero() && !c.Route.Is(Once) {
		advice = "retry with the same Idempotency-Key"
	}
	e := firn.Errorf(firn.ErrUnknown, "the leader was lost or the request timed out, so it may or may not have been applied; %s", advice)
	e.IDs = ids
	return e
}

func invalid(format string, args ...any) error { return firn.Errorf(firn.ErrInvalid, format, args...) }
