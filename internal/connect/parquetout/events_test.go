//go:build integration

package parquetout

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/parquet-go/parquet-go"

	"github.com/firndb/firn"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func open(file []byte) *parquet.File {
	return must(parquet.OpenFile(bytes.NewReader(file), int64(len(file))))
}

// rowsOf returns for each row of a file the values that are not NULL, as NAME=VALUE.
func rowsOf(file []byte) (all []string) {
	f := open(file)
	columns, r := f.Schema().Columns(), parquet.NewReader(f)
	for {
		rows := make([]parquet.Row, 1)
		if n, err := r.ReadRows(rows); n == 0 && errors.Is(err, io.EOF) {
			return all
		} else if n == 0 {
			panic(err)
		}
		var fields []string
		for _, v := range rows[0] {
			text := v.String()
			if v.Kind() == parquet.FixedLenByteArray {
				text = fmt.Sprintf("%x", v.ByteArray())
			} else if v.Kind() == parquet.Double {
				text = fmt.Sprint(v.Double())
			}
			if !v.IsNull() {
				fields = append(fields, columns[v.Column()][0]+"="+text)
			}
		}
		all = append(all, strings.Join(fields, " "))
	}
}

func fileOf(t *testing.T, events ...firn.Event) []byte {
	t.Helper()
	var file bytes.Buffer
	w := NewEventWriter(&file)
	for i := range events {
		if err := w.Write(&events[i]); err != nil {
			t.Fatal(err)
		}
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return file.Bytes()
}

func TestEachFieldHasItsColumn(t *testing.T) {
	id, fault := firn.NewID(), &firn.Error{Kind: firn.ErrProgram, Message: "broken"}
	at := time.UnixMicro(1_700_000_000_000_001)
	got := rowsOf(fileOf(t, firn.Event{
		Position: 1 << 40, Stream: "a-1", Revision: 2, Time: at, ID: id, Type: "T", Schema: 1<<32 - 1, ContentType: firn.JSON,
		Data: []byte(`{"n": 1.10}`), Metadata: []byte(`{}`), CorrelationID: "co", CausationID: "ca\xff", Occurred: time.UnixMicro(-5),
		Tags: []string{"x:1", "y:2"}, Actor: "ann", Index: 3, Count: 4, Erased: true, StoredType: "R", TypesBetween: []string{"S"}, Fault: fault,
	},
		firn.Event{Time: at, ContentType: firn.JSON, Data: []byte("{"), Metadata: []byte("\xff")},
		firn.Event{Time: at, ContentType: "text/plain", Data: []byte("1")},
	))
	bare := "position=0 stream= revision=0 time=1700000000000001 id=" + firn.ID{}.String() + " type= schema=0 content_type="
	want := []string{
		"position=1099511627776 stream=a-1 revision=2 time=1700000000000001 id=" + id.String() + " type=T schema=4294967295 content_type=application/json " +
			`data={"n": 1.10} metadata={} correlation_id=co causation_id=ca` + "\uFFFD occurred=-5 tags=x:1 tags=y:2 actor=ann index=3 count=4 erased=true " +
			"stored_type=R types_between=S fault=" + fault.Error(),
		bare + "application/json data_binary={ metadata_binary=\xff index=0 count=0 erased=false",
		bare + "text/plain data_binary=1 index=0 count=0 erased=false",
	}
	if g, w := strings.Join(got, "\n"), strings.Join(want, "\n"); g != w {
		t.Errorf("got\n%s\nwant\n%s", g, w)
	}
}

func TestLargeEventsDoNotStayInMemory(t *testing.T) {
	events := make([]firn.Event, 9)
	data := make([]byte, firn.EventBytesMax)
	for i := range events {
		events[i].Data, events[i].ContentType = data, "image/png"
	}
	file := fileOf(t, events...)
	if f := open(file); len(f.RowGroups()) != 2 || f.NumRows() != 9 || len(file) > 1<<20 {
		t.Errorf("%d rows in %d row groups and %d bytes; want 9 in 2, and no value in the footer", f.NumRows(), len(f.RowGroups()), len(file))
	}
}
