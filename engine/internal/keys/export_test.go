//go:build integration

package keys

// RawIDEntry returns an entry with its place and kind as they are stored.
func RawIDEntry(hash uint64, at uint32) IDEntry { return IDEntry{hash, at} }

// Raw returns the entry's place and kind as they are stored.
func (e IDEntry) Raw() uint32 { return e.at }
