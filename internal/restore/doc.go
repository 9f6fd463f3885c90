// Package restore plans a restore, and runs it. firn restore, firn up --from, firn bucket verify and
// the tests all use it, so they agree on the backup, the point and the erasures.
//
//	plan, err := restore.NewPlan(ctx, source, options)   // changes nothing
//	result, err := plan.Run(ctx)
//
// The package decides, and prints nothing. [server.Restore] does the work on the store's files, in a
// directory that package target provides.
//
//	plan.go, run.go           the options, the plan and the result
//	directory.go, bucket.go   which backup and which log
//	preview.go                which position is reached, and what would be refused
//	erasures.go, skip.go      which erasures are repeated
//	revocations.go            which later users and roles count
package restore
