package main

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/bench"
)

const quantity = 3 // of each stored event

var placed = fmt.Sprintf(`{"order":"order-12345","customer":"customer-1","quantity":%d,"price":19.90,"note":"%s"}`, quantity, strings.Repeat("x", 170))

const orderSchema = `
CREATE TABLE events (position bigserial PRIMARY KEY, stream text NOT NULL, version int NOT NULL,
	id uuid NOT NULL, type text NOT NULL, time timestamptz NOT NULL DEFAULT now(), data jsonb NOT NULL,
	UNIQUE (stream, version));
CREATE TABLE checkpoints (name text PRIMARY KEY, position bigint NOT NULL);
CREATE TABLE orders (_key text PRIMARY KEY, quantity bigint, status text)`

const orderView = `view: orders
category: loaded
on: {Placed: '.quantity = $event.data.quantity | .status = "open"'}
columns: {quantity: integer, status: text}`

// orderServer has the events that the programs of bench/clients read.
type orderServer interface {
	url() string
	Usage(context.Context) (bench.Usage, error)

	// fill gives each of the streams CATEGORY-0, CATEGORY-1, … so many events, in turns.
	fill(ctx context.Context, category string, streams, events int) error

	// withGroup calls do while a consumer group follows the category feed.
	withGroup(ctx context.Context, name string, do func() error) error
}

// startOrderServers starts Firn and PostgreSQL with the same events.
func startOrderServers(ctx context.Context, r *bench.Runner, events int) (node firnOrders, postgres postgresOrders, err error) {
	if node.Cluster, err = r.StartFirn(ctx, bench.ClusterOptions{}); err != nil {
		return node, postgres, err
	}
	postgres.Postgres, err = r.StartPostgres(ctx, filepath.Join(r.Dir, "postgres"), "C", "shared_buffers=1GB", "max_connections=500", "max_wal_size=8GB")
	if err != nil {
		return node, postgres, err
	}
	if err := postgres.Exec(ctx, orderSchema); err != nil {
		return node, postgres, err
	}
	for _, s := range []orderServer{node, postgres} {
		if err := s.fill(ctx, "feed", feedStreams, events/feedStreams); err != nil { // first, to begin at position 1
			return node, postgres, err
		}
		if err := s.fill(ctx, "loaded", loadedStreams, loadedEvents); err != nil {
			return node, postgres, err
		}
	}
	return node, postgres, postgres.Exec(ctx, "VACUUM ANALYZE", "CHECKPOINT")
}

type firnOrders struct{ *bench.Cluster }

func (f firnOrders) url() string { return "http://" + f.HTTP[0] }

func (f firnOrders) Usage(ctx context.Context) (bench.Usage, error) { return f.Nodes[0].Usage(ctx) }

func (f firnOrders) fill(ctx context.Context, category string, streams, events int) error {
	return bench.AppendEach(ctx, f, streams*events, 1000, func(i int) firn.Write {
		return firn.To(fmt.Sprint(category, "-", i%streams), firn.Any, firn.Draft{Type: "Placed", Schema: 1, Data: []byte(placed)})
	})
}

// createOrders creates a table with a row for each stream of the category loaded.
func (f firnOrders) createOrders(ctx context.Context) error {
	_, err := bench.BuildView(ctx, f.Client, "orders", orderView, 50*time.Millisecond)
	return err
}

func (f firnOrders) withGroup(ctx context.Context, name string, do func() error) error {
	if _, err := f.CreateGroup(ctx, firn.Group{Name: name, Category: "feed"}); err != nil {
		return err
	}
	failure := do()
	_, err := f.DeleteGroup(ctx, name)
	return errors.Join(failure, err)
}

type postgresOrders struct{ *bench.Postgres }

func (p postgresOrders) url() string { return p.URL("postgres") }

func (p postgresOrders) fill(ctx context.Context, category string, streams, events int) error {
	return p.Exec(ctx, fmt.Sprintf(`INSERT INTO events (stream, version, id, type, data)
		SELECT '%s-' || i %% %d, i / %[2]d, gen_random_uuid(), 'Placed', '%s' FROM generate_series(0, %d) i ORDER BY i`,
		category, streams, placed, streams*events-1))
}

func (p postgresOrders) createOrders(ctx context.Context) error {
	return p.Exec(ctx, fmt.Sprintf("INSERT INTO orders SELECT DISTINCT stream, %d, 'open' FROM events WHERE stream LIKE 'loaded-%%'", quantity),
		"VACUUM ANALYZE orders")
}

// withGroup has nothing to create, because a worker inserts its own checkpoint.
func (postgresOrders) withGroup(_ context.Context, _ string, do func() error) error { return do() }
