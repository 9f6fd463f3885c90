package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"strings"
	"syscall"

	"github.com/firndb/firn"
	"github.com/firndb/firn/bench"
	"github.com/firndb/firn/client"
)

// costNode is a single node that speaks all protocols.
type costNode struct {
	costServer
	tcp, http, kurrentDB string // addresses
	client               *client.Client
}

// startCostNode lets prepare set the call. Its context ends before the node stops.
func startCostNode(ctx context.Context, at place, prepare func(context.Context, *costNode) error) (*costServer, error) {
	addresses, err := freeAddresses(4)
	if err != nil {
		return nil, err
	}
	n, peer := &costNode{tcp: addresses[0], http: addresses[1], kurrentDB: addresses[2]}, addresses[3]
	pid, stop, err := startProcess(syscall.SIGKILL, at.firn, "serve", "--id", "n1", "--dir", at.dir,
		"--listen", n.tcp, "--http", n.http, "--kurrentdb", n.kurrentDB, "--peer", peer, "--bootstrap", "n1="+peer)
	if err != nil {
		return nil, err
	}
	if n.client, _, err = dialFirn(ctx, []string{n.tcp}, []string{"n1"}); err != nil {
		return nil, errors.Join(err, stop())
	}
	running, cancel := context.WithCancel(ctx)
	n.pid, n.stop = pid, func() error {
		cancel()
		return errors.Join(n.client.Close(), stop())
	}
	if err := prepare(running, n); err != nil {
		return nil, errors.Join(err, n.stop())
	}
	return &n.costServer, nil
}

// appender returns a call that appends one event, at the revision that it expects.
func appender(at place, send func(context.Context, ...firn.Write) (firn.Appended, error)) func(context.Context) error {
	data, expect := bench.NewSamples(at.size), firn.None
	return func(ctx context.Context) error {
		done, err := send(ctx, firn.To("order-busy", expect, firn.Draft{Type: "Placed", Data: data.Next()}))
		if err == nil {
			expect = firn.At(done.Writes[0].LastRevision)
		}
		return err
	}
}

func appendsOverHTTP(ctx context.Context, at place) (*costServer, error) {
	return startCostNode(ctx, at, func(ctx context.Context, n *costNode) error {
		c := &bench.HTTPClient{Address: n.http}
		context.AfterFunc(ctx, c.Close)
		n.call = appender(at, c.Append)
		return nil
	})
}

// The table of the queries. The quantity of each order is its number.
const (
	costOrders = 1000
	costQuery  = "SELECT quantity, status FROM orders WHERE _key = "
	costView   = `view: orders
category: order
on: {Placed: '.quantity = $event.data | .status = "open"'}
columns: {quantity: integer, status: text}`
	costTable = `CREATE TABLE orders (_key text PRIMARY KEY, quantity bigint, status text);
INSERT INTO orders SELECT 'order-' || i, i, 'open' FROM generate_series(0, %d) i;
ANALYZE orders`
)

func queriesOverHTTP(ctx context.Context, at place) (*costServer, error) {
	return startCostNode(ctx, at, func(ctx context.Context, n *costNode) error {
		if _, err := n.client.Define(ctx, firn.ViewDefinition, "orders", []byte(costView), firn.Any); err != nil {
			return err
		}
		for i := range costOrders {
			if _, err := n.client.Append(ctx, firn.To(fmt.Sprint("order-", i), firn.None, firn.Draft{Type: "Placed", Data: fmt.Append(nil, i)})); err != nil {
				return err
			}
		}
		n.call = n.queryOrder
		return eventually(ctx, n.call)
	})
}

func (n *costNode) queryOrder(ctx context.Context) error {
	i := rand.IntN(costOrders)
	body, err := n.request(ctx, http.MethodPost, "/v1/sql", firn.JSON, fmt.Sprintf(`{"sql":"%s?","args":["order-%d"]}`, costQuery, i))
	if err != nil {
		return err
	}
	defer body.Close()
	answer, err := io.ReadAll(body)
	if err == nil && !bytes.Contains(answer, fmt.Appendf(nil, `[[%d,"open"]]`, i)) {
		return fmt.Errorf("order %d has the wrong row: %s", i, answer)
	}
	return err
}

// request returns the body of a successful response.
func (n *costNode) request(ctx context.Context, method, path, accept, body string) (io.ReadCloser, error) {
	r, err := http.NewRequestWithContext(ctx, method, "http://"+n.http+path, strings.NewReader(body))
	if err != nil {
		return nil, err
	}
	r.Header.Set("Content-Type", firn.JSON)
	r.Header.Set("Accept", accept)
	answer, err := http.DefaultClient.Do(r)
	if err != nil {
		return nil, err
	}
	if answer.StatusCode != http.StatusOK {
		text, err := io.ReadAll(answer.Body)
		return nil, errors.Join(fmt.Errorf("%s: %s: %s", path, answer.Status, text), err, answer.Body.Close())
	}
	return answer.Body, nil
}

// queriesInPostgres measures only the process that serves the connection.
func queriesInPostgres(ctx context.Context, at place) (*costServer, error) {
	p, err := startPostgres(at)
	if err != nil {
		return nil, err
	}
	pool, err := p.connect(ctx, postgresUser, "public", 1)
	if err != nil {
		return nil, errors.Join(err, p.stop())
	}
	s := &costServer{stop: func() error {
		pool.Close()
		return p.stop()
	}}
	s.call = func(ctx context.Context) error {
		i, quantity, status := rand.IntN(costOrders), 0, ""
		err := pool.QueryRow(ctx, costQuery+"$1", fmt.Sprint("order-", i)).Scan(&quantity, &status)
		if err == nil && (quantity != i || status != "open") {
			return fmt.Errorf("order %d has the wrong row: %d, %s", i, quantity, status)
		}
		return err
	}
	if _, err := pool.Exec(ctx, fmt.Sprintf(costTable, costOrders-1)); err != nil {
		return nil, errors.Join(err, s.stop())
	}
	if err := pool.QueryRow(ctx, "SELECT pg_backend_pid()").Scan(&s.pid); err != nil {
		return nil, errors.Join(err, s.stop())
	}
	return s, nil
}
