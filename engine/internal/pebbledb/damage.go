package pebbledb

import (
	"fmt"

	"github.com/cockroachdb/pebble/v2"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/internal/diskfs"
)

// IsCorruption reports whether an error of Pebble is about a corrupt file.
func IsCorruption(err error) bool { return pebble.IsCorruptionError(err) }

// WrapDamage converts an error of Pebble about damaged files into ErrDamaged.
func WrapDamage(err error) error {
	if err == nil || !pebble.IsCorruptionError(err) {
		return err
	}
	return damagedFiles(DamageDetails(err))
}

// DamageDetails describes which file is damaged, which keys it contains, and
// what is wrong.
func DamageDetails(err error) string {
	info := pebble.ExtractDataCorruptionInfo(err)
	if info == nil {
		return err.Error()
	}
	return describeDamage(info)
}

func describeDamage(info *pebble.DataCorruptionInfo) string {
	text := fmt.Sprintf("%s: %v", info.Path, info.Details)
	if b := &info.Bounds; len(b.Start) > 0 && len(b.End.Key) > 0 {
		text += fmt.Sprintf(" (the file holds %s to %s)", keys.Describe(b.Start), keys.Describe(b.End.Key))
	}
	return text
}

// openDamage returns the error for a store that Pebble cannot open.
func openDamage(err error) error {
	if pebble.IsCorruptionError(err) || diskfs.Refused(err) {
		return WrapDamage(err)
	}
	return damagedFiles(err.Error())
}

// DamagedTable converts an error of [CheckTable] into ErrDamaged.
func DamagedTable(path string, err error) error {
	return damagedFiles(path + ": " + err.Error())
}

func damagedFiles(details string) error {
	return firn.Errorf(firn.ErrDamaged, "the store's files are corrupt: %s; restore this node from another replica or a backup", details)
}
