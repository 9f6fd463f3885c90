// Package aged is `firn bench aged`. It runs the same workloads on a young and a worn store of two
// sizes, and reports what each unit of work costs the node.
//
// Each store is prepared once, and each part of the benchmark runs on its own copies. So no part
// sees what another has changed, and one model can check every answer.
//
//	events.go, model.go    the generated events, and which of them a store must show
//	prepare.go, wear.go    filling and wearing the stores
//	run.go, measure.go     the parts, and how a workload is measured
//	reads.go, writes.go, views.go    the workloads
//
// This package may change in any release.
package aged
