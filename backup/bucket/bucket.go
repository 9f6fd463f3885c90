// Package bucket is object storage: S3 and its relatives, or a directory, with or without
// encryption. No call needs a lock or a conditional write, which not every provider has.
//
// This package may change in any release.
//
// The package serves Firn's own commands and nodes. Its API is not promised, and may change in any release.
package bucket

import "github.com/firndb/firn/internal/bucket"

// The interface, and the types of its methods.
type (
	Bucket = bucket.Bucket
	Object = bucket.Object
	Rules  = bucket.Rules
)

// Options say how to reach a bucket. Credentials come from the usual variables, files and roles of AWS.
type Options struct {
	URL      string // s3://BUCKET/PREFIX or file:///DIRECTORY
	Endpoint string // the URL of a provider other than AWS
	KeyFile  string // of age identities; the first encrypts, and all decrypt. "": no encryption
	Retry    Retry  // of requests to a server
}
