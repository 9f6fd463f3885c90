package query

import (
	"errors"
	"strconv"
	"strings"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/views/past"
	"github.com/firndb/firn/server/internal/views/schema"
)

// A walk takes about walkCost times as long for a version as a scan. The planner cannot know how many
// keys a range has, or how soon a LIMIT is reached. So once a walk has cost as much as a scan would,
// the statement starts again, and scans.
const (
	walkCost      = 16
	walkStepsFree = 1024 // starting again costs more
)

// pastBytesMax bounds the blocks that the cursors of one statement hold outside SQLite's memory.
const pastBytesMax = 32 << 20

// pastCursor reads a build's #past.
type pastCursor struct {
	run    *run
	table  *table
	tables past.Tables
	held   int // of the run's allocated bytes

	flags   int
	keyed   keyRange // that the statement asks for
	number  any      // nil, or a float64 that the keys must be close to
	wanted  past.Range
	scan    *past.Scan
	walk    *past.RowWalk
	trails  rangeCursor   // at the next key to walk
	version *past.Version // nil: there is no further one
	result  sqlite3.Context

	keys, steps, checkedAtStep int64 // of the walks since Filter
}

func (t pastVTab) Open() (sqlite3.VTabCursor, error) {
	trails, err := t.newRangeCursor()
	if err != nil {
		return nil, err
	}
	r := trails.run
	r.pastBlobs.DB = &t.reader.DB
	return &pastCursor{run: r, table: trails.table, tables: r.pastBlobs.Tables(trails.table.Layout), trails: trails}, nil
}

func (c *pastCursor) Filter(flags int, plan string, args ...sqlite3.Value) error {
	horizon, err := c.run.horizonOf(c.table)
	if err != nil {
		return c.run.failScan(err)
	}
	if c.table.permitted != nil { // a scan would read the versions of all rows
		flags |= byKey
	}
	c.flags, c.keyed, c.number, c.version = flags, allKeys, nil, nil
	since, until := span{0, int64(c.table.Position)}, span{int64(horizon) + 1, int64(c.table.Position)}
	plan = plan[len(pastPlanPrefix):]
	for i, arg := range args {
		switch column, how := plan[2*i]-'a', plan[2*i+1]; {
		case arg.Type() == sqlite3.NULL:
			return nil
		case column == pastKey:
			c.narrowKeys(how, arg)
		case column == pastSince:
			narrowExactly(&since, how, arg)
		default:
			narrowExactly(&until, how, arg)
		}
	}
	if since.from > since.to || until.from > until.to {
		return nil
	}
	c.wanted = past.Range{
		SinceMin: firn.Position(since.from), SinceMax: firn.Position(since.to),
		UntilMin: firn.Position(until.from), UntilMax: firn.Position(until.to),
	}
	if err := c.start(); err != nil {
		return c.run.failScan(err)
	}
	return c.Next()
}

// narrowExactly ignores a value that is no integer.
func narrowExactly(s *span, how byte, value sqlite3.Value) {
	n, isInteger := integerIn(value)
	switch n = min(max(n, -1), int64(past.PositionMax)+1); {
	case !isInteger:
	case how == above:
		s.narrow(atLeast, n+1)
	case how == below:
		s.narrow(atMost, n-1)
	default:
		s.narrow(how, n)
	}
}

// narrowKeys may leave too many keys; SQLite checks them again.
func (c *pastCursor) narrowKeys(how byte, value sqlite3.Value) {
	var key string
	switch {
	case value.Type() == sqlite3.TEXT:
		key = value.Text()
	case how != equal || value.Type() == sqlite3.BLOB:
		return
	case c.comparesAsText(value):
		key = strconv.FormatInt(value.Int64(), 10)
	default:
		c.number = value.Float()
		return
	}
	c.keyed.narrow(how, key)
}

// comparesAsText reports whether SQLite turns a number into text to compare it with a key. With
// a column or a CAST it turns the key into a number, so that 7 also equals '007'.
func (c *pastCursor) comparesAsText(number sqlite3.Value) bool {
	isConstant := c.flags&keyIsLiteral != 0 || number.FromBind()
	return isConstant && number.Type() == sqlite3.INTEGER && !strings.Contains(strings.ToLower(c.run.rewritten.SQL), "cast")
}

func (c *pastCursor) scans() bool { return c.flags&byKey == 0 }

func (c *pastCursor) start() error {
	readsAll := c.scans() || c.keyed == allKeys
	if readsAll && c.flags&joined != 0 {
		if err := c.run.countScan(c.table); err != nil {
			return err
		}
	}
	if c.scans() {
		if c.scan == nil {
			c.scan = past.NewScan(c.tables)
		}
		c.scan.Start(c.wanted)
		if c.table.Additive == nil {
			return nil
		}
	}
	if c.walk == nil {
		c.walk = past.NewRowWalk(c.tables)
	}
	c.keys, c.steps, c.checkedAtStep = 0, 0, 0
	c.walk.Start("", &past.Trail{}, c.wanted, false)
	return c.startTrails()
}

func (c *pastCursor) Next() (err error) {
	before := c.run.pastBlobs.Allocated
	c.version, err = c.nextVersion()
	return c.afterRead(before, err)
}

// nextVersion continues a scan of the stored versions with those that follow from the ledgers of wide rows.
func (c *pastCursor) nextVersion() (*past.Version, error) {
	if c.scans() {
		if v, err := c.scan.Next(); v != nil || err != nil || c.table.Additive == nil {
			return v, err
		}
	}
	for {
		c.steps++
		if v, err := c.walk.Next(); v != nil || err != nil || c.trails.EOF() {
			return v, err
		}
		if err := c.walkNextKey(); err != nil {
			return nil, err
		}
	}
}

// checkWalkCost compares the walked keys with all keys, each time that the steps have doubled.
func (c *pastCursor) checkWalkCost() error {
	if c.run.scansRanges || c.table.permitted != nil || c.steps < max(walkStepsFree, 2*c.checkedAtStep) {
		return nil
	}
	c.checkedAtStep = c.steps
	absentNeeded := c.keys*walkCost - c.table.Rows // for the walk to be cheaper
	if absentNeeded <= 0 {
		return nil
	}
	cheaper := false
	err := c.trails.reader.Each(c.table.Statement("SELECT 1 FROM #absent LIMIT 1 OFFSET ?"), func(*sqlite3.Stmt) { cheaper = true }, absentNeeded)
	if err != nil || cheaper {
		return err
	}
	c.run.scansRanges = true
	return errNeedsOtherPlan
}

func (c *pastCursor) afterRead(allocatedBefore int, err error) error {
	c.held += c.run.pastBlobs.Allocated - allocatedBefore
	switch {
	case errors.Is(err, past.ErrCorrupt):
		return sqlite3.CORRUPT
	case c.run.pastBlobs.Allocated > pastBytesMax:
		err = schema.ErrMemory
	}
	return c.run.failScan(err)
}

func (c *pastCursor) EOF() bool { return c.version == nil }

func (c *pastCursor) RowID() (int64, error) { return c.version.ID(), nil }

func (c *pastCursor) Column(ctx sqlite3.Context, n int) error {
	switch v := c.version; n {
	case pastKey:
		ctx.ResultRawText(v.Key)
	case pastUntil:
		ctx.ResultInt64(int64(v.Until))
	case pastSince:
		ctx.ResultInt64(int64(v.Since))
	case pastPartial:
		ctx.ResultBool(v.Partial)
	default:
		before := c.run.pastBlobs.Allocated
		c.result = ctx // as an interface, ctx itself would be allocated
		return c.afterRead(before, v.Column(n-pastValues, &c.result))
	}
	return nil
}

func (c *pastCursor) Close() error {
	c.run.pastBlobs.Allocated -= c.held
	return c.trails.Close()
}
