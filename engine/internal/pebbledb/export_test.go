//go:build integration

package pebbledb

import "github.com/cockroachdb/pebble/v2"

// Wrap is for a store that a test has opened with options of its own.
func Wrap(db *pebble.DB) DB { return &database{DB: db} }
