package backup

import "github.com/firndb/firn"

// KeptErasure is an erasure beside the backups, as the restore of one history sees it.
type KeptErasure struct {
	Erasure firn.Erasure
	Origin  firn.ID // the restored history if that has made it, or else the first that has; zero: not recorded

	Unencrypted bool  // its object is plain text, though the bucket was opened with a key
	Lost        bool  // its object is missing, as Err says
	Err         error // why its object cannot be read; Erasure then has only an ID
}

// ErasureKey identifies an erasure. The id alone does not: callers choose it, so two histories may
// have used one id for different people.
type ErasureKey struct {
	id     firn.ID
	target string
}

// KeyOf returns an erasure's key.
func KeyOf(e *firn.Erasure) ErasureKey { return ErasureKey{e.ID, e.Target()} }
