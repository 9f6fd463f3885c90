// Package planted enables bugs that are planted in the shipped code, each in a
// few lines. It is for tests only:
//
//	if planted.Is(planted.RaftLogUnsynced) { // acknowledged events are lost in a power failure
//
// A checker is only worth something if it finds bugs. With the build tag
// planted, the environment variable FIRN_PLANTED enables one bug. TestPlanted
// in internal/testing/check does so for each bug, and runs the tests that should find
// it until they do. Without the tag, [Is] is the constant false, and the
// compiler removes these lines. The same test checks that the shipped program
// has none of them.
package planted
