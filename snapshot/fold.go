package snapshot

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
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

// New returns a fold written in Go. Snapshots of the same version are used
// without a check. So change version whenever the result of apply, or the JSON
// form of S, changes. States are saved and loaded with encoding/json, which
// must preserve them. If apply panics, that is an error at this event.
func New[S any](name, version string, initial func() S, apply func(*S, *firn.Event) error) (Fold, error) {
	if err := firn.CheckFoldName(name); err != nil {
		return nil, err
	}
	if version == "" {
		return nil, firn.Errorf(firn.ErrInvalid, "the fold %s has no version; set one, and change it whenever the fold changes", name)
	}
	return &goFold[S]{name, version, initial, apply}, nil
}

type goFold[S any] struct {
	name, version string
	initial       func() S
	apply         func(*S, *firn.Event) error
}

func (f *goFold[S]) Name() string { return f.name }

func (f *goFold[S]) Version(upcasters []byte) firn.FoldVersion {
	return versionOf([]byte("go"), []byte(f.name), []byte(f.version), upcasters)
}

func (f *goFold[S]) Start(state []byte) (State, error) {
	s := &goState[S]{fold: f, value: f.initial()}
	if state != nil {
		if err := json.Unmarshal(state, &s.value); err != nil {
			return nil, firn.Errorf(firn.ErrDamaged, "a state of the fold %s cannot be read: %v", f.name, err)
		}
	}
	return s, nil
}

type goState[S any] struct {
	roundingMark
	fold  *goFold[S]
	value S
}

func (s *goState[S]) Apply(ctx context.Context, e *firn.Event) (err error) {
	defer func() {
		if r := recover(); r != nil {
			err = failed(ctx, s.fold.name, e, fmt.Errorf("panic: %v", r))
		}
	}()
	if err := s.fold.apply(&s.value, e); err != nil {
		return failed(ctx, s.fold.name, e, err)
	}
	s.rounded = s.rounded || e.Rounded
	return nil
}

func (s *goState[S]) JSON() ([]byte, error) {
	var b bytes.Buffer
	enc := json.NewEncoder(&b)
	enc.SetEscapeHTML(false)
	if err := enc.Encode(s.value); err != nil {
		return nil, firn.Errorf(firn.ErrProgram, "a state of the fold %s cannot be written: %v", s.fold.name, err)
	}
	text := bytes.TrimSuffix(b.Bytes(), []byte("\n"))
	if len(text) > firn.SnapshotBytesMax {
		return nil, tooLarge(s.fold.name, len(text))
	}
	return text, nil
}
