// Package promises opens what releases have stored.
//
// testdata/released has a directory for each release, named after its tag or
// commit, with what that release's own binary has stored:
//
//	stopped.tar.gz   a node's data directory after a clean stop
//	killed.tar.gz    the same node's after kill -9, with entries that only its Raft log has
//	backup.tar.gz    a backup, taken just before the clean stop
//	*-bucket.tar.gz  its bucket at those two moments, with an archived layer; since cluster version 4
//	stopped.txt      what the node said that it held at the clean stop
//	killed.txt       what it said before it was killed
//
// TestReleased opens them all in the integration tier. These files never change. A
// release adds its own, by
//
//	.ci/promises keep v1.2.0
//
// and is from then on the one that .ci/promises holds the sources against. What that
// runs are the tests TestRelease… with the build tag "released", which stand beside
// what they compare: commands, messages, and a cluster that is upgraded and rolled back.
package promises
