package aggregate_test

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"reflect"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client/aggregate"
)

func tagged(typ string, data any, tags ...string) firn.Draft {
	return firn.Draft{Type: typ, Data: fmt.Append(nil, data), Tags: tags}
}

func writeTo(stream string, drafts ...firn.Draft) []firn.Write {
	return []firn.Write{firn.To(stream, firn.Any, drafts...)}
}

func mustAppend(t *testing.T, db firn.Store, stream string, drafts ...firn.Draft) {
	t.Helper()
	if _, err := db.Append(t.Context(), writeTo(stream, drafts...)...); err != nil {
		t.Fatal(err)
	}
}

var lastInvoice = aggregate.Query[int]{
	Match: firn.Match{{Types: []string{"InvoiceCreated"}}},
	Apply: func(_ int, e firn.Event) (int, error) { return strconv.Atoi(string(e.Data)) },
	Last:  true,
}

func nextInvoice(last int) ([]firn.Write, error) {
	return []firn.Write{
		firn.To("outbox-1", firn.Any, tagged("MailRequested", last+1)),
		firn.To(fmt.Sprint("invoice-", last+1), firn.Any, tagged("InvoiceCreated", last+1)),
	}, nil
}

func TestInvoiceNumbersHaveNoGaps(t *testing.T) {
	const writers = 16
	db, q := firn.Memory(), lastInvoice
	q.Tries = writers
	var loaded, all sync.WaitGroup
	loaded.Add(writers)
	for range writers {
		together := sync.OnceFunc(func() { loaded.Done(); loaded.Wait() })
		all.Go(func() {
			_, err := q.Decide(t.Context(), db, firn.NewID(), func(last int) ([]firn.Write, error) {
				together()
				return nextInvoice(last)
			})
			if err != nil {
				t.Error(err)
			}
		})
	}
	all.Wait()
	if last, mark, err := q.Load(t.Context(), db); last != writers || mark.At != 2*writers || err != nil {
		t.Errorf("the last invoice is %d, at position %d (error: %v)", last, mark.At, err)
	}
}

func TestQueryDecidesAgainOnlyAfterARace(t *testing.T) {
	invoice, other := tagged("InvoiceCreated", 7), tagged("Other", 0)
	for name, c := range map[string]struct {
		between   []firn.Draft // one is appended during each decision
		further   []firn.Write
		decisions int
		want      error
	}{
		"an event that does not match": {[]firn.Draft{other}, nil, 1, nil},
		"one race":                     {[]firn.Draft{invoice}, nil, 2, nil},
		"a race at every try":          {[]firn.Draft{invoice, invoice, invoice}, nil, 3, firn.ErrConflict},
		"a wrong expectation":          {nil, []firn.Write{firn.Check("a-1", firn.Exists)}, 1, firn.ErrConflict},
		"an expectation and a race":    {[]firn.Draft{invoice}, []firn.Write{firn.Check("a-1", firn.None)}, 2, firn.ErrConflict},
		"the decision's own condition": {[]firn.Draft{other}, []firn.Write{firn.Unless(firn.Match{{All: true}})}, 1, firn.ErrConflict},
	} {
		db, q, decisions := firn.Memory(), lastInvoice, 0
		q.Tries = 3
		_, err := q.Decide(t.Context(), db, firn.ID{}, func(last int) ([]firn.Write, error) {
			if decisions < len(c.between) {
				mustAppend(t, db, "a-1", c.between[decisions])
			}
			decisions++
			writes, err := nextInvoice(last)
			return append(writes, c.further...), err
		})
		if decisions != c.decisions || !errors.Is(err, c.want) {
			t.Errorf("%s: %d decisions, error %v; want %d, %v", name, decisions, err, c.decisions, c.want)
		}
	}
}

func TestQueryRepeatedCommand(t *testing.T) {
	for _, last := range []bool{false, true} {
		db, q := firn.Memory(), lastInvoice
		q.Last = last
		results := map[firn.ID]firn.Appended{}
		for range 3 {
			command := firn.NewID()
			done, err := q.Decide(t.Context(), db, command, nextInvoice)
			if err != nil {
				t.Fatal(err)
			}
			results[command] = done
		}
		for command, want := range results {
			want.Repeated = true
			if got, err := q.Decide(t.Context(), db, command, nextInvoice); err != nil || !reflect.DeepEqual(got, want) {
				t.Errorf("Last %t: got %+v, %v; want %+v", last, got, err, want)
			}
			for _, writes := range [][]firn.Write{nil, writeTo("elsewhere-1", tagged("Other", 0))} {
				_, err := q.Decide(t.Context(), db, command, func(int) ([]firn.Write, error) { return writes, nil })
				if !errors.Is(err, firn.ErrIDReused) {
					t.Errorf("Last %t, another decision: %v", last, err)
				}
			}
		}
		if head, _, _ := db.Head(t.Context(), firn.Consistency{}); head != 6 {
			t.Errorf("Last %t: %d events, want 6", last, head)
		}
	}
}

func TestQueryErrors(t *testing.T) {
	db := firn.Memory()
	mustAppend(t, db, "invoice-1", tagged("InvoiceCreated", "null"))
	for want, q := range map[string]aggregate.Query[int]{
		"the query is empty":                     {Apply: lastInvoice.Apply},
		"no Apply":                               {Match: lastInvoice.Match},
		"invoice-1, revision 0 (InvoiceCreated)": lastInvoice,
	} {
		if _, err := q.Decide(t.Context(), db, firn.NewID(), nextInvoice); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

// overtakenOnce ends its first read after one event, as a node does if the next one is truncated meanwhile.
type overtakenOnce struct {
	firn.Store
	reads int
}

func (s *overtakenOnce) Read(ctx context.Context, q firn.Query) iter.Seq2[firn.Event, error] {
	s.reads++
	return func(yield func(firn.Event, error) bool) {
		for e, err := range s.Store.Read(ctx, q) {
			if !yield(e, err) {
				return
			}
			if s.reads == 1 {
				yield(firn.Event{}, firn.ErrConflict)
				return
			}
		}
	}
}

func TestQueryReadsAgainIfOvertaken(t *testing.T) {
	db := &overtakenOnce{Store: firn.Memory()}
	mustAppend(t, db, "invoice-1", tagged("InvoiceCreated", 1), tagged("InvoiceCreated", 2))
	counting := aggregate.Query[int]{Match: lastInvoice.Match, Apply: func(n int, _ firn.Event) (int, error) { return n + 1, nil }}
	if n, _, err := counting.Load(t.Context(), db); n != 2 || err != nil || db.reads != 2 {
		t.Errorf("%d events in %d reads, %v", n, db.reads, err)
	}
}
