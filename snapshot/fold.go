package snapshot

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"

	"github.com/firndb/firn"
)

// Fold computes state from events. It is safe for concurrent use.
type Fold interface {
	Name() string

	// Version returns a hash of everything that states depend on: the fold's
	// program, what runs it, and the upcasters that may change the events. The
	// caller passes a hash of these upcasters; nil: there are none.
	Version(upcasters []byte) firn.FoldVersion

	// Start returns a State that continues from a state that [State.JSON] of this
	// fold returned, or for nil from the initial state.
	Start(state []byte) (State, error)
}

// State is a state that is being computed. Only one goroutine may use it.
type State interface {
	// Apply applies an event, and keeps no reference to it. After an error the
	// State must not be used.
	Apply(ctx context.Context, e *firn.Event) error

	// JSON returns the state as compact JSON. If it has more than
	// firn.SnapshotBytesMax bytes, the error is an ErrTooLarge. The caller may
	// keep and change the bytes.
	JSON() ([]byte, error)
}

// versionOf hashes parts with their lengths.
func versionOf(parts ...[]byte) (v firn.FoldVersion) {
	h := sha256.New()
	for _, part := range parts {
		fmt.Fprintf(h, "%d:", len(part))
		h.Write(part)
	}
	copy(v[:], h.Sum(nil))
	return v
}

// failed returns the error for an event at which a fold failed. If the context
// has ended, it returns the context's error, because the event is not at fault.
func failed(ctx context.Context, fold string, e *firn.Event, err error) error {
	if ctx.Err() != nil {
		return ctx.Err()
	}
	if errors.Is(err, firn.ErrUnavailable) { // the machine was too slow
		return err
	}
	return &firn.Error{
		Kind: firn.ErrProgram, Stream: e.Stream, Positions: []firn.Position{e.Position},
		Message: where(fold, e) + err.Error(),
	}
}

// where returns the beginning of the message for a failed fold.
func where(fold string, e *firn.Event) string {
	return fmt.Sprintf("the fold %s fails at revision %d of stream %q (position %d, type %.64q): ", fold, e.Revision, e.Stream, e.Position, e.Type)
}

func tooLarge(fold string, n int) error {
	return firn.Errorf(firn.ErrTooLarge, "the state of the fold %s is %d bytes; the limit is %d", fold, n, firn.SnapshotBytesMax)
}
