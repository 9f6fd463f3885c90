//go:build integration

package servertest_test

import (
	"fmt"
	"io/fs"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/servertest"
)

// BenchmarkErasure fills one node with FIRN_ERASE_EVENTS events, and uses it over TCP. Its parts
// build on each other, so run all of them, with -benchtime 1x:
//
//	none, rules, pending   appends and reads without rules for personal fields, with them, and with
//	                       five erasures that are not purged; each figure is the best of five
//	erase                  1,000 events that are spread over the whole store, five times
//	purge-spread           cleaning the files of these, which are in every layer
//	purge-…                the same for events in one layer: with fields alone, with a tag that is
//	                       dropped, and for a stream with correlation ids
func BenchmarkErasure(b *testing.B) {
	c := servertest.StartWith(b, 1, func(_ int, config *server.Config) { config.CacheBytes = 0 })
	s := &erasureBench{db: c.Dial(), dir: c.Dir(0), events: testenv.Count(b, "FIRN_ERASE_EVENTS", 1_000_000)}
	s.fill(b, 0, s.events)
	s.settle()

	b.Run("none", s.use)
	_, err := s.db.Define(b.Context(), firn.UpcasterDefinition, "personal", []byte(`upcaster: personal
personal:
  - {type: Placed, subject: customer, replace: {/name: ""}}
  - {type: Registered, subject: customer, replace: {/name: ""}, tags: [mail]}`), firn.None)
	benchCheck(b, err)
	b.Run("rules", s.use)
	b.Run("erase", func(b *testing.B) {
		var taken []time.Duration
		for i := range spreadSubjects {
			taken = append(taken, s.erase(b, firn.EraseRequest{Subject: fmt.Sprint("customer:spread", i)}, subjectEvents))
		}
		slices.Sort(taken)
		b.ReportMetric(taken[len(taken)/2].Seconds(), "median-s")
		b.ReportMetric(taken[len(taken)-1].Seconds(), "worst-s")
	})
	b.Run("pending", s.use)

	b.Run("purge-spread", func(b *testing.B) { s.purge(b, firn.EraseRequest{Subject: "customer:spread0"}) })
	b.Run("purge-fields", func(b *testing.B) { s.purge(b, firn.EraseRequest{Subject: "customer:fields"}) })
	b.Run("purge-tag", func(b *testing.B) { s.purge(b, firn.EraseRequest{Subject: "customer:tag"}) })
	b.Run("purge-stream", func(b *testing.B) { s.purge(b, firn.EraseRequest{Stream: "order-0"}) })
}

const (
	spreadSubjects = 5
	subjectEvents  = 1000
	orderEvents    = 4 // of a stream
	benchWriters   = 8
)

type erasureBench struct {
	db     *client.Client
	dir    string
	events int // that the store is filled with
	next   int // the number of the next event
}

func benchCheck(b *testing.B, err error) {
	b.Helper()
	if err != nil {
		b.Fatal(err)
	}
}

func (s *erasureBench) draft(n int) firn.Draft {
	d := firn.Draft{Type: "Placed", CorrelationID: fmt.Sprint("request-", n/orderEvents), Tags: []string{fmt.Sprint("customer:", n/40)}}
	d.Data = fmt.Appendf(nil, `{"name":"%x","article":"%x","cents":%d,"currency":"EUR","note":"leave the parcel at the front desk, please"}`, rand.Uint64(), rand.Uint64(), n%100_000)
	switch every := s.events / subjectEvents; {
	case n < every*subjectEvents && n%every < spreadSubjects:
		d.Tags = []string{fmt.Sprint("customer:spread", n%every)}
	case n == spreadSubjects:
		d.Tags = []string{"customer:fields"}
	case n == spreadSubjects+1:
		d.Type, d.Tags = "Registered", []string{"customer:tag", "mail:ann@example.com"}
	}
	return d
}

// fill appends the events from first to before end, 100 at a time.
func (s *erasureBench) fill(b *testing.B, first, end int) {
	const batch = 25 * orderEvents
	var writing sync.WaitGroup
	for w := range benchWriters {
		writing.Go(func() {
			for from := first + w*batch; from < end; from += benchWriters * batch {
				var writes []firn.Write
				for n := from; n < min(from+batch, end); n++ {
					if len(writes) == 0 || n%orderEvents == 0 {
						writes = append(writes, firn.To(fmt.Sprint("order-", n/orderEvents), firn.Any))
					}
					writes[len(writes)-1].Drafts = append(writes[len(writes)-1].Drafts, s.draft(n))
				}
				if _, err := s.db.Append(b.Context(), writes...); err != nil {
					b.Error(err)
					return
				}
			}
		})
	}
	writing.Wait()
	s.next = end
}

// files returns the sizes of the store's files.
func (s *erasureBench) files() map[string]int64 {
	sizes := map[string]int64{}
	_ = filepath.WalkDir(filepath.Join(s.dir, "engine"), func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return nil // it has just been removed
		}
		if info, err := entry.Info(); err == nil {
			sizes[path] = info.Size()
		}
		return nil
	})
	return sizes
}

// settle waits until indexing and compactions have left the files alone for two seconds.
func (s *erasureBench) settle() {
	for before := ""; ; time.Sleep(2 * time.Second) {
		now := fmt.Sprint(s.files())
		if now == before {
			return
		}
		before = now
	}
}

// use measures appends, reads of the oldest events, and reads of streams. One stream in ten has an
// event of a spread subject.
func (s *erasureBench) use(b *testing.B) {
	const events, streams = 50_000, 2000
	best := func(unit string, count int, work func()) {
		rate := 0.0
		for range 5 {
			begun := time.Now()
			work()
			rate = max(rate, float64(count)/time.Since(begun).Seconds())
		}
		b.ReportMetric(rate, unit)
	}
	read := func(q firn.Query) {
		for _, err := range s.db.Read(b.Context(), q) {
			benchCheck(b, err)
		}
	}
	scanned := min(s.events, 4*events)
	best("read-events/s", scanned, func() { read(firn.Query{All: true, Limit: uint64(scanned)}) })
	best("read-streams/s", streams, func() {
		for i := range streams {
			n := i * (s.events / streams)
			if i%10 != 0 {
				n += 4 * orderEvents
			}
			read(firn.Query{Stream: fmt.Sprint("order-", n/orderEvents)})
		}
	})
	best("appended-events/s", events, func() { s.fill(b, s.next, s.next+events) })
	s.settle()
}

func (s *erasureBench) erase(b *testing.B, r firn.EraseRequest, events uint64) time.Duration {
	begun := time.Now()
	e, err := s.db.Erase(b.Context(), r)
	if benchCheck(b, err); events > 0 && e.Events != events || r.Purge && !e.Purged() {
		b.Fatalf("%+v", e)
	}
	return time.Since(begun)
}

// purge erases, and then measures the purge and the size of the files that it has replaced.
func (s *erasureBench) purge(b *testing.B, r firn.EraseRequest) {
	s.erase(b, r, 0)
	s.settle()
	before := s.files()
	r.Purge = true
	b.ReportMetric(s.erase(b, r, 0).Seconds(), "s")
	after := s.files()
	var all, replaced int64
	for path, size := range before {
		if all += size; after[path] == 0 {
			replaced += size
		}
	}
	b.ReportMetric(float64(replaced)/1e6, "replaced-MB")
	b.ReportMetric(float64(all)/1e6, "store-MB")
}
