// Package erasure erases personal data: a whole stream, all streams of a tenant, or the fields of a subject.
//
// An erasure is a series of [command.Erase] steps, each of which appends an event to
// [firn.ErasuresStream]. That stream is all its state (ledger.go), so any leader can finish an
// erasure that another has begun:
//
//	requested  what to erase, and by which rules. A stream is tombstoned in this step
//	applied    some schedules or events are replaced, reasons removed, or streams tombstoned; any number of these
//	finished   no read shows the values; with the findings of the check (check.go)
//	repeated   a later request has changed nothing or accepted the findings, or the values are in the log again (resent.go)
//	purging    the nodes are to clean their files of all finished erasures
//	purged     some nodes have confirmed that
//	unpurged   a node gets a copy of files that are not clean, and must confirm again
//
// The leader computes the replacements (target.go), and the engine only stores them. A restore
// uses the same code on a store that has no log.
package erasure
