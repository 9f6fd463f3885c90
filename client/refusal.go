package client

import (
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/wire"
)

// coversEarlierAttempts reports whether a refusal of a retry is the outcome of the whole call. It is
// only if the node has looked for the call's ids first. Permissions, schemas and limits are checked
// before that, and may have changed since an attempt that was stored. A call without ids may be
// refused just because its first attempt succeeded.
func coversEarlierAttempts(call wire.Kind, refusal firn.Kind) bool {
	var conclusive []firn.Kind
	switch call {
	case wire.KindAppend, wire.KindAppendAt, wire.KindAppendHistory, wire.KindCopy, wire.KindChange:
		conclusive = []firn.Kind{
			firn.ErrConflict, firn.ErrIDReused, firn.ErrPartialRepeat, firn.ErrDeletedSince,
			firn.ErrAlreadyExists, firn.ErrNotFound, firn.ErrDeleted, firn.ErrTombstoned,
		}
	case wire.KindDefine, wire.KindDeploy, wire.KindCreateGroup:
		conclusive = []firn.Kind{firn.ErrConflict, firn.ErrIDReused, firn.ErrAlreadyExists}
	case wire.KindErase:
		conclusive = []firn.Kind{firn.ErrConflict, firn.ErrIDReused, firn.ErrNotFound}
	}
	return slices.Contains(conclusive, refusal)
}
