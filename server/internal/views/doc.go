// Package views keeps the rows of views on one node, and answers SQL about them.
//
// A view at a position is the fold of those events up to the position that are visible
// now. Definitions are replicated; rows are not. Each node derives them into one SQLite
// file, which can be removed at any time and is then built again.
//
// # Parts
//
// [Views] only connects four parts:
//
//	definition   what users write, and which rows and columns it gives for an event
//	schema       the file: tables, connections, progress, and the catalog of what is committed
//	writer       the one goroutine that changes the file
//	query        SQL, watches and feeds, on read-only connections
//
// Packages writer and query import the other two, and not each other. They meet in three places, all
// set up in [New]:
//
//   - The writer publishes a catalog after each commit, and queries wait for one that is new enough.
//   - The writer tells the pool of readers when it writes, and when it needs the file to itself.
//   - A query that finds corruption reports it to the writer, which removes the file.
//
// The other packages are helpers:
//
//	past      how earlier versions of rows are stored
//	extsort   sorting in temporary files, for large builds
//	words     how a text is split for the search index
//	sqlfunc   exact decimals, times and Unicode in SQL; stored times and their indexes depend on it too
//	suggest   a definition from a sample of events
//
// The tests that need a whole node are all in this package, so that only one binary links it.
package views
