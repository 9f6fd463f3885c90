// Package count counts visible events by category and type, mostly without reading them.
//
// It stores nothing. A layer's o keys, or the outline of an archived one, have the stream and the
// revision at each position, from which category and visibility follow. The index of types has the
// type. An event is read only if the index lacks it, or if an upcaster may rename it or fail on it.
// Where nearly all streams of a layer count alike, only the others are looked at: see majority.go.
//
// Positions are counted in parts: a whole sealed layer, or else a fixed block of a layer. The tally of
// a part stays in a [Cache] until one of its events is hidden, revealed or erased. So a repeated count
// pays for what has changed, and one that was interrupted continues where it stopped.
package count
