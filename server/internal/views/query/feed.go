package query

import (
	"cmp"
	"context"
	"math"
	"slices"
	"time"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/sleep"
	"github.com/firndb/firn/internal/sqltables"
	"github.com/firndb/firn/server/internal/views/definition"
	"github.com/firndb/firn/server/internal/views/query/sqlrewrite"
	"github.com/firndb/firn/server/internal/views/schema"
	"github.com/firndb/firn/server/wire"
)

// A page ends with the row that takes it over this size.
const feedPageBytes = 1 << 20

// stoppedWait is for a reader that asks a stopped feed again at once, because it has not caught up.
const stoppedWait = 500 * time.Millisecond

// Feed returns a page of a view's feed. Each page is read in a snapshot of its own, and the node
// keeps nothing for a reader. The rows that are listed first are therefore of different positions;
// the changes since the first page make up for that.
//
// admit waits for the consistency, and returns the caller with today's permissions.
func (x *Executor) Feed(ctx context.Context, q wire.ViewFeed, admit func() (Caller, error)) (page wire.FeedPage, _ error) {
	from, err := parseCheckpoint(q.Checkpoint)
	if err != nil {
		return page, err
	}
	if q.Limit == 0 || q.Limit > wire.FeedRowsMax {
		q.Limit = wire.FeedRowsMax
	}
	var seen *schema.Catalog
	var inPart bool
	wasStopped := from.Stopped
	read := func() error {
		who, err := admit()
		if err != nil {
			return err
		}
		_, history := x.engine.Identity()
		var p pager
		err = x.readView(ctx, q.View, q.Consistency, who, func(db *schema.DB, t *table, c *schema.Catalog) error {
			p = pager{db: db, table: t, at: from, limit: int(q.Limit), allowIncomplete: q.AllowIncomplete, onlyErasures: q.OnlyErasures}
			seen, inPart = c, t.permitted != nil
			return p.fill(firn.ID(history).String())
		})
		if err == nil && p.at.Stopped {
			err = p.addErased(ctx, x, who)
		}
		p.page.Checkpoint = p.at.String()
		page, from = p.page, p.at
		return err
	}
	if err := read(); err != nil || !page.IsEmpty() {
		return page, err
	}
	if wasStopped {
		q.Wait = cmp.Or(q.Wait, stoppedWait)
	} else if q.Wait <= 0 || !page.CaughtUp {
		return page, nil
	}
	first, deadline := page, time.Now().Add(min(q.Wait, wire.FeedWaitMax))
	for {
		if _, err := x.catalogs.AwaitFor(ctx, time.Until(deadline), func(c *schema.Catalog) bool { return c.ChangedSince(seen, q.View) }); err != nil {
			return page, err
		}
		// The changes of other tenants must not end the wait.
		err := read()
		getsAll := !inPart && page.Stopped == ""
		hasNews := getsAll || !page.IsEmpty() || page.Gaps() != first.Gaps()
		if err != nil || hasNews || time.Now().After(deadline) {
			return page, err
		}
		if err := sleep.For(ctx, min(watchPause, time.Until(deadline))); err != nil {
			return page, err
		}
	}
}

// pager fills one page.
type pager struct {
	db    *schema.DB
	table *table
	at    checkpoint
	limit int

	allowIncomplete, onlyErasures bool

	page  wire.FeedPage
	bytes int
}

func (p *pager) fill(history string) error {
	t := p.table
	gaps, err := t.gapsAt(p.db, t.Position)
	if err != nil {
		return err
	}
	p.page = wire.FeedPage{
		Position: t.Position, Version: t.Version,
		Failed: gaps.Failed, Partial: gaps.Partial, Keyless: gaps.Keyless, FirstKeyless: gaps.FirstKeyless, Outdated: gaps.Outdated,
		FirstTruncated: gaps.FirstTruncated,
	}
	p.page.Columns = slices.Concat(sqltables.KeyColumns, t.ShownColumns(), sqltables.RowColumns)
	otherHistory := p.at.History != history
	if p.at.History = history; otherHistory {
		p.at.Copy.Position, p.at.Copy.Erased, p.at.Listing = 0, 0, false
	}
	if p.onlyErasures || gaps.Failed+gaps.Keyless > 0 && !p.allowIncomplete {
		return p.stop(otherHistory)
	}

	var last, epoch int64
	var continues bool
	err = p.db.Each(t.Statement(`SELECT number, epoch,
		?1 >= (SELECT min(number) FROM #changes) AND EXISTS (SELECT 1 FROM #changes WHERE number = ?2 AND epoch = ?3)
		FROM #changes ORDER BY number DESC LIMIT 1`), func(stmt *sqlite3.Stmt) {
		last, epoch, continues = stmt.ColumnInt64(0), stmt.ColumnInt64(1), stmt.ColumnBool(2)
	}, p.at.After, p.at.Last, p.at.Epoch)
	switch {
	case err != nil:
		return err
	case p.at.Copy.Columns == "":
		p.page.Start = wire.FeedNew
	case otherHistory:
		p.page.Start = wire.FeedOtherHistory
	case p.at.Build != t.ID:
		p.page.Start = wire.FeedOtherVersion
	case p.at.Stopped:
		p.page.Start = wire.FeedResumed
	case !continues, p.at.Part != t.permitted.id():
		p.page.Start = wire.FeedExpired
	}
	if p.page.Start != "" {
		p.at = checkpoint{History: history, Build: t.ID, Part: t.permitted.id(), After: last, Listing: true, Copy: p.at.Copy}
	}
	if p.at.Last, p.at.Epoch = last, epoch; p.at.Listing {
		err = p.listRows()
	} else {
		err = p.listChanges()
	}
	p.page.Total, p.page.Pending = uint64(t.Rows), uint64(last-p.at.After)
	if err == nil && t.permitted != nil {
		err = p.countPart()
	}
	if p.page.CaughtUp = !p.at.Listing && p.at.After == last; p.page.CaughtUp || p.page.Start == wire.FeedNew {
		p.at.Copy = readerCopy{p.columnsID(), t.HasKey(), t.Position, t.Position}
	}
	return err
}

// countPart counts only the reader's rows and changes, and skips the changes of others. The rows are
// counted for the first page and when the reader has caught up, since that takes a scan.
func (p *pager) countPart() error {
	p.page.Pending = 0
	next := p.at.Last + 1
	err := p.eachChange(func(number int64, _ string) (bool, error) {
		next, p.page.Pending = min(next, number), p.page.Pending+1
		return p.page.Pending < changesAtOnce, nil
	})
	if err != nil {
		return err
	}
	p.at.After = next - 1
	if caughtUp := !p.at.Listing && p.page.Pending == 0; p.page.Start != "" || caughtUp && !p.page.IsEmpty() {
		p.at.Rows, err = p.table.countRows(p.db, math.MaxInt64)
	}
	p.page.Total = uint64(p.at.Rows)
	return err
}

func (p *pager) isFull() bool {
	return len(p.page.Rows)+len(p.page.Removed) >= p.limit || p.bytes >= feedPageBytes
}

// values is what follows the key in a row of the feed.
func (p *pager) values() string {
	return p.table.EachColumn(func(stored string, _ definition.Column) string { return stored }) + ", since, partial"
}

func (p *pager) listRows() error {
	left := p.table.permitted.ranges().within(keyRange{string(p.at.From), allKeys.to})
	p.at.Listing, p.at.From = false, nil
	sql := "SELECT key, " + p.values() + " FROM #rows WHERE key >= ?1 AND key < ?2 ORDER BY key"
	return p.table.eachInWhile(p.db, left, sql, func(stmt *sqlite3.Stmt) bool {
		if p.isFull() {
			p.at.Listing, p.at.From = true, stmt.ColumnBlob(0, nil)
			return false
		}
		p.addRow(stmt)
		return true
	})
}

// changesAtOnce bounds the work of a page if few keys change often.
const changesAtOnce = 10 * wire.FeedRowsMax

// eachChange calls use for the entries of the log after the checkpoint that the reader may see.
func (p *pager) eachChange(use func(number int64, key string) (more bool, _ error)) error {
	var failure error
	keys := p.table.permitted.ranges()
	sql := p.table.Statement("SELECT number, key FROM #changes WHERE number > ? AND +key >= ? AND +key < ? ORDER BY number")
	err := p.db.EachWhile(sql, func(stmt *sqlite3.Stmt) (more bool) {
		key := stmt.ColumnText(1)
		if more = true; keys.has(key) {
			more, failure = use(stmt.ColumnInt64(0), key)
		}
		return more && failure == nil
	}, p.at.After, keys[0].from, keys[len(keys)-1].to)
	return cmp.Or(failure, err)
}

// listChanges adds the present row of each key in the log.
func (p *pager) listChanges() error {
	added, changes := map[string]bool{}, 0
	sql := p.table.Statement("SELECT key, " + p.values() + " FROM #rows WHERE key = ?")
	return p.eachChange(func(number int64, key string) (bool, error) {
		if !added[key] {
			if p.isFull() {
				return false, nil
			}
			rows := len(p.page.Rows)
			if err := p.db.Each(sql, p.addRow, key); err != nil {
				return false, err
			}
			if len(p.page.Rows) == rows {
				p.page.Removed = append(p.page.Removed, key)
				p.bytes += jsonBytes(key)
			}
		}
		added[key], p.at.After, changes = true, number, changes+1
		return changes < changesAtOnce, nil
	})
}

func (p *pager) addRow(stmt *sqlite3.Stmt) {
	row, bytes := p.rowIn(stmt)
	p.page.Rows, p.bytes = append(p.page.Rows, row), p.bytes+bytes
}

// rowIn reads a key and its [pager.values].
func (p *pager) rowIn(stmt *sqlite3.Stmt) (row []any, bytes int) {
	row = make([]any, len(p.page.Columns))
	for i := range row {
		c := definition.Column{Type: p.page.Columns[i].Type}
		if c.Type == firn.DecimalColumn {
			c = p.table.Columns[i-1]
		}
		value := valueIn(stmt, i, sqlrewrite.Numbers{Encoded: c.Type == firn.DecimalColumn})
		if row[i] = valueAs(c, value); row[i] == nil {
			row[i] = value
		}
		bytes += jsonBytes(value)
	}
	return row, bytes
}
