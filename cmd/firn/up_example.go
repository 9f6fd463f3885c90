package main

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"sync"

	"github.com/firndb/firn/client"
	"github.com/firndb/firn/cmd/firn/internal/local"
	"github.com/firndb/firn/cmd/firn/internal/shop"
	"github.com/firndb/firn/internal/dirkind"
	"github.com/firndb/firn/internal/shell"
)

const (
	exampleDir = "firn-example"

	// exampleFile marks a directory as the example's. It is empty until the shop is complete.
	exampleFile = "example"
)

// claimExampleDir marks a new directory as the example's, and refuses one with other data.
func claimExampleDir(dir string) (filled bool, err error) {
	path := filepath.Join(dir, exampleFile)
	if info, err := os.Stat(path); err == nil && info.Mode().IsRegular() {
		return info.Size() > 0, nil
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return false, err
	}
	entries, err := os.ReadDir(dir)
	if err != nil {
		return false, err
	}
	for _, e := range entries {
		if !dirkind.IsIncidental(e.Name()) {
			return false, usage("%s holds other data (%s), and the example needs a directory of its own; choose another --dir, or --temp", dir, e.Name())
		}
	}
	return false, os.WriteFile(path, nil, 0o600)
}

// fillExample fills a cluster with the shop, or completes what an earlier start began.
func (s *session) fillExample(l *local.Cluster, dir string, temp bool) error {
	fmt.Fprintln(s.err, "filling the store with an example shop")
	db, err := client.Dial(s.ctx, l.Addrs(), client.Options{Name: "firn up"})
	if err == nil {
		err = errors.Join(shop.Fill(s.ctx, db, s.now()), db.Close())
	}
	if err != nil && temp {
		return fmt.Errorf("the example is not complete: %w; run the command again", err)
	}
	if err != nil {
		return fmt.Errorf("the example is not complete: %w; start it again to continue, or remove %s to start over", err, dir)
	}
	return os.WriteFile(filepath.Join(dir, exampleFile), []byte("filled\n"), 0o600)
}

// startShop runs the shop until stop is called. The cluster outlasts a shop that has to end.
func (s *session) startShop(l *local.Cluster, log *slog.Logger, live bool) (stop func()) {
	run := shop.Idle
	if live {
		run = shop.Live
	}
	ctx, cancel := context.WithCancel(s.ctx)
	var running sync.WaitGroup
	running.Go(func() {
		db, err := client.Dial(ctx, l.Addrs(), client.Options{Name: "firn up --example"})
		if err == nil {
			err = errors.Join(run(ctx, db, log), db.Close())
		}
		if ctx.Err() == nil {
			log.Warn("the example shop has stopped; it needs a store without users", "error", err)
		}
	})
	return func() {
		cancel()
		running.Wait()
	}
}

// exampleAdvice says what there is to see. addr is the flag by which commands find the cluster, and
// definitions the directory with the shop's files.
func exampleAdvice(addr, definitions string) string {
	return fmt.Sprintf(`ready, with an example shop: six months of orders, the fold order, the views orders,
order_lines, daily_revenue and customers, the upcaster order-shape, a schema, the groups
invoices and shipping, and payment deadlines.
One order is stuck. Search the console for order-600 to see why, and to repair it.
In another shell:
  firn log order-42%[1]s
  firn sql 'SELECT status, count(*), sum(total) FROM orders GROUP BY status' --at 30d%[1]s
  firn sql "SELECT strftime('%%Y-%%m', paid, 'Europe/Berlin') AS month, sum(amount) AS revenue
    FROM order_lines WHERE paid NOT NULL AND NOT refunded GROUP BY 1"%[1]s
  firn sql 'SELECT _key, name FROM customers WHERE matches(name, ?)' 'cafe olm'%[1]s
  firn erase --subject customer:78 --dry-run%[1]s
Its definitions and their tests are files. Change one, and see what that would do:
  %[2]s%[1]s
  %[3]s`, addr, shell.Command([]string{"apply", definitions, "--dry-run"}), shell.Command([]string{"test", definitions}))
}

func liveAdvice(live bool) string {
	if live {
		return "The shop is live: it takes about one order per second."
	}
	return "The shop is idle. With --live it keeps taking orders."
}
