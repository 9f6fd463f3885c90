//go:build integration

package tcp_test

import (
	"context"
	"errors"
	"iter"
	"sync/atomic"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/server/internal/tcp"
	"github.com/firndb/firn/server/internal/tcp/tcptest"
)

var (
	room   = firn.Match{{Tags: []string{"room:1"}}}
	booked = firn.To("booking-1", firn.Any, firn.Draft{Type: "Booked", Tags: []string{"room:1"}})
)

// The read of two events fails after the first, and a third is appended before it continues.
func TestMarkOfAnInterruptedRead(t *testing.T) {
	for _, c := range []struct {
		query firn.Query
		want  firn.Position
	}{{firn.Query{}, 3}, {firn.Query{Limit: 2}, 2}, {firn.Query{Backwards: true}, 2}} {
		b := tcptest.New(firn.Memory())
		b.Store.Append(t.Context(), booked, booked)
		var interrupted atomic.Bool
		b.OnRecords = func(ctx context.Context, q firn.Query) iter.Seq2[record.Stored, error] {
			return func(yield func(record.Stored, error) bool) {
				for stored, err := range b.ReadRecords(ctx, q) {
					if !yield(stored, err) {
						return
					}
					if !interrupted.Swap(true) {
						b.Store.Append(ctx, booked)
						yield(record.Stored{}, firn.Errorf(firn.ErrUnavailable, "the node stops"))
						return
					}
				}
			}
		}
		db := dial(t, tcptest.Serve(t, b, tcp.Options{}).Addr().String(), clientOptions())
		var mark firn.Mark
		c.query.Match, c.query.Mark = room, &mark
		if err := firstError(db.Read(t.Context(), c.query)); err != nil || mark.At != c.want || mark.History != b.Is.History {
			t.Errorf("%+v: got %+v, %v; want position %d", c.query, mark, err, c.want)
		}
	}
}

func TestReadThatNeverGetsFurtherEnds(t *testing.T) {
	t.Parallel()
	b := tcptest.New(firn.Memory())
	if _, err := b.Store.Append(t.Context(), booked); err != nil {
		t.Fatal(err)
	}
	b.OnRecords = func(ctx context.Context, q firn.Query) iter.Seq2[record.Stored, error] {
		return func(yield func(record.Stored, error) bool) {
			for stored, err := range b.ReadRecords(ctx, q) {
				if !yield(stored, err) {
					return
				}
			}
			yield(record.Stored{}, firn.Errorf(firn.ErrUnavailable, "the node stops"))
		}
	}
	o := clientOptions()
	o.Timeout = 2 * time.Second
	db := dial(t, tcptest.Serve(t, b, tcp.Options{}).Addr().String(), o)
	if err := firstError(db.Read(t.Context(), firn.Query{Match: room, Mark: new(firn.Mark)})); !errors.Is(err, firn.ErrUnavailable) {
		t.Errorf("got %v", err)
	}
}

func firstError[T any](items iter.Seq2[T, error]) error {
	for _, err := range items {
		if err != nil {
			return err
		}
	}
	return nil
}
