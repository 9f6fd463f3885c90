// Package groups stores what consumer groups have settled: the progress of each group, and
// the events that it has set aside. Package engine/group decides what is delivered.
//
// All of it is in Pebble, under one prefix (keys.go, values.go). [Applier] applies the
// commands, read.go answers questions, [Cut] serves a restore and [Eraser] a scavenge.
// [Verify] and [Dump] are for the commands of these names.
package groups
