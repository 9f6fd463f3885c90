// Package erased stores the records that replace erased events, until a node has moved them
// into their layers.
//
// Apply writes a replacement under an x key, because it cannot wait for a layer to be
// rewritten. Layers in memory and in files keep the old record. So everything that hands a
// record out, or judges by it, asks [lookup.State.Erased] whether it may be outdated, and then takes
// [Current] instead.
//
// Later each node rewrites the layers by itself (package rewrite), compacts them, and removes the x
// keys. Current gives the same answer before, during and after that.
package erased
