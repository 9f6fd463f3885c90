// Package archive reads layers that a node has left to their objects in a bucket, and writes
// such objects.
//
// An object is one Pebble table with a layer's e, o and r keys, cut into pages with checksums
// (pages.go). [Store] is a pebbledb.Reader that reads these keys from the object where the node
// lacks them. So the code that reads a layer need not know where the layer is. Pages come from a
// cache on disk (cache.go), or else from the bucket (remote.go), for as long as the caller
// waits (wait.go).
//
// The node keeps an outline of each such layer (outline.go), its ids, its postings, and the
// events of most system streams. That is all that Apply needs.
package archive
