// Package archtest compares the sources with rules and pages: the list of
// imports in docs/internals/architecture.md, packages that must not import each other,
// code that must not use clocks or random numbers, the tests that pages
// name, the links to pages and their headings, and the terms that the manual uses.
//
// It reads the sources itself, even where it also asks `go list`, because the test
// cache would otherwise keep an old answer when they change. After an intended
// change of imports, this command updates the list, for the reviewer to judge:
//
//	go test ./internal/testing/archtest -update
package archtest
