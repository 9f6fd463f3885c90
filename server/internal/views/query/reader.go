package query

import (
	"context"
	"errors"
	"fmt"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/cores"
	"github.com/firndb/firn/server/internal/views/schema"
	"github.com/firndb/firn/server/internal/views/sqlfunc"
)

// The limits of one query, beside those in package firn.
const (
	queryMemoryBytes = 64 << 20
	valueBytesMax    = sqlfunc.ValueBytesMax
)

// idleMemoryBytesMax decides whether a connection is kept after a query. It never gives memory back.
const idleMemoryBytesMax = 20 << 20

var sqliteLimits = map[sqlite3.LimitCategory]int{
	sqlite3.LIMIT_LENGTH:              valueBytesMax,
	sqlite3.LIMIT_COLUMN:              500,
	sqlite3.LIMIT_EXPR_DEPTH:          200,
	sqlite3.LIMIT_PARSER_DEPTH:        2500,
	sqlite3.LIMIT_COMPOUND_SELECT:     100,
	sqlite3.LIMIT_ATTACHED:            0,
	sqlite3.LIMIT_LIKE_PATTERN_LENGTH: sqlfunc.LikeBytesMax,
	sqlite3.LIMIT_VARIABLE_NUMBER:     firn.SQLArgsMax,
}

// reader is a connection for queries.
type reader struct {
	*schema.DB
	machine *machine
	path    string
	defined map[string]string // the SELECT of each temporary view
	run     *run              // the user's statement that is being prepared or run; nil: none

	builds  map[string]schema.Progress // by id, as far as they were read in the snapshot
	actions []action                   // of the statement that is being compiled

	statements statementCache
	rewrites   rewriteCache
	virtual    []string // the registered tables of builds
	discarded  bool
	deeper     bool // its limit on the depth of expressions is raised
}

func newReader(path string) *reader {
	return &reader{
		path: path, defined: map[string]string{}, builds: map[string]schema.Progress{},
		statements: statementCache{},
	}
}

// open connects to the file. Even if it fails, the reader must be closed.
func (r *reader) open(files *schema.Files) (err error) {
	if r.DB, err = files.Connect(r.path, sqlite3.OPEN_READONLY, queryMemoryBytes); err != nil {
		return err
	}
	if r.machine, err = machineOf(r.Conn); err != nil {
		return err
	}
	for limit, value := range sqliteLimits {
		r.Limit(limit, value)
	}
	err = errors.Join(r.registerFunctions(), r.registerEvents(), r.registerLists(), r.SetAuthorizer(r.recordAndAuthorize))
	if err == nil { // a virtual table declares itself when it is first used, which a user's statement may not
		err = r.Exec(`PRAGMA cache_size = -8192; PRAGMA busy_timeout = 1000; PRAGMA temp_store = FILE;
			SELECT 1 FROM events, schedules, scheduled_events, parked_events,
				json_each('1'), json_tree('1'), jsonb_each('1'), jsonb_tree('1'), generate_series(1, 1) WHERE 0`)
	}
	return err
}

func (r *reader) registerFunctions() error {
	var own sqlfunc.Statement // for the statements of this package
	current := func() *sqlfunc.Statement {
		if r.run == nil {
			return &own
		}
		return &r.run.functions
	}
	return sqlfunc.Register(r.Conn, current)
}

// close works in any state of SQLite, also in the middle of a statement.
func (r *reader) close() {
	if r.machine == nil {
		r.DB.Close()
		return
	}
	r.discarded = true
	r.machine.discard()
}

type readFunc func(context.Context, *reader, *schema.Catalog) error

// read calls use with a snapshot of the file, a catalog that is at most as new, and a core.
func (x *Executor) read(ctx context.Context, use readFunc) error {
	ctx, release, err := x.readers.admit(ctx, x.readers.slots)
	if err != nil {
		return err
	}
	defer release()
	return x.readAdmitted(ctx, cores.Options{Urgent: true}, use)
}

// readAdmitted is read for a caller that has a slot.
func (x *Executor) readAdmitted(ctx context.Context, o cores.Options, use readFunc) (err error) {
	if x.running.Err() != nil {
		return schema.StoppedError()
	}
	o.ReleaseIfStalled, o.Queued = true, queueTimeOf(ctx).begin
	job := x.cores.NewJob(ctx, o)
	defer job.End()
	if err := job.Yield(); err != nil {
		return err
	}
	c := x.catalogs.Latest()
	r, writes := x.readers.pop()
	if r != nil && r.path != c.Path {
		r.close()
		r = nil
	}
	if r == nil {
		r = newReader(c.Path)
		err = schema.Guarded(func() error { return r.open(x.files) })
	}
	sound := false
	if err == nil {
		yielding := job.YieldingContext()
		var halted bool
		halted, err = r.machine.run(ctx, func() error {
			if err := r.begin(); err != nil {
				return err
			}
			r.SetInterrupt(yielding)
			err := use(yielding, r, c)
			r.SetInterrupt(context.Background())
			sound = !r.GetAutocommit() && (err == nil || !errors.As(err, new(sqlite3.ErrorCode)))
			return err
		})
		sound = sound && !halted
	}
	if sound && r.machine.memoryBytes() <= idleMemoryBytesMax {
		x.readers.push(r, writes)
	} else {
		r.close()
	}
	if schema.NeedsNewFile(err) {
		go x.reportCorruption(c, err)
		return firn.Errorf(firn.ErrUnavailable, "this node's views file is corrupt, and is being rebuilt from the events; try again, or use another node")
	}
	return err
}

var errBusy = errors.New("all connections are in use")

// define makes a name mean a SELECT; "" removes it.
func (r *reader) define(name, selects string) error {
	if r.defined[name] == selects {
		return nil
	}
	r.statements.clear()
	sql := ""
	if r.defined[name] != "" { // otherwise the name may mean one of listTables
		sql = "DROP VIEW temp." + schema.Quoted(name)
	}
	if selects != "" {
		sql += fmt.Sprintf("; CREATE TEMP VIEW %s AS %s", schema.Quoted(name), selects)
	}
	if r.defined[name] = selects; selects == "" {
		delete(r.defined, name)
	}
	return r.Exec(sql)
}
