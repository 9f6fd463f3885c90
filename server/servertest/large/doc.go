// Package large fills a node with millions of events, and then deletes, scavenges, adds a
// node, backs up and verifies while more are appended. Its test has the build tag large;
// .ci/large runs it.
//
// This package may change in any release.
package large
