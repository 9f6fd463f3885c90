package pebbledb

import (
	"errors"
	"io"
	"os"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/record"
)

// Pebble's manifest begins with a record that lists the existing tables. Only
// the second record says how many writes they contain. Pebble treats a damaged
// record as the end of the manifest. Without the second record it would open
// the store, but hide its newest writes. Later they would appear again, one by
// one, among new ones.

// checkManifest refuses such a store before anything is written to it. It
// changes nothing. A manifest with one record is correct if there are no tables
// yet.
func checkManifest(dir string, o *pebble.Options) error {
	found, err := pebble.Peek(dir, o.FS)
	if errors.Is(err, os.ErrNotExist) || err == nil && !found.Exists {
		return nil
	}
	if err != nil {
		return err
	}
	if whole, err := hasTwoRecords(o, found.ManifestFilename); err != nil || whole {
		return err
	}
	look := o.Clone()
	look.ReadOnly = true
	db, err := pebble.Open(dir, look)
	if err != nil {
		return err
	}
	tables, err := (&database{DB: db}).Tables(TableQuery{})
	if len(tables) > 0 {
		err = errors.New("its manifest does not say how much was written to the tables that it names")
	}
	return errors.Join(err, db.Close())
}

func hasTwoRecords(o *pebble.Options, manifest string) (bool, error) {
	f, err := o.FS.Open(manifest)
	if err != nil {
		return false, err
	}
	defer f.Close()
	records := record.NewReader(f, 0)
	for range 2 {
		r, err := records.Next()
		if err == nil {
			_, err = io.Copy(io.Discard, r)
		}
		if err == io.EOF || record.IsInvalidRecord(err) {
			return false, nil
		}
		if err != nil {
			return false, err
		}
	}
	return true, nil
}
