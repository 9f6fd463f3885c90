package firn

import (
	"context"
	"slices"
	"time"
)

// DefinitionClass is the kind of thing that a [Definition] defines.
type DefinitionClass uint8

// The classes that callers define with a source text. The numbers are stored
// on disk and sent over the wire.
const (
	// GroupDefinition is for listing the versions of a consumer group, and for deleting one in a
	// [Deployment]. Groups have calls of their own: see [Groups].
	GroupDefinition DefinitionClass = 1

	FoldDefinition     DefinitionClass = 2
	UpcasterDefinition DefinitionClass = 3
	SchemaDefinition   DefinitionClass = 4
	UserDefinition     DefinitionClass = 5 // for its source see [UserChange] and [ParseUser]
	RoleDefinition     DefinitionClass = 6 // for its source see [Rules]

	// TagsDefinition can only be listed. The cluster defines it, under the key of derived
	// tags, when the upcasters' rules for that key come into force.
	TagsDefinition DefinitionClass = 8

	ViewDefinition DefinitionClass = 9 // see [Views]
)

func (c DefinitionClass) String() string {
	switch c {
	case GroupDefinition:
		return "group"
	case FoldDefinition:
		return "fold"
	case UpcasterDefinition:
		return "upcaster"
	case SchemaDefinition:
		return "schema"
	case UserDefinition:
		return "user"
	case RoleDefinition:
		return "role"
	case TagsDefinition:
		return "tags"
	case ViewDefinition:
		return "view"
	}
	return "definition"
}

// Definition is one version of a definition.
type Definition struct {
	Class    DefinitionClass `json:"class,omitzero" openapi:"-" wire:"max=255"`
	Name     string          `json:"name"`
	Version  uint64          `json:"version"`  // From 1. Each change adds one
	Position Position        `json:"position"` // The position of the event in $definitions that records this version
	Time     time.Time       `json:"time"`
	Actor    string          `json:"actor,omitzero"`
	Source   []byte          `json:"source"` // The text as it was given. Empty if this version deleted the definition

	// The arithmetic that the rules of a fold, view or upcaster use. It is not set if the version deletes them
	Numbers Numbers `json:"numbers,omitzero" openapi:"type: string, enum: [decimal, binary]" wire:"optional"`

	Applied bool `json:"applied,omitzero" wire:"optional"` // A deployment, such as `firn apply`, created this version

	// The fold, view or upcaster was stored before cluster version 8. Its rules compute with missing values, until `firn apply` moves it
	Lenient bool `json:"lenient,omitzero" wire:"since=2"`

	// The source whose snapshots this version uses, if that is not its own
	SnapshotsOf string `json:"-" openapi:"-" wire:"since=2"`
}

// DefineOptions are for a change of a fold, an upcaster, a user or a role.
type DefineOptions struct {
	// The arithmetic for a fold or upcaster whose source does not specify it. By default, an existing definition keeps its
	// setting, and a new definition gets `decimal`
	Numbers Numbers `json:"numbers,omitzero" openapi:"type: string, enum: [decimal, binary]" wire:"optional"`

	// Change the arithmetic even if snapshots that cannot be recomputed depend on it
	//
	// For a user or a role, it accepts a prefix that looks like a slip.
	Force bool `json:"force,omitzero"`

	// Allow a category to lose `permanent` or a constraint, and allow a change of a constraint, or of a rule or an upcaster on
	// which one depends
	//
	// Otherwise that is ErrInvalid.
	Weaken bool `json:"weaken,omitzero" wire:"optional"`
}

// Definitions is implemented by stores that keep folds, views, upcasters, schemas, users
// and roles. When a call returns without an error, the change is synced at a
// majority.
type Definitions interface {
	// Define sets the definition of a name. An empty source ends it. The
	// expectation is compared with the version of the definition: [None] (there is
	// no such definition), [Exists], [At] an exact version, or [Any]. A source
	// that is faulty, or that does not fit the other definitions, is ErrInvalid.
	Define(ctx context.Context, class DefinitionClass, name string, source []byte, expect Expectation) (Definition, error)

	// Definitions returns the definitions of a class that are in force at a point
	// (zero: now), sorted by name.
	Definitions(ctx context.Context, class DefinitionClass, at Point) ([]Definition, error)

	// DefinitionVersions returns all versions of a definition, the oldest first.
	DefinitionVersions(ctx context.Context, class DefinitionClass, name string) ([]Definition, error)
}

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
	Definitions []Definition `wire:"max=DeploymentChangesMax,only=Class Name Source"`

	// Groups are created, or get these settings and this filter and keep their progress. From counts
	// only for a new one.
	Groups []Group `wire:"max=DeploymentChangesMax"`

	DryRun bool // only check the changes
	Weaken bool `wire:"optional"` // as in [DefineOptions]; a dry run does not need it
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

// Numbers says how the jq rules of a fold, a view or an upcaster compute with fractions.
// A definition may state it, as in "numbers: decimal".
type Numbers string

// The ways to compute.
const (
	DecimalNumbers Numbers = "decimal" // exact within 100 digits: 0.1 + 0.2 is 0.3
	BinaryNumbers  Numbers = "binary"  // float64: 0.1 + 0.2 is 0.30000000000000004
)

// Check returns an ErrInvalid unless n is one of the constants.
func (n Numbers) Check() error {
	if n != DecimalNumbers && n != BinaryNumbers {
		return Errorf(ErrInvalid, "%.40q is not a valid value for numbers; use decimal or binary", string(n))
	}
	return nil
}
