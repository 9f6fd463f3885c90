package firn

import (
	"context"
	"encoding/hex"
	"iter"
)

// Limits of snapshots.
const (
	SnapshotBytesMax = 4 << 20 // size of a state
	FoldNameBytesMax = 128
	StreamFoldsMax   = 16 // folds with snapshots, per stream
)

// FoldVersion identifies a version of a fold: a hash of all that its states
// depend on. A snapshot is only used by the version that made it.
type FoldVersion [16]byte

func (v FoldVersion) String() string { return hex.EncodeToString(v[:]) }

// Snapshot is a fold's state of one stream at one revision. It is not an event
// and shows in no read. Without it every answer stays the same, and only takes
// longer.
type Snapshot struct {
	Stream   string
	Fold     string
	Version  FoldVersion
	Revision Revision // of the last event that is in the state
	State    []byte   // the store does not interpret it
	Partial  bool     `wire:"4"` // the stream's first events were hidden when the state was made
	_        bool     `wire:"optional"`

	// LostDigits is for the node's own use: a lenient rule or upcaster has lost digits on the way to
	// State. It is stored only because the verify of release 0.6 reports a snapshot without it as corrupt.
	LostDigits bool `wire:"-"`

	// ReadAt is [Loaded.Position] of the load with which the state began. If events of the stream
	// were erased after it, the state may hold their values, and the snapshot is not kept. Only
	// SaveSnapshot uses it.
	ReadAt Position `wire:"6,optional"`
}

// Check returns an error if the snapshot itself is invalid.
func (s *Snapshot) Check() error {
	if err := CheckStreamName(s.Stream); err != nil {
		return err
	}
	if err := CheckFoldName(s.Fold); err != nil {
		return err
	}
	if len(s.State) > SnapshotBytesMax {
		return Errorf(ErrTooLarge, "the snapshot of stream %.64q is %d bytes; the limit is %d", s.Stream, len(s.State), SnapshotBytesMax)
	}
	return nil
}

// CheckFoldName returns an error if name is no valid name of a fold: 1 to 128
// letters, digits, '.', '_' and '-'.
func CheckFoldName(name string) error {
	if name == "" || len(name) > FoldNameBytesMax {
		return Errorf(ErrInvalid, "the fold name %.64q is %d bytes; it must be 1 to %d", name, len(name), FoldNameBytesMax)
	}
	for _, c := range name {
		switch {
		case 'a' <= c && c <= 'z', 'A' <= c && c <= 'Z', '0' <= c && c <= '9', c == '.', c == '_', c == '-':
		default:
			return Errorf(ErrInvalid, "the fold name %.64q contains %q; use only letters, digits, '.', '_' and '-'", name, c)
		}
	}
	return nil
}

// LoadQuery asks for what a fold needs to compute a stream's state.
type LoadQuery struct {
	Stream  string
	Fold    string
	Version FoldVersion
	Bound   Point // zero: now
	Raw     bool  // events as stored, not upcast

	Consistency Consistency
}

// Loaded is the newest snapshot that fits, and the events after it.
type Loaded struct {
	Snapshot *Snapshot               // nil: none fits, and Events begin with the first visible event
	Events   iter.Seq2[Event, error] // in order of revision; iterate over it once, before the context ends
	Revision Revision                // the stream's last revision as of Position, visible or not
	Version  FoldVersion             // the version to save a snapshot of this state with
	Position Position                // the state as of this position was loaded; no later event is included
	Open     bool                    // the query named a moment, and events with a time up to it may still be appended
	Partial  bool                    // the stream's first events are hidden, and the snapshot, if any, was made without them
}

// Snapshots is implemented by stores that keep snapshots.
type Snapshots interface {
	// SaveSnapshot stores a snapshot, as durably as an append. The store decides
	// which snapshots of a stream it keeps, and for how long. If the version is that
	// of [MergeFold] or of a declared fold, a node computes the state itself.
	//
	// Errors: ErrNotFound, ErrDeleted, ErrTombstoned; ErrConflict if the stream
	// has no such revision, or was deleted after it.
	SaveSnapshot(ctx context.Context, s Snapshot) error

	// Load returns, in one round trip, the newest snapshot that fits the fold's
	// version and the bound, and the events after it. It ignores damaged
	// snapshots, and prefers a whole one to any partial one. Errors
	// are those of [Store.Read] for the stream.
	Load(ctx context.Context, q LoadQuery) (Loaded, error)
}
