//go:build integration

package servertest_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"iter"
	"net"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/servertest"
	"github.com/firndb/firn/server/wire"
)

// interruption breaks a client's connection once, in place of a frame from the node.
type interruption struct {
	kind      wire.Kind
	passing   atomic.Int32 // frames of that kind that arrive before
	meanwhile func() error // runs before the client notices
}

func (i *interruption) dial(t *testing.T, address, token string) *client.Client {
	t.Cleanup(func() {
		if i.passing.Load() >= 0 {
			t.Error("the connection was not interrupted")
		}
	})
	o := client.Options{Token: token, Timeout: time.Minute, KeepAlive: time.Minute}
	o.Dial = func(ctx context.Context, address string) (net.Conn, error) {
		nc, err := new(net.Dialer).DialContext(ctx, "tcp", address)
		return &interruptedConn{Conn: nc, interruption: i, t: t}, err
	}
	return servertest.Dial(t, address, o)
}

type interruptedConn struct {
	net.Conn
	*interruption
	t     *testing.T
	frame bytes.Buffer // what is left of the last one
}

func (c *interruptedConn) Read(b []byte) (int, error) {
	if c.frame.Len() == 0 {
		kind, err := c.receive()
		if err != nil {
			return 0, err
		}
		if kind == c.kind && c.passing.Add(-1) == -1 {
			c.frame.Reset()
			c.Close()
			if err := c.meanwhile(); err != nil {
				c.t.Error(err)
			}
		}
	}
	return c.frame.Read(b)
}

// receive reads the next frame.
func (c *interruptedConn) receive() (wire.Kind, error) {
	if _, err := io.CopyN(&c.frame, c.Conn, wire.HeaderBytes); err != nil {
		return 0, err
	}
	h, err := wire.ParseHeader(c.frame.Bytes())
	if err != nil {
		return 0, err
	}
	_, err = io.CopyN(&c.frame, c.Conn, int64(h.BodyBytes))
	return h.Kind, err
}

func startOneNode(t *testing.T) (address string, db *client.Client) {
	t.Parallel()
	c := servertest.StartInMemory(t, 1, func(_ int, c *server.Config) { c.Scavenge.Off = true })
	return c.Address(0), newest(t, c.Dial())
}

func errorOf(_ any, err error) error { return err }

// TestInterruptedReadHasOneState crosses the reads that must show one state with the ways to
// change it, between two connections.
func TestInterruptedReadHasOneState(t *testing.T) {
	address, db := startOneNode(t)
	ctx := t.Context()
	const events = 40
	fill := func(stream string) error {
		large := firn.Draft{Type: "T", Tags: []string{stream}, Data: fmt.Appendf(nil, `{"a":"%10000s"}`, "")}
		return errorOf(db.Append(ctx, firn.To(stream, firn.Any, slices.Repeat([]firn.Draft{large}, events)...)))
	}
	changes := map[string]func(stream string) error{
		"nothing":      func(string) error { return nil },
		"truncate":     func(s string) error { return errorOf(db.Change(ctx, s, firn.Any, firn.Truncate{Before: events - 2})) },
		"truncate all": func(s string) error { return errorOf(db.Change(ctx, s, firn.Any, firn.Truncate{Before: events})) },
		"begin again": func(s string) error {
			return errors.Join(errorOf(db.Change(ctx, s, firn.Any, firn.Delete{})), fill(s), errorOf(db.Scavenge(ctx, firn.NewID(), nil)))
		},
		"upcast": func(s string) error {
			source := fmt.Appendf(nil, "{upcaster: %s, category: %[1]s, steps: [{type: T, from: 1, to: 2, rename: {/a: /b}}]}", firn.Category(s))
			return errorOf(db.Define(ctx, firn.UpcasterDefinition, firn.Category(s), source, firn.None))
		},
	}
	streams := 0
	for _, way := range []string{"load", "stream", "stream backwards", "stream with limit", "query", "query backwards", "query with limit"} {
		for name, change := range changes {
			streams++
			stream := fmt.Sprintf("s%d-1", streams)
			t.Run(way+"/"+name, func(t *testing.T) {
				if err := fill(stream); err != nil {
					t.Fatal(err)
				}
				cut := &interruption{kind: wire.KindEvents, meanwhile: func() error { return change(stream) }}
				cut.passing.Store(1)
				got, err := mapAll(readInWay(t, cut.dial(t, address, ""), way, stream, events), func(e firn.Event) firn.Revision { return e.Revision })
				if name == "nothing" && (len(got) != events || len(slices.Compact(got)) != events) {
					t.Errorf("revisions %v, %v", got, err)
				}
				if name != "nothing" && !errors.Is(err, firn.ErrConflict) {
					t.Errorf("revisions %v, %v; want a conflict", got, err)
				}
			})
		}
	}
}

func TestInterruptedLoadNoticesErasure(t *testing.T) {
	address, db := startOneNode(t)
	rules := []byte(`{upcaster: s, category: s, personal: [{type: T, subject: customer, replace: {/a: ""}}]}`)
	large := firn.Draft{Type: "T", Tags: []string{"customer:7"}, Data: fmt.Appendf(nil, `{"a":"%10000s"}`, "")}
	if err := errors.Join(errorOf(db.Define(t.Context(), firn.UpcasterDefinition, "s", rules, firn.None)),
		errorOf(db.Append(t.Context(), firn.To("s-1", firn.None, slices.Repeat([]firn.Draft{large}, 40)...)))); err != nil {
		t.Fatal(err)
	}
	cut := &interruption{kind: wire.KindEvents, meanwhile: func() error {
		return errorOf(db.Erase(t.Context(), firn.EraseRequest{Subject: "customer:7"}))
	}}
	cut.passing.Store(1)
	reader := cut.dial(t, address, "")
	for _, want := range []error{firn.ErrConflict, nil} {
		erased, err := mapAll(readInWay(t, reader, "load", "s-1", 0), func(e firn.Event) bool { return e.Erased })
		if !errors.Is(err, want) {
			t.Errorf("erased: %v, then %v; want %v", erased, err, want)
		}
	}
}

func readInWay(t *testing.T, db *client.Client, way, stream string, limit uint64) iter.Seq2[firn.Event, error] {
	what, how, _ := strings.Cut(way, " ")
	q := firn.Query{Stream: stream, Backwards: how == "backwards"}
	if how == "with limit" {
		q.Limit = limit
	}
	switch what {
	case "load":
		loaded, err := db.Load(t.Context(), firn.LoadQuery{Stream: stream, Fold: "own"})
		if err != nil {
			t.Fatal(err)
		}
		return loaded.Events
	case "query":
		q.Stream, q.Match, q.Mark = "", firn.Match{{Tags: []string{stream}}}, new(firn.Mark)
	}
	return db.Read(t.Context(), q)
}

// TestStoredCallIsNotReportedAsRefused loses the answer to a call, and takes the caller's permissions
// away before the retry.
func TestStoredCallIsNotReportedAsRefused(t *testing.T) {
	address, db := startOneNode(t)
	ctx, tokens := t.Context(), map[string]string{"root": firn.NewToken(), "caller": firn.NewToken()}
	setRole := func(user string, role firn.Role) error {
		change := firn.UserChange{Role: role, Token: new(firn.TokenHash(tokens[user]))}
		return errorOf(db.Define(ctx, firn.UserDefinition, user, change.Source(), firn.Any))
	}
	if err := setRole("root", firn.RoleAdmin); err != nil {
		t.Fatal(err)
	}
	db = servertest.Dial(t, address, client.Options{Token: tokens["root"]})
	event := firn.Draft{Type: "T"}
	for _, c := range []struct {
		name   string
		answer wire.Kind
		call   func(*client.Client) error
	}{
		{"append", wire.KindAppended, func(c *client.Client) error { return errorOf(c.Append(ctx, firn.To("s-1", firn.None, event))) }},
		{"producer", wire.KindAppended, func(c *client.Client) error {
			producer := client.NewProducer(c, client.ProducerOptions{})
			pending, err := producer.Append(ctx, "s-1", event)
			if err := errors.Join(err, producer.Close(ctx)); err != nil {
				return err
			}
			return errorOf(pending.Wait(ctx))
		}},
		{"change", wire.KindChanged, func(c *client.Client) error { return errorOf(c.Change(ctx, "s-1", firn.Any, firn.Truncate{Before: 1})) }},
		{"define", wire.KindDefined, func(c *client.Client) error {
			return errorOf(c.Define(ctx, firn.FoldDefinition, "f", []byte("{fold: f, category: s, on: {T: merge}}"), firn.None))
		}},
		{"group", wire.KindChanged, func(c *client.Client) error { return errorOf(c.CreateGroup(ctx, firn.Group{Name: "g", All: true})) }},
		{"scavenge", wire.KindScavenged, func(c *client.Client) error { return errorOf(c.Scavenge(ctx, firn.NewID(), nil)) }},
		{"erase", wire.KindErased, func(c *client.Client) error { return errorOf(c.Erase(ctx, firn.EraseRequest{Stream: "s-1"})) }},
	} {
		if err := setRole("caller", firn.RoleAdmin); err != nil {
			t.Fatal(err)
		}
		cut := &interruption{kind: c.answer, meanwhile: func() error { return setRole("caller", firn.RoleRead) }}
		caller := cut.dial(t, address, tokens["caller"])
		if err := c.call(caller); !errors.Is(err, firn.ErrUnknown) {
			t.Errorf("%s: %v, want an unknown outcome", c.name, err)
		}
		if err := c.call(caller); !errors.Is(err, firn.ErrForbidden) {
			t.Errorf("%s without a lost answer: %v", c.name, err)
		}
	}

	cut := &interruption{kind: wire.KindError, meanwhile: func() error { return nil }}
	if _, err := cut.dial(t, address, tokens["root"]).Append(ctx, firn.To("s-2", firn.At(3), event)); !errors.Is(err, firn.ErrConflict) {
		t.Errorf("a conflict after a lost answer: %v", err)
	}
}
