package aggregate

import (
	"crypto/sha256"
	"encoding/json"

	"github.com/firndb/firn"
)

// Type defines a type of aggregate with the state S.
type Type[S any] struct {
	// Category is the first part of the streams' names: the aggregate 42 of the
	// category cart is in the stream cart-42. It has no '-'.
	Category string

	// Initial returns the state before the first event; nil: the zero S.
	Initial func() S

	// Apply returns the state after an event. It must depend only on its
	// arguments, and may change the state that it is given. It should ignore
	// events that it does not know; an error ends the loading.
	Apply func(S, firn.Event) (S, error)

	// Version identifies this version of Apply and S. "": do not use snapshots.
	Version string

	// Fold names a declared fold, and replaces Initial, Apply and Version. The node then computes the
	// state, from its snapshots. Without Decode, a field that S lacks is ignored, unless it seems to take
	// the place of one that S has.
	Fold string

	// Last says that the state depends only on the last event, so that no others are loaded. It
	// replaces Version. If that event is truncated or has expired, loading fails with ErrProgram.
	Last bool

	// Encode and Decode convert a state to the bytes of a snapshot and back; nil:
	// JSON.
	Encode func(S) ([]byte, error)
	Decode func([]byte) (S, error)
}

// check returns an error if the type is invalid.
func (t *Type[S]) check() error {
	if err := firn.CheckCategory(t.Category); err != nil {
		return err
	}
	if t.Fold != "" {
		if t.Initial != nil || t.Apply != nil || t.Version != "" || t.Last {
			return firn.Errorf(firn.ErrInvalid, "the aggregate %q has a Fold, which computes its state; leave out Initial, Apply, Version and Last", t.Category)
		}
		return firn.CheckFoldName(t.Fold)
	}
	if t.Apply == nil {
		return firn.Errorf(firn.ErrInvalid, "the aggregate %q has no Apply", t.Category)
	}
	if t.Last && t.Version != "" {
		return firn.Errorf(firn.ErrInvalid, "the aggregate %q loads only its last event, and needs no snapshots; leave out Version", t.Category)
	}
	if (t.Encode == nil) != (t.Decode == nil) {
		return firn.Errorf(firn.ErrInvalid, "the aggregate %q has only one of Encode and Decode; set both or neither", t.Category)
	}
	return nil
}

// Stream returns the name of an aggregate's stream.
func (t *Type[S]) Stream(id string) string { return t.Category + "-" + id }

// Start returns the state before the first event.
func (t *Type[S]) Start() S {
	if t.Initial != nil {
		return t.Initial()
	}
	var zero S
	return zero
}

// fold returns the name and the version of the aggregate's snapshots.
func (t *Type[S]) fold() (name string, version firn.FoldVersion) {
	sum := sha256.Sum256([]byte("go\x00" + t.Category + "\x00" + t.Version))
	copy(version[:], sum[:])
	return "go." + t.Category, version
}

func (t *Type[S]) encode(s S) ([]byte, error) {
	if t.Encode != nil {
		return t.Encode(s)
	}
	return json.Marshal(s)
}

func (t *Type[S]) decode(b []byte) (s S, err error) {
	if t.Decode != nil {
		return t.Decode(b)
	}
	if t.Fold != "" {
		return decodeFolded[S](b)
	}
	err = json.Unmarshal(b, &s)
	return s, err
}
