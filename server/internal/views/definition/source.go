package definition

import (
	"context"

	"github.com/firndb/firn"
	"github.com/firndb/firn/snapshot"
)

// Source is the definition of a view as the cluster stores it.
type Source struct {
	Name    string
	Version uint64
	Text    []byte
	Rebuild string // identifies the last request to rebuild it

	Inherited, Lenient bool // see [Definition]
}

// Shapes has the folds and upcasters as of one position.
type Shapes interface {
	Fold(name string) (*snapshot.Declared, error)

	// Upcasters and Tags identify what Upcast does to the events of a category, and to tags.
	Upcasters(category string) (string, error)
	Tags() string

	// UpcastsExactly reports whether command.VersionExactRules may have changed the events of a category.
	UpcastsExactly(category string) bool

	// UpcastsInBinary reports whether an upcaster of a category computes with binary numbers.
	UpcastsInBinary(category string) bool

	// TagsPending reports whether rules for tags wait to come into force.
	TagsPending() bool

	// LeadsTo reports whether a step gives events the type and version that a stored one has.
	LeadsTo(e *firn.Event) bool

	// Upcast gives an event its shape, or sets its Fault. An error is not the event's fault.
	Upcast(ctx context.Context, e *firn.Event) error
}
