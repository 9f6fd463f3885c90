// Package bucket is object storage: S3 and its relatives, or a directory, with or without
// encryption. No call needs a lock or a conditional write, which not every provider has.
//
// This package may change in any release.
//
// The package serves Firn's own commands and nodes. Its API is not promised, and may change in any release.
package bucket

import (
	"context"
	"io"
	"iter"
	"time"
)

// Bucket is the objects under one prefix. Names are relative to it, and have parts that are
// separated by '/'. All methods are safe for concurrent use, end soon after their context, and
// give up on a server that makes no progress.
//
// Errors are *firn.Error, say what to do, and hold no secret: ErrNotFound for a missing object,
// ErrDamaged for one that cannot be decrypted to its end, ErrUnauthenticated and ErrForbidden
// for credentials, ErrInvalid for a missing bucket or a wrong key, and ErrUnavailable for the rest.
type Bucket interface {
	// Put stores an object, whole or not at all. After an error it may still appear.
	Put(ctx context.Context, name string, body io.ReaderAt, size int64) error

	// Get reads an object. The reader returns io.EOF only after all of it.
	Get(ctx context.Context, name string) (io.ReadCloser, error)

	// GetRange reads length bytes from an offset, or as many as the object has there, in one round
	// trip. Without a key it does not notice that an object is encrypted. With one, a range that
	// starts after the end takes more trips, which prove that the object is not truncated.
	GetRange(ctx context.Context, name string, offset, length int64) (io.ReadCloser, error)

	// List yields the objects whose names begin with prefix and sort after a name, in byte order.
	// The prefix is empty or ends with '/'. Unless the server is known to sort, all of its listing
	// is read before the first object is yielded.
	List(ctx context.Context, prefix, after string) iter.Seq2[Object, error]

	// Delete removes objects. One that is missing is no error.
	Delete(ctx context.Context, names ...string) error

	// Rules returns what the provider does to the objects by itself.
	Rules(ctx context.Context) (Rules, error)

	// String returns the URL.
	String() string
}

// Object describes a stored object.
type Object struct {
	Name     string
	Bytes    int64 // as stored, so with encryption more than was put
	Modified time.Time
	Frozen   bool // it is in cold storage, and cannot be read until the provider has restored it
}

// Rules are the settings of a bucket that matter to backups.
type Rules struct {
	Expiry  string // describes a lifecycle rule that deletes or freezes objects under the prefix; "": none
	Unclear string // describes a rule that may apply to the prefix and is not understood; "": none

	Unknown bool   // the provider does not tell all settings
	Refused string // describes the settings that it has refused to show; "": it only lacks the calls

	// How long the provider keeps the data of a deleted object.
	Versioned    bool // for ever: it stays as an old version, and no rule removes those
	VersionDays  int  // a rule removes an old version so many days after the deletion
	LockDays     int  // Object Lock keeps a version for so many days after it was written
	KeepsUnknown bool // a setting that decides this is refused or not understood

	SoftDeleteDays int // the provider's default, after all of the above; its API does not show the setting
}

// NoKnownEnd is the time until which a bucket holds data that it keeps for ever, or for an unknown
// time. Clients take a missing time to mean that the data is gone.
func NoKnownEnd() time.Time { return time.Date(9999, time.December, 31, 0, 0, 0, 0, time.UTC) }

// Options say how to reach a bucket. Credentials come from the usual variables, files and roles of AWS.
type Options struct {
	URL      string // s3://BUCKET/PREFIX or file:///DIRECTORY
	Endpoint string // the URL of a provider other than AWS
	KeyFile  string // of age identities; the first encrypts, and all decrypt. "": no encryption
	Retry    Retry  // of requests to a server
}
