package main

import (
	"time"

	"github.com/firndb/firn/backup/bucket"
	"github.com/firndb/firn/cmd/firn/internal/output"
)

// heldUntil says for how long a bucket holds purged data.
func heldUntil(t time.Time) string {
	if t.Equal(bucket.NoKnownEnd()) {
		return "with no known end (firn bucket status says why; once that is repaired, purge again for a date)"
	}
	return "until about " + t.UTC().Format(time.RFC3339)
}

func heldUntilField(name string, t time.Time) output.Field {
	field := output.Time(name, t)
	if t.Equal(bucket.NoKnownEnd()) {
		field.Text = "no known end"
	}
	return field
}
