// Package query answers SQL, watches and feeds. It only reads the file of the views.
//
// A query has a connection of its own, with bounded memory. In one snapshot of the file it
// reads the positions of the builds and their rows. Users' names exist only as temporary SQL
// views over the builds' tables, which is also how the past is selected. Only those that the caller
// may read are defined, and an authorizer refuses everything but SELECT and the listed functions.
//
// # Where to start reading
//
// docs/internals/architecture.md follows a query step by step.
//
//	query.go, reader.go        one query, and its limits
//	statementcache.go          what a connection keeps for the next query, with snapshot.go
//	sqlrewrite                 how a statement is changed for exact decimals, times and Unicode
//	rowsecurity.go             the part of a view that a caller may read, with permittedtable.go
//	events.go                  the table events
//	listtable.go               the tables of schedules and parked events, with lists.go
//	pastplan.go                how SQL reads earlier versions of rows, with pastcursor.go
//	searchtable.go             how SQL reads the index of words
//	incomplete.go              which queries fail for what a view lacks; gaps.go counts that
//	watch.go, watchgroup.go    one watch, and the run that equal ones share
//	feed.go                    all rows, then the changed and removed ones
//	machine.go                 how a query is stopped in the middle of a step
package query
