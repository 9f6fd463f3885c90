package wire

import (
	"errors"
	"fmt"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
)

// Version is a version of the protocol. Each adds kinds, and fields at the end of arrays. Both sides
// of a connection use the highest version that they have in common.
type Version uint64

// The versions that this release supports.
const (
	ProtocolVersionMin = 1 // that of Firn 0.6
	ProtocolVersion    = 2
)

// FeatureVersionMin, followed by a number, says that a node serves no data while the cluster version
// is below that number.
const FeatureVersionMin = "version-min-"

// Features returns the features for Welcome.
func (v Version) Features() []string {
	var all []string
	// For Firn 0.6: its clients look for these names. A later node refuses what it does not know.
	if v == 1 {
		all = strings.Fields(`tags schedules narrowed-conditions views drop-backups erasure group-erasures view-feed
			archive bucket-decisions erasure-prefix pause-group numbers sql-warnings deploy slow-queries unsettled
			dismiss quorum-check commands extend occurred erase-streams outstanding redelivery test-clock idle
			recurrence prefetch not-now check-types`)
	}
	return append(all, fmt.Sprint(FeatureVersionMin, command.VersionMin))
}

// CheckRequest returns an error if a node of this version would ignore a field of a request.
func (v Version) CheckRequest(k Kind, body []byte) error {
	// For Firn 0.6: its nodes skip the fields that they do not know, so the client refuses in their place.
	if v == 1 {
		if err := v.parseInto(New(k), body); errors.Is(err, firn.ErrUnsupported) {
			return err
		}
	}
	return nil
}
