package main

import (
	"fmt"
	"time"

	"github.com/firndb/firn/backup/bucket"
)

// bucketPatience is how long a command repeats a request to a bucket, unless --timeout is given.
const bucketPatience = 5 * time.Minute

// openBucket opens a bucket for a command, which would lose its work if it gave up on one request.
func (c *console) openBucket(o bucket.Options) (bucket.Bucket, error) {
	o.Retry = bucket.Retry{For: bucketPatience, Waiting: func(failure error, left time.Duration) {
		fmt.Fprintf(c.err, "waiting for the bucket, and retrying for up to %v: %v\n", left.Round(time.Second), failure)
	}}
	if c.timeoutFlag.Changed && c.timeout > 0 {
		o.Retry.For = c.timeout
	}
	return bucket.Open(o)
}
