// Package deploy makes a store equal to a set of files: its folds, views, upcasters, schemas, groups,
// roles and the limits of its categories.
//
//	set, err := deploy.Load(files, parsers)       // each file by itself
//	plan, err := deploy.NewPlan(ctx, db, set, o)  // the differences, and their effect on stored events
//	position, err := plan.Apply(ctx, db, accepted)
//
// Files and the store's contents are both read into an [Item]. Two items are equal if their texts are,
// so one comparison serves the plan, its diff and [Export].
//
// A [Previewer] makes the same findings for a single change, also for one that hides events.
//
// Like packages dryrun and dependents, which compute the effects, it works through the caller's own
// store, and so shows only what the caller may read.
package deploy
