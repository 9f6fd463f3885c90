// Package writer derives the rows of views from the events, and is the only one to change their file.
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
// rows of erased events (erased.go). A wide row of counts and sums is edited instead (ledger.go).
//
// # Where to start reading
//
//	writer.go, file.go         rounds, and opening the file
//	reconcile.go               which builds the definitions need
//	build.go, row.go           how events become rows
//	sorted.go, sortpolicy.go   building a large view in the order of its streams
//	cut.go, refold.go          folding rows again, with sources.go
//	switch.go                  how a new version replaces the old one
//	search.go, changes.go      the index of words, and the log for feeds
//	pause.go, reclaim.go       a full disk, and giving space back
//	purge.go                   removing erased content from the file
package writer
