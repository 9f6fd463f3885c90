package query

// A feed stops while the reader's part of the view lacks an event. The reader keeps its rows, and gets
// only what erasures and tombstones do to them. After the repair the feed starts with all rows.
//
// The log of changes cannot tell what was erased: a purge cuts it, and another node or build has
// another. So the feed reads the store's records of erasures. Without a key, each names one row.
// With a key, nothing says any longer which rows an erased event was in, so all are listed.
// A failed row is sent with its last values, which the erasures have changed like any others.

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/cespare/xxhash/v2"
	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/views/schema"
	"github.com/firndb/firn/server/wire"
)

// stoppedPageRows bounds the queries of a page.
const stoppedPageRows = 256

// stop makes the page say why the feed has stopped. Rows of another history are replaced at once, since
// no erasure would ever name those that this one lacks.
func (p *pager) stop(otherHistory bool) (err error) {
	t := p.table
	if p.page.Stopped = "the feed has stopped, because its reader has asked only for erasures"; !p.onlyErasures {
		p.page.Stopped, err = p.explainFailure()
	}
	p.at.Listing = p.at.Listing && p.at.Stopped
	switch hasRows := p.at.Copy.Columns != ""; {
	case hasRows && otherHistory:
		p.beginListing(wire.FeedOtherHistory)
	case p.at.Listing && p.at.Build != t.ID:
		p.beginListing(wire.FeedOtherVersion)
	case !hasRows && !p.at.Stopped: // none that the feed knows of
		p.at.Copy.Erased = t.Position
	}
	p.at.Stopped, p.at.Build, p.limit = true, t.ID, min(p.limit, stoppedPageRows)
	if p.page.Position, p.page.Total = p.at.Copy.Position, uint64(t.Rows); t.permitted != nil {
		p.page.Total = uint64(p.at.Rows)
	}
	return err
}

func (p *pager) explainFailure() (string, error) {
	t := p.table
	cause := "the event " + p.page.FirstKeyless + ` has no key; give it one, end the key with "// empty" to skip it`
	failures, err := t.failures(p.db, 0, 1)
	if len(failures) > 0 { // without the reason, which may quote personal data: readers log this
		f := failures[0]
		cause = fmt.Sprintf("the event %s/%d @%d %s has failed; see firn view failures %s, then correct the view or an upcaster", f.Stream, f.Revision, f.Position, f.Type, t.Name)
	}
	return fmt.Sprintf("the feed of the view %s has stopped, because %s, or delete the stream", t.Name, cause), err
}

func (p *pager) beginListing(why wire.FeedStart) {
	p.page.Start, p.at.Listing, p.at.From, p.at.ListedAt = why, true, nil, p.table.Position
}

// columnsID is the same for the builds whose rows fit into one copy.
func (p *pager) columnsID() string {
	return strconv.FormatUint(xxhash.Sum64(fmt.Append(nil, p.page.Columns)), 36)
}

// addErased fills the page of a feed that has stopped. It runs queries, so it must have no snapshot.
func (p *pager) addErased(ctx context.Context, x *Executor, who Caller) error {
	t, has := p.table, &p.at.Copy
	q := firn.Query{
		All: true, System: true, Raw: true, Types: []string{firn.TypeErased, firn.TypeTombstoned},
		From: firn.PositionPoint(has.Erased + 1), Bound: firn.PositionPoint(t.Position),
	}
	if p.at.Listing {
		return p.listErased(ctx, x, who)
	}
	added := map[string]bool{}
	for e, err := range x.engine.Read(ctx, q, x.now()) {
		stream, _, _ := firn.ErasedOf(&e)
		if e.Type == firn.TypeTombstoned {
			stream, _, _ = firn.LifeOf(&e)
		}
		switch isOwn := t.FollowsStream(stream) && t.permitted.streamRanges().has(stream); {
		case err != nil:
			return err
		case !isOwn || added[stream]:
			continue
		case has.Columns != "" && (has.HasKey || t.HasKey()):
			p.beginListing(wire.FeedErased)
			return p.listErased(ctx, x, who)
		case p.isFull():
			has.Erased, p.page.Pending = e.Position-1, 1
			return nil
		}
		var rows [][]any
		if added[stream] = true; has.Columns == t.ID || has.Columns == p.columnsID() {
			if rows, err = p.earlierRows(ctx, x, who, equal, stream); err != nil {
				return err
			}
		}
		if p.addEarlier(rows); len(rows) == 0 {
			p.page.Removed = append(p.page.Removed, stream)
		}
	}
	has.Erased = max(has.Erased, t.Position)
	return nil
}

// listErased adds the next rows of a listing that replaces the reader's.
func (p *pager) listErased(ctx context.Context, x *Executor, who Caller) error {
	rows, err := p.earlierRows(ctx, x, who, atLeast, string(p.at.From))
	if errors.Is(err, firn.ErrTooLarge) && p.limit > 1 {
		p.limit /= 2
		return p.listErased(ctx, x, who)
	}
	p.page.Erasing = true
	if left := p.addEarlier(rows); len(left) > 0 {
		key, _ := left[0][0].(string)
		p.at.From, p.page.Pending = []byte(key), 1
	} else {
		p.at.Listing, p.at.Copy = false, readerCopy{p.columnsID(), p.table.HasKey(), p.at.Copy.Position, p.at.ListedAt}
	}
	return err
}

// earlierRows returns the first rows whose keys meet a comparison, as of the reader's position. If the view
// does not keep that past, it returns the present ones. If any are left out, they more than fill a page.
func (p *pager) earlierRows(ctx context.Context, x *Executor, who Caller, how byte, key string) ([][]any, error) {
	t := p.table
	q := firn.SQLQuery{
		SQL: fmt.Sprintf("SELECT * FROM %s WHERE _key %s ? ORDER BY _key LIMIT %d", schema.Quoted(t.Name), operators[how], p.limit+1), Args: []any{key},
		AllowIncomplete: true, Consistency: firn.Consistency{AtLeast: t.Position},
	}
	at := schema.Present >> 1
	if t.History && p.at.Copy.Position > 0 {
		q.At, at = firn.PositionPoint(p.at.Copy.Position), p.at.Copy.Position
	}
	result, err := x.Query(ctx, q, who)
	if errors.Is(err, firn.ErrInvalid) && !q.At.IsZero() {
		q.At, at = firn.Point{}, schema.Present>>1
		result, err = x.Query(ctx, q, who)
	}
	if err != nil {
		return nil, err
	}
	var failed [][]any
	keys := allKeys
	keys.narrow(how, key)
	err = x.readView(ctx, t.Name, q.Consistency, who, func(db *schema.DB, now *table, _ *schema.Catalog) (err error) {
		if result.Views[0].Version != t.Version || now.Version != t.Version {
			return firn.Errorf(firn.ErrUnavailable, "the view %s got a new version while its feed was read; try again", t.Name)
		}
		failed, err = p.failedRows(db, now, keys, at, result.Rows)
		return err
	})
	return slices.SortedFunc(slices.Values(append(failed, result.Rows...)), compareKeys), err
}

// failedRows is earlierRows for the last values of the failed rows that a query has not found.
func (p *pager) failedRows(db *schema.DB, t *table, keys keyRange, at firn.Position, found [][]any) (rows [][]any, _ error) {
	sql := "SELECT key, " + p.values() + " FROM #last_values WHERE key >= ?1 AND key < ?2 AND since <= ?3 ORDER BY key"
	total := 0
	err := t.eachInWhile(db, t.permitted.ranges().within(keys), sql, func(stmt *sqlite3.Stmt) bool {
		row, _ := p.rowIn(stmt)
		if _, isFound := slices.BinarySearchFunc(found, row, compareKeys); isFound {
			return true
		}
		wasFull := len(rows) >= p.limit || total >= feedPageBytes
		rows, total = append(rows, row), total+wire.SQLRowBytes(row)
		return !wasFull
	}, at)
	return rows, err
}

func compareKeys(x, y []any) int { return strings.Compare(x[0].(string), y[0].(string)) }

// addEarlier adds rows until the page is full, and returns the others.
func (p *pager) addEarlier(rows [][]any) [][]any {
	for ; len(rows) > 0 && !p.isFull(); rows = rows[1:] {
		p.page.Rows, p.bytes = append(p.page.Rows, rows[0]), p.bytes+wire.SQLRowBytes(rows[0])
	}
	return rows
}
