package firn

import "slices"

// DeploymentChangesMax is the most definitions and groups that one [Deployment] changes.
const DeploymentChangesMax = 4096

// Deployment is a set of changes that come into force together or not at all, as firn apply makes
// them. They are checked as a set, so a view may name a fold that the same deployment defines.
type Deployment struct {
	// Planned is the position at which the caller has read the definitions. The deployment fails with
	// ErrConflict if any fold, view, upcaster or schema, or one of its groups, has changed since.
	Planned Position

	// Definitions has the Class, Name and Source of folds, views, upcasters and schemas. An empty
	// source deletes the definition, which may also be a group's.
	Definitions []Definition

	// Groups are created, or get these settings and this filter and keep their progress. From counts
	// only for a new one.
	Groups []Group

	DryRun bool // only check the changes
	Weaken bool // as in [DefineOptions]; a dry run does not need it
}

// LastApplied returns the newest of a name's versions that a [Deployment] has made. There is none if
// the name was deleted by another call afterwards, which releases it.
func LastApplied(versions []Definition) (_ Definition, found bool) {
	for _, d := range slices.Backward(versions) {
		if d.Applied || len(d.Source) == 0 {
			return d, d.Applied
		}
	}
	return Definition{}, false
}
