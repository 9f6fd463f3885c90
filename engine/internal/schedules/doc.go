// Package schedules stores the events that are to be appended later, and appends them
// when the log says so.
//
// All of it is in Pebble, under one prefix (keys.go), so images and backups contain it,
// and a schedule that waits costs no work. [Applier] applies the commands.
// [Reader] answers questions, and [Queue] remembers where the next due schedule is.
// [Index] finds the schedules that an erasure concerns.
//
// verdict.go says when a schedule is skipped, recur.go how it fires again, and shared_key.go
// which one a key means.
//
// The events of a schedule and the reason of its failure have keys of their own, which
// each node removes by itself after a scavenge (erase.go). Applier reads the events only
// where no node can have done that, and never reads a reason.
package schedules
