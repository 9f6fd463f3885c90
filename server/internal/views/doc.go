// Package views keeps the rows of views on one node, and answers SQL about them.
//
// A view at a position is the fold of those events up to the position that are visible
// now. Definitions are replicated; rows are not. Each node derives them into one SQLite
// file, which can be removed at any time and is then built again.
//
// # Writing
//
// One goroutine, the writer, works in rounds. A round is one transaction: it advances each
// build towards the same head, and stores the rows with the positions. A build is one version
// of a view, named by a hash of all that its rows depend on. A view has a build that
// answers queries, and at times another one that will replace it.
//
// The visible part of a stream is always its end. A build records where that part began when
// it last looked, the stream's cut, and has folded exactly the events from the cut up to its
// position. When a cut moves, the rows that the stream has touched are removed with their
// past, and folded again in steps. Meanwhile the build answers no query. The same happens to the
// rows of erased events (erased.go).
//
// # Reading
//
// A query has a connection of its own, with bounded memory. In one snapshot of the file it
// reads the positions of the builds and their rows. Users' names exist only as temporary SQL
// views over the builds' tables, which is also how the past is selected. Only those that the caller
// may read are defined, and an authorizer refuses everything but SELECT and the listed functions.
//
// # Where to start reading
//
//	definition.go, column.go   what users write
//	build.go, row.go, cut.go   how events become rows
//	key.go, each.go            into which rows an event goes, with remember.go and tenant.go
//	rowsecurity.go             the part of a view that a caller may read, with permittedtable.go
//	search.go, words           the index of words, with searchtable.go
//	past, pastplan.go          earlier versions of rows, and how SQL reads them
//	writer.go, catalog.go      rounds, versions, and what queries learn of them
//	switch.go                  how a new version replaces the old one
//	query.go, reader.go        one query, and its limits
//	statementcache.go          what a connection keeps for the next query, with snapshot.go
//	watch.go, watchgroup.go    one watch, and the run that equal ones share
//	sqlrewrite, sqlfunc        exact decimals, times and Unicode: by the statement, and by value
//	gaps.go, keyless.go        what a view lacks, and how answers say so
//	feed.go, changes.go        all rows, then the changed and removed ones
//	machine.go                 how a query is stopped in the middle of a step
//	suggest                    a definition from a sample of events
package views
