package bench

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"fmt"
	"iter"
	"net"
	"net/http"
	"net/url"
	"slices"
	"sync"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/internal/encoding/jsonline"
)

// HTTPClient appends and reads the benchmarks' events through the routes under /v1, over
// HTTP/1.1 with one request at a time on each connection. It shares the cores with the
// nodes that it measures, so it avoids http.Transport and decoding answers by reflection.
type HTTPClient struct {
	Address string      // of a node's HTTP port
	Token   string      // "": none
	TLS     *tls.Config // nil: none

	mu   sync.Mutex
	idle []*httpConn
}

type httpConn struct {
	net.Conn
	in   *bufio.Reader
	text bytes.Buffer // the request, then the body of its answer
}

// Append sends the type and the data of each draft.
func (c *HTTPClient) Append(ctx context.Context, writes ...firn.Write) (firn.Appended, error) {
	var events [][]byte
	for _, w := range writes {
		for i := range w.Drafts {
			o := jsonline.In(make([]byte, 0, 128+len(w.Drafts[i].Data)))
			o.String("stream", w.Stream)
			o.String("expect", w.Expect.String())
			o.String("type", w.Drafts[i].Type)
			o.JSON("data", w.Drafts[i].Data)
			events = append(events, o.Bytes())
		}
	}
	var done firn.Appended
	body := slices.Concat([]byte(`{"events":`), jsonline.List(events), []byte("}"))
	err := c.do(ctx, "POST /v1/append", body, func(answer []byte) error { return decodeAppended(answer, &done) })
	return done, err
}

// Read reads the whole stream that the query names. An event's data is valid until the next.
func (c *HTTPClient) Read(ctx context.Context, q firn.Query) iter.Seq2[firn.Event, error] {
	return func(yield func(firn.Event, error) bool) {
		for page := (jsonapi.EventPage{Next: "start", More: true}); page.More; {
			err := c.do(ctx, "GET /v1/events?stream="+url.QueryEscape(q.Stream)+"&from="+page.Next, nil, func(answer []byte) (err error) {
				page, err = decodePage(answer, yield)
				return err
			})
			if err != nil {
				yield(firn.Event{}, err)
				return
			}
		}
	}
}

// Close closes the connections, once all calls have returned.
func (c *HTTPClient) Close() {
	for conn := c.takeIdle(); conn != nil; conn = c.takeIdle() {
		conn.Close()
	}
}

func (c *HTTPClient) takeIdle() (conn *httpConn) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if last := len(c.idle) - 1; last >= 0 {
		conn, c.idle = c.idle[last], c.idle[:last]
	}
	return conn
}

func (c *HTTPClient) do(ctx context.Context, request string, body []byte, decode func([]byte) error) error {
	conn := c.takeIdle()
	if conn == nil {
		dial := new(net.Dialer).DialContext
		if c.TLS != nil {
			dial = (&tls.Dialer{Config: c.TLS}).DialContext
		}
		nc, err := dial(ctx, "tcp", c.Address)
		if err != nil {
			return err
		}
		conn = &httpConn{Conn: nc, in: bufio.NewReader(nc)}
	}
	stop := context.AfterFunc(ctx, func() { conn.Close() })
	if err := c.exchange(conn, request, body); !stop() || err != nil {
		conn.Close()
		return cmp.Or(ctx.Err(), err)
	}
	err := decode(conn.text.Bytes())
	c.mu.Lock()
	defer c.mu.Unlock()
	c.idle = append(c.idle, conn)
	return err
}

func (c *HTTPClient) exchange(conn *httpConn, request string, body []byte) error {
	conn.text.Reset()
	fmt.Fprintf(&conn.text, "%s HTTP/1.1\r\nHost: %s\r\n", request, c.Address)
	if c.Token != "" {
		fmt.Fprintf(&conn.text, "Authorization: Bearer %s\r\n", c.Token)
	}
	fmt.Fprintf(&conn.text, "Content-Type: application/json\r\nContent-Length: %d\r\n\r\n%s", len(body), body)
	if _, err := conn.text.WriteTo(conn); err != nil {
		return err
	}
	answer, err := http.ReadResponse(conn.in, nil)
	if err != nil {
		return err
	}
	if _, err = conn.text.ReadFrom(answer.Body); answer.StatusCode != http.StatusOK {
		return fmt.Errorf("%s: %s: %.500s", request, answer.Status, &conn.text)
	}
	return err
}
