// Package verify checks the invariants that the documentation of package engine lists. It
// reads only a snapshot of Pebble and its files, and trusts nothing that an engine has in memory.
package verify
