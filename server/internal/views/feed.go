package views

import (
	"context"
	"strings"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/wire"
)

// A page ends with the row that takes it over this size.
const feedPageBytes = 1 << 20

// Feed returns a page of a view's feed. Each page is read in a snapshot of its own, and the node
// keeps nothing for a reader. The rows that are listed first are therefore of different positions;
// the changes since the first page make up for that.
//
// admit waits for the consistency, and returns the caller with today's permissions.
func (v *Views) Feed(ctx context.Context, q wire.ViewFeed, admit func() (Caller, error)) (page wire.FeedPage, _ error) {
	from, err := parseCheckpoint(q.Checkpoint)
	if err != nil {
		return page, err
	}
	if q.Limit == 0 || q.Limit > wire.FeedRowsMax {
		q.Limit = wire.FeedRowsMax
	}
	var seen *catalog
	read := func() error {
		who, err := admit()
		if err != nil {
			return err
		}
		_, history := v.Engine.Identity()
		return v.readView(ctx, q.View, q.Consistency, who, func(db *conn, t *table, c *catalog) error {
			p := pager{db: db, table: t, at: from, limit: int(q.Limit)}
			err := p.fill(firn.ID(history).String())
			page, seen = p.page, c
			return err
		})
	}
	if err := read(); err != nil || q.Wait <= 0 || !page.IsEmpty() || !page.CaughtUp {
		return page, err
	}
	_, err = v.awaitFor(ctx, min(q.Wait, wire.FeedWaitMax), func(c *catalog) bool { return c.changedSince(seen, q.View) })
	if err == nil {
		err = read()
	}
	return page, err
}

// pager fills one page.
type pager struct {
	db    *conn
	table *table
	at    checkpoint
	limit int

	page  wire.FeedPage
	bytes int
}

func (p *pager) fill(history string) error {
	t := p.table
	gaps := t.gaps(t.progress)
	p.page = wire.FeedPage{
		Position: t.position, Version: t.version, Total: uint64(t.rows),
		Failed: gaps.Failed, Partial: gaps.Partial, Keyless: gaps.Keyless, FirstKeyless: gaps.FirstKeyless, Outdated: gaps.Outdated,
	}
	p.page.Columns = []firn.Column{{Name: "_key", Type: firn.TextColumn}}
	for _, c := range t.columns {
		p.page.Columns = append(p.page.Columns, firn.Column{Name: c.name, Type: c.typ})
	}
	p.page.Columns = append(p.page.Columns, firn.Column{Name: "_position", Type: firn.IntegerColumn}, firn.Column{Name: "_partial", Type: firn.BooleanColumn})

	var last, epoch int64
	var continues bool
	err := p.db.each(t.statement(`SELECT number, epoch,
		?1 >= (SELECT min(number) FROM #changes) AND EXISTS (SELECT 1 FROM #changes WHERE number = ?2 AND epoch = ?3)
		FROM #changes ORDER BY number DESC LIMIT 1`), func(stmt *sqlite3.Stmt) {
		last, epoch, continues = stmt.ColumnInt64(0), stmt.ColumnInt64(1), stmt.ColumnBool(2)
	}, p.at.After, p.at.Last, p.at.Epoch)
	switch {
	case err != nil:
		return err
	case p.at.Build == "":
		p.page.Start = wire.FeedNew
	case p.at.History != history:
		p.page.Start = wire.FeedOtherHistory
	case p.at.Build != t.id:
		p.page.Start = wire.FeedOtherVersion
	case !continues:
		p.page.Start = wire.FeedExpired
	}
	if p.page.Start != "" {
		p.at = checkpoint{History: history, Build: t.id, After: last, Listing: true}
	}
	if p.at.Last, p.at.Epoch = last, epoch; p.at.Listing {
		err = p.listRows()
	} else {
		err = p.listChanges()
	}
	p.page.Checkpoint, p.page.Pending = p.at.String(), uint64(last-p.at.After)
	p.page.CaughtUp = !p.at.Listing && p.at.After == last
	return err
}

func (p *pager) isFull() bool {
	return len(p.page.Rows)+len(p.page.Removed) >= p.limit || p.bytes >= feedPageBytes
}

// values is what follows the key in a row of the feed.
func (p *pager) values() string {
	return p.table.eachColumn(func(stored string, _ column) string { return stored }) + ", since, partial"
}

func (p *pager) listRows() error {
	from := string(p.at.From)
	p.at.Listing, p.at.From = false, nil
	return p.db.eachWhile(p.table.statement("SELECT key, "+p.values()+" FROM #rows WHERE key >= ? ORDER BY key"), func(stmt *sqlite3.Stmt) bool {
		if p.isFull() {
			p.at.Listing, p.at.From = true, stmt.ColumnBlob(0, nil)
			return false
		}
		p.addRow(stmt)
		return true
	}, from)
}

// listChanges adds the present row of each key in the log.
func (p *pager) listChanges() error {
	added := map[string]bool{}
	since := len(p.table.columns) + 1
	sql := "SELECT key, " + p.values() + ", number FROM #changes LEFT JOIN #rows USING (key) WHERE number > ? ORDER BY number LIMIT ?"
	return p.db.eachWhile(p.table.statement(sql), func(stmt *sqlite3.Stmt) bool {
		key := stmt.ColumnText(0)
		switch {
		case added[key]:
		case p.isFull():
			return false
		case stmt.ColumnType(since) == sqlite3.NULL:
			p.page.Removed = append(p.page.Removed, strings.ToValidUTF8(key, "\uFFFD"))
			p.bytes += jsonBytes(key)
		default:
			p.addRow(stmt)
		}
		added[key], p.at.After = true, stmt.ColumnInt64(since+2)
		return true
	}, p.at.After, int64(10*wire.FeedRowsMax)) // which bounds the work if few keys change often
}

func (p *pager) addRow(stmt *sqlite3.Stmt) {
	var answer run // converts values as for a query
	row := make([]any, len(p.page.Columns))
	for i := range row {
		value := plainValue(stmt, i)
		if text, ok := value.(string); ok {
			value = strings.ToValidUTF8(text, "\uFFFD")
		}
		c := column{typ: p.page.Columns[i].Type}
		if c.typ == firn.DecimalColumn {
			c = p.table.columns[i-1]
		}
		if row[i] = answer.as(c, value); row[i] == nil {
			row[i] = value
		}
		p.bytes += jsonBytes(value)
	}
	p.page.Rows = append(p.page.Rows, row)
}
