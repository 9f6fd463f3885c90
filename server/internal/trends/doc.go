// Package trends keeps the last hour of a node's rates, latency and lag in memory, so that the
// console can show what happened before somebody opened it.
//
// Every five seconds a task takes a [Reading] of counters and gauges. The [Recorder] turns each two
// into a [Sample]. What the node did not know is absent from a sample, and never zero.
//
// Samples are taken at the same times of the clock on every node, so those of a cluster can be laid
// over each other. Nothing is written to disk: a restart begins a new hour.
package trends
