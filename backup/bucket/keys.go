package bucket

import (
	"errors"

	"golang.org/x/crypto/chacha20poly1305"

	"github.com/firndb/firn"
)

// The reasons why the given keys do not open an object. An error with one of them is an ErrInvalid.
var (
	ErrNoKey    = errors.New("the object is encrypted, and no key was given")
	ErrPlain    = errors.New("the object is not encrypted, but a key was given")
	ErrOtherKey = errors.New("the object is encrypted for another key")
)

type keyError struct {
	reason error
	err    *firn.Error
}

func keyErrorf(reason error, format string, args ...any) error {
	return &keyError{reason, firn.Errorf(firn.ErrInvalid, format, args...)}
}

func (e *keyError) Error() string   { return e.err.Error() }
func (e *keyError) Unwrap() []error { return []error{e.err, e.reason} }

// IsKeyError reports whether an object could not be read because of the keys that were given.
func IsKeyError(err error) bool {
	_, is := errors.AsType[*keyError](err)
	return is
}

// These three take a result of [Open] or [WithKey], and return any other bucket as it is.

// WithFirstKey returns b with only the key for which it encrypts.
func WithFirstKey(b Bucket) Bucket {
	return changeKeys(b, func(k *keyed) { k.identities = k.identities[:min(1, len(k.identities))] })
}

// WithoutKey returns b without encryption.
func WithoutKey(b Bucket) Bucket {
	return changeKeys(b, func(k *keyed) { k.identities, k.recipient = nil, nil })
}

// AcceptingPlain returns b with a Get that also reads plain objects. Whoever can write to the bucket
// can have made those.
func AcceptingPlain(b Bucket) Bucket {
	return changeKeys(b, func(k *keyed) { k.acceptsPlain = true })
}

func changeKeys(b Bucket, change func(*keyed)) Bucket {
	k, ok := b.(*keyed)
	if !ok {
		return b
	}
	changed := &keyed{Bucket: k.Bucket, keyFile: k.keyFile, identities: k.identities, recipient: k.recipient}
	change(changed)
	return changed
}

// The sizes of header and nonce, for one key of each kind.
const (
	x25519HeadBytes = 184
	hybridHeadBytes = 1643
)

// SizeFits reports whether Put can turn so many bytes into an object of a listed size, with or without
// a key. Only reading the object proves that it is intact, or that it is not.
func SizeFits(content, listed int64) bool {
	chunks := max(1, (content+chunkBytes-1)/chunkBytes)
	head := listed - content - chunks*chacha20poly1305.Overhead
	return listed == content || head == x25519HeadBytes || head == hybridHeadBytes
}
