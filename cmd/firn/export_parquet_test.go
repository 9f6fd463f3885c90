//go:build integration

package main

import (
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup/bucket/buckettest"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/cmd/firn/internal/local"
	"github.com/firndb/firn/internal/connect/parquetout"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/servertest"
)

func TestParquetRefusals(t *testing.T) {
	t.Parallel()
	c := newCLI(t)
	c.fails(exitUsage, "add -o parquet", "export", "--into", t.TempDir())
	c.fails(exitUsage, "not a valid bucket URL", "export", "-o", "parquet", "--into", "gs://lake")
	c.fails(exitUsage, "requires --into", "export", "-o", "parquet", "--bucket-endpoint", "http://127.0.0.1:1")
	c.fails(exitUsage, "can hold only one", "sql", "SELECT 1", "-o", "parquet", "--watch")
	c.terminal = true
	c.fails(exitUsage, "is a terminal", "export", "-o", "parquet")
	c.fails(exitUsage, "is a terminal", "sql", "SELECT 1", "-o", "parquet")
}

func TestExportInto(t *testing.T) {
	buckettest.UseTestKeys(t)
	o := startNodes(t, 1)
	dir := filepath.Join(t.TempDir(), "why?")
	toS3 := []string{"export", "a-1", "-o", "parquet", "--into", "s3://" + buckettest.Name + "/lake", "--bucket-endpoint", buckettest.Serve(t, buckettest.FakeS3(t))}
	toDir := []string{"export", "-o", "parquet", "--into", dir}
	for _, stream := range []string{"a-1", "b-1", "c-1"} {
		o.want(exitDone, "", "append", stream, "--type", "A")
	}
	o.want(exitDone, "", "erase", "--stream", "c-1", "--yes")
	o.want(exitDone, `"events":2,`, toDir...)
	o.want(exitDone, `"events":1,`, toS3...)
	o.want(exitDone, "", "append", "a-1", "--type", "A")
	for _, args := range [][]string{toDir, toS3} {
		if r := o.run("", args...); !strings.Contains(r.out, `"events":1,`) || r.err != "" {
			t.Errorf("%v again: %+v", args, r)
		}
	}
	o.want(exitUsage, "Select the same events", append(toDir, "--category", "a")...)
	o.want(exitDone, "", "erase", "--stream", "b-1", "--yes")
	o.want(exitOther, "may hold erased values: 1 erasure", toDir...)
	o.want(exitDone, `"events":2,`, "export", "-o", "parquet", "--into", t.TempDir())
	if r := o.run("", "read", "--types", "A", "--no-mark"); strings.Count(r.out, "\n") != 2 || strings.Contains(r.out, "mark") {
		t.Errorf("read --no-mark: %+v", r)
	}
}

func TestExportIntoMissesNothingSilently(t *testing.T) {
	o := startNodes(t, 1)
	export := []string{"export", "-o", "parquet", "--upcast", "--into", t.TempDir()}
	add := func(streams ...string) {
		for _, stream := range streams {
			o.want(exitDone, "", "append", stream, "--type", "A", "--data", "{}")
		}
	}
	fails := func(words string) {
		t.Helper()
		if r := o.run("", export...); r.out != "" || !strings.Contains(r.err, words) {
			t.Errorf("want %q: %+v", words, r)
		}
	}
	upcast := func(jq string) {
		file := filepath.Join(t.TempDir(), "c.yaml")
		if err := os.WriteFile(file, []byte("{upcaster: c, category: c, steps: [{type: A, from: 1, to: 2, jq: '"+jq+"'}]}"), 0o600); err != nil {
			t.Fatal(err)
		}
		o.want(exitDone, "", "apply", file, "--yes")
	}
	o.want(exitDone, `"events":0,`, export...)
	add("a-1", "a-1")
	single := []string{"export", "a-1", "-o", "parquet", "--into", t.TempDir()}
	o.want(exitDone, `"events":2,`, single...)
	add("a-1")
	o.want(exitDone, "", "delete", "a-1", "--yes")
	o.want(exitDone, `"events":1,`, single...)
	o.want(exitDone, `"events":0,`, single...)
	o.want(exitDone, `"events":3,`, export...)
	add("b-1", "b-1")
	o.want(exitDone, "", "truncate", "b-1", "--before", "1", "--yes")
	fails(`missed revision 0 of stream "b-1"`)
	o.want(exitDone, `"events":1,`, append(export, "--accept-missed")...)
	upcast(".n = 1")
	o.want(exitDone, "", "append", "c-1", "--type", "A", "--data", "[]")
	fails("could not be upcast")
	upcast("{n: 1}")
	o.want(exitDone, `"events":1,`, export...)
}

// BenchmarkExportParquet reads all events of a node, without and with writing them as Parquet.
func BenchmarkExportParquet(b *testing.B) {
	const events, batch = 200_000, 1000
	check := func(err error) {
		if err != nil {
			b.Fatal(err)
		}
	}
	place := server.Addresses{Client: servertest.FreeAddress(b), Peer: servertest.FreeAddress(b), HTTP: servertest.FreeAddress(b)}
	node, err := local.Start(local.InProcess{}, b.TempDir(), []server.Addresses{place}, slog.New(slog.DiscardHandler))
	check(err)
	defer func() { check(node.Close()) }()
	check(node.Ready(b.Context()))
	db, err := client.Dial(b.Context(), node.Addrs(), client.Options{})
	check(err)
	defer db.Close()
	for n := 0; n < events; n += batch {
		drafts := make([]firn.Draft, batch)
		for i := range drafts {
			drafts[i] = firn.Draft{Type: "OrderPlaced", Data: fmt.Appendf(nil, `{"customer":%d,"cents":%d,"note":"leave it at the door"}`, (n+i)%977, n+i)}
		}
		_, err := db.Append(b.Context(), firn.Write{Stream: fmt.Sprint("order-", n), Drafts: drafts})
		check(err)
	}
	for _, name := range []string{"read", "parquet"} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				file := parquetout.NewEventWriter(io.Discard)
				for e, err := range db.Read(b.Context(), firn.Query{All: true, Raw: true}) {
					if err == nil && name == "parquet" {
						err = file.Write(&e)
					}
					check(err)
				}
				check(file.Close())
			}
			b.ReportMetric(float64(events*b.N)/b.Elapsed().Seconds(), "events/s")
		})
	}
}
