//go:build integration

package servertest_test

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/server/servertest"
	"github.com/firndb/firn/server/wire"
)

// keptEvents is how many events a stream has in a store to measure on.
const keptEvents = 100

func keptName(n int) string { return fmt.Sprintf("order-%d", n) }

// careData is 256 bytes of JSON: half of it text as it comes again in real events,
// half what comes once.
func careData(r *rand.Rand) []byte {
	b := fmt.Appendf(make([]byte, 0, 256), `{"note":"two boxes, ring twice, leave with the neighbour if nobody answers; two boxes, ring twice, leave wi","customer":"`)
	for len(b) < 254 {
		b = append(b, "0123456789abcdef"[r.IntN(16)])
	}
	return append(b, `"}`...)
}

func careDraft(r *rand.Rand) firn.Draft {
	return firn.Draft{ID: firn.NewID(), Type: "OrderPlaced", Data: careData(r)}
}

// keptStore returns the data directory of a stopped node that holds so many events,
// and makes it where it is not there.
func keptStore(t testing.TB, events int) string {
	dir := os.Getenv("FIRN_CARE_DIR")
	if dir == "" {
		dir = t.TempDir()
	}
	dir = filepath.Join(dir, fmt.Sprint(events))
	if _, err := os.Stat(dir); err == nil {
		return dir
	}
	p := servertest.Spawn(t, 1)
	fillStore(t, p.Dial(), events)
	p.Stop(0)
	lay(t, p.Dir(0), dir+".new")
	if err := os.Rename(dir+".new", dir); err != nil {
		t.Fatal(err)
	}
	return dir
}

func fillStore(t testing.TB, db *client.Client, events int) {
	const streams = 5 // in one append
	var filling sync.WaitGroup
	var next atomic.Int64
	for i := range 8 {
		filling.Go(func() {
			r := rand.New(rand.NewPCG(uint64(events), uint64(i)))
			for {
				first := int(next.Add(streams)) - streams
				if first >= events/keptEvents {
					return
				}
				writes := make([]firn.Write, streams)
				for j := range writes {
					writes[j] = firn.To(keptName(first+j), firn.None)
					for range keptEvents {
						writes[j].Drafts = append(writes[j].Drafts, careDraft(r))
					}
				}
				if _, err := db.Append(t.Context(), writes...); err != nil {
					t.Error(err)
					return
				}
			}
		})
	}
	filling.Wait()
	if t.Failed() {
		t.FailNow()
	}
}

// lay puts the files of a stopped node's directory into another one. Tables never
// change, so they are linked where that is possible.
func lay(t testing.TB, from, to string) {
	err := os.RemoveAll(to)
	if err == nil {
		err = filepath.WalkDir(from, func(path string, d fs.DirEntry, err error) error {
			if err != nil {
				return err
			}
			target := filepath.Join(to, strings.TrimPrefix(path, from))
			if d.IsDir() {
				return os.MkdirAll(target, 0o700)
			}
			if filepath.Ext(path) == ".sst" && os.Link(path, target) == nil {
				return nil
			}
			return copyFile(path, target)
		})
	}
	if err != nil {
		t.Fatal(err)
	}
}

func copyFile(from, to string) error {
	in, err := os.Open(from)
	if err != nil {
		return err
	}
	defer in.Close()
	out, err := os.Create(to)
	if err != nil {
		return err
	}
	_, err = io.Copy(out, in)
	return errors.Join(err, out.Close())
}

func statsOf(t testing.TB, db *client.Client) wire.Stats {
	s, err := db.Stats(t.Context(), "")
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// written is how clients fared that appended one event after the other.
type written struct {
	rate   float64 // appends a second
	p99    time.Duration
	lasted time.Duration
}

// appendFor appends with clients of their own for a time, or until something is done.
func appendFor(t testing.TB, dial func() *client.Client, d time.Duration, do func()) written {
	var over atomic.Bool
	var writers sync.WaitGroup
	took := make([][]time.Duration, careWriters)
	clients := make([]*client.Client, careWriters)
	for i := range clients {
		clients[i] = dial()
	}
	began := time.Now()
	for i, db := range clients {
		writers.Go(func() {
			r := rand.New(rand.NewPCG(uint64(began.UnixNano()), uint64(i)))
			for len(took[i]) == 0 || !over.Load() {
				at := time.Now()
				if _, err := db.Append(t.Context(), firn.To(fmt.Sprintf("live-%d", i), firn.Any, careDraft(r))); err != nil {
					t.Error(err)
					return
				}
				took[i] = append(took[i], time.Since(at))
			}
		})
	}
	if do != nil {
		do()
	} else {
		time.Sleep(d)
	}
	lasted := time.Since(began)
	over.Store(true)
	writers.Wait()
	all := slices.Concat(took...)
	if len(all) == 0 {
		t.Fatal("nothing was appended")
	}
	slices.Sort(all)
	return written{float64(len(all)) / lasted.Seconds(), all[len(all)*99/100].Round(10 * time.Microsecond), lasted}
}
