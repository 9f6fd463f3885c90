//go:build integration

package sim

import (
	"context"
	"crypto/rand"
	"fmt"
	"io"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server"
)

const saleRules = `{upcaster: sales, personal: [
  {type: Sold, subject: buyer, replace: {/buyer: ""}}, {type: Sold, subject: seller, replace: {/seller: ""}}]}`

// TestErasuresUnderFaults erases the two people of each event at the same time, under every kind
// of fault, for FIRN_SIM_FOR. No later read shows them, and after a purge no file holds them.
func TestErasuresUnderFaults(t *testing.T) {
	withDeadlines(t, Options{For: testenv.Duration(t, "FIRN_SIM_FOR", 10*time.Second)}, func(d deadlines) {
		d.ask(func(ctx context.Context, db server.Store) error {
			_, err := db.Define(ctx, firn.UpcasterDefinition, "sales", []byte(saleRules), firn.Any)
			return err
		})
		var client sync.WaitGroup
		var names []string
		end := time.Now().Add(d.o.For)
		client.Go(func() {
			for n := 0; time.Now().Before(end); n++ {
				names = append(names, d.sellAndErase(n)...)
				time.Sleep(200 * time.Millisecond)
			}
		})
		d.hurt(end)
		d.mend()
		client.Wait()
		d.must(d.await())

		kept := rand.Text()
		d.ask(func(ctx context.Context, db server.Store) error {
			_, err := db.Append(ctx, firn.To("kept-1", firn.Any, firn.Draft{Type: "Kept", Data: []byte(kept)}), firn.To("last-1", firn.Any, firn.Draft{Type: "Last"}))
			return err
		})
		last := firn.EraseRequest{ID: firn.NewID(), Stream: "last-1", Purge: true} // each new id would begin another purge
		d.ask(func(ctx context.Context, db server.Store) error {
			e, err := db.(firn.Eraser).Erase(ctx, last)
			if err == nil && !e.Purged() {
				err = fmt.Errorf("not all nodes have purged: %+v", e.Nodes)
			}
			return err
		})
		for _, s := range d.nodes() {
			files := filesIn(s.disk, dataDir)
			if !testenv.HasRemnant(files, kept) {
				d.t.Errorf("the search does not find what %s must have", s.id)
			}
			for _, name := range names {
				if testenv.HasRemnant(files, name) {
					d.t.Errorf("erasure: after the purge a file of %s holds %s", s.id, name)
				}
			}
		}
		d.t.Logf("%d people, faults: %v", len(names), d.report.Struck)
	})
}

// sellAndErase appends an event, erases its two people, and returns their names.
func (d deadlines) sellAndErase(n int) []string {
	names, subjects := []string{rand.Text(), rand.Text()}, []string{fmt.Sprint("buyer:", n), fmt.Sprint("seller:", n)}
	sale := firn.To(fmt.Sprint("sale-", n%3), firn.Any,
		firn.Draft{ID: firn.NewID(), Type: "Sold", Tags: subjects, Data: fmt.Appendf(nil, `{"buyer":%q,"seller":%q}`, names[0], names[1])})
	sell := func(ctx context.Context, db server.Store) error {
		_, err := db.Append(ctx, sale)
		return err
	}
	d.ask(sell)
	var both sync.WaitGroup
	for i, subject := range subjects {
		both.Go(func() {
			r := firn.EraseRequest{ID: firn.NewID(), Subject: subject}
			d.ask(func(ctx context.Context, db server.Store) error {
				r.Purge = r.Purge != (n%4 == 0) // every other attempt, so that one ends while a node is down
				_, err := db.(firn.Eraser).Erase(ctx, r)
				return err
			})
			d.ask(func(ctx context.Context, db server.Store) error {
				for e, err := range db.Read(ctx, firn.Query{Stream: sale.Stream}) {
					if err != nil {
						return err
					}
					if strings.Contains(string(e.Data), names[i]) {
						d.t.Errorf("erasure: %s was erased, and a read shows %s", subject, e.Data)
					}
				}
				return nil
			})
		})
	}
	both.Wait()
	return names
}

// filesIn returns the bytes of all files under a path, except those that are removed meanwhile.
func filesIn(fs vfs.FS, path string) (all []byte) {
	if info, err := fs.Stat(path); err == nil && info.IsDir() {
		names, _ := fs.List(path)
		for _, name := range names {
			all = append(all, filesIn(fs, fs.PathJoin(path, name))...)
		}
	} else if f, err := fs.Open(path); err == nil {
		defer f.Close()
		all, _ = io.ReadAll(f)
	}
	return all
}
