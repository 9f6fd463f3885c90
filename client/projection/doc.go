// Package projection keeps a read model up to date: tables in a SQL database
// that are computed from events, for the queries that a program needs.
//
//	r, err := projection.New(db, store, projection.Projection{
//		Name:   "orders",
//		Query:  firn.Query{Category: "order"},
//		Tables: []string{"orders"},
//		Setup: func(ctx context.Context, tx *projection.Tx) error {
//			_, err := tx.ExecContext(ctx, `CREATE TABLE {orders} (id TEXT PRIMARY KEY, paid BOOLEAN NOT NULL)`)
//			return err
//		},
//		On: map[string]projection.Handler{
//			"OrderPlaced": func(ctx context.Context, tx *projection.Tx, e firn.Event, _ projection.Info) error {
//				_, err := tx.ExecContext(ctx, `INSERT INTO {orders} (id, paid) VALUES ($1, FALSE)`, e.Stream)
//				return err
//			},
//			…
//		},
//	}, projection.Options{})
//	if err != nil { … }
//	err = r.Run(ctx) // until ctx ends
//
// Other programs query the table orders as usual. Handlers write {orders},
// because the real table has a number after its name; see Rebuilding.
//
// # Exactly once
//
// Each event takes effect exactly once, even if processes crash. The checkpoint
// is a position and the history of the store that it belongs to. It is a row of
// the table firn_projections in the same database, and moves in the same
// transaction as the tables, so a crash cannot separate them.
//
// A handler may run twice for an event, after a rollback. Only what it does
// through its [Tx] is rolled back, so it must do nothing else: call no service
// and append no event. Use a consumer group for that.
//
// Any number of processes may run the same projection: one projects, the others
// stand by. Each transaction moves the checkpoint first, on the condition that
// the checkpoint still belongs to this run and is where this run left it. So a
// process that was wrongly taken for dead fails before it has changed a table.
//
// A transaction applies what has arrived: one event when events come singly,
// thousands during catch-up. It never ends in the middle of an append, so
// readers see either all events of an append or none.
//
// # When a handler fails
//
// The transaction is rolled back. What came before the event's append is
// applied without it, and the append is retried with growing pauses, up to
// [Options].Attempts attempts in all. Then [Runner.Run] returns a
// [*HandlerError] that names the event; a corrected program continues with that
// event. With [Options].SetAside the event is skipped instead and recorded in
// the table firn_projections_failed ([Runner.Failed]), and the projection
// continues after it.
//
// At an event that could not be upcast, Run returns a firn.ErrProgram, even with
// SetAside. Correct the upcaster and run again.
//
// Only what the event itself causes is held against it: an error of the handler,
// or a value that the database refuses. A database that is full, locked or not
// there is tried again, then Run returns its error. A statement that could
// succeed for no event (a missing table or privilege) stops the runner even with
// SetAside.
//
// # Rebuilding
//
// The tables of a projection exist in numbered sets: orders_1, orders_2. The
// name orders is a view of the set that serves. To change the tables or what a
// handler does, raise [Projection].Version. The new program then fills a new
// set from the beginning, while the old set serves and the old program, if it
// still runs, keeps it up to date. Once the new set has caught up with the old
// one, one transaction switches the views. The old program then ends with
// [ErrSuperseded], and its tables are dropped after [Options].DropAfter.
//
// [Runner.Rebuild] does the same without a new version. Use it after the store
// was restored (firn.ErrOtherHistory), or when somebody has changed the tables
// by hand.
//
//	err := r.Run(ctx)
//	if errors.Is(err, firn.ErrOtherHistory) {
//		if err = r.Rebuild(ctx); err == nil {
//			err = r.Run(ctx)
//		}
//	}
//
// # Reading your own writes
//
// [Runner.WaitFor] returns once the tables include a position that an append
// has returned, whichever process projects. The function [WaitFor] does it for
// programs that only read.
//
// # Databases
//
// PostgreSQL and SQLite are supported, through any driver that the program
// imports; the package imports none. Placeholders are $1, $2 … for both, in any
// order, in statements that run through [Tx]. SQLite needs a write-ahead log and
// a timeout for locks; with modernc.org/sqlite:
//
//	sql.Open("sqlite", "file:orders.db?_pragma=journal_mode(WAL)&_pragma=busy_timeout(10000)&_pragma=synchronous(NORMAL)")
//
// # Goroutines
//
// Run uses three goroutines: its own, which calls the handlers one at a time;
// one that reads the subscription, at most two batches ahead; and one that
// shows other processes that the run is alive. All have ended when Run returns.
package projection
