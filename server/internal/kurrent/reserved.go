package kurrent

import (
	"fmt"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/connect/kurrentdb"
	"github.com/firndb/firn/internal/fixedtext"
)

// KurrentDB offers many features under names that begin with '$'. Those that Firn lacks
// are refused, because a client would take an empty answer for "no events".

// ownStreams are Firn's system streams, which are read like any other.
var ownStreams = []string{
	firn.AuditStream, firn.CategoriesStream, firn.DefinitionsStream, firn.ScavengesStream, firn.SchedulesStream, command.OriginStream,
}

// changeTypes are the types under which $all shows changes of streams.
var changeTypes = []string{firn.TypeMetadata, kurrentdb.TypeTombstone}

// isServerType reports whether only a server writes events of this type. No view has them.
func isServerType(typ string) bool {
	return slices.Contains(changeTypes, typ) || isMissingType(typ)
}

// isMissingType reports whether a name begins like the types of KurrentDB's own
// bookkeeping, which Firn's $all never has. Clients may write other types named $….
func isMissingType(name string) bool {
	missing := []string{"$deleted", "$stats", "$settings", "$scavenge", "$Projection", "$UserCreated", "$UserUpdated", "$SubscriptionCheckpoint", "$PersistentConfig"}
	return slices.ContainsFunc(missing, func(prefix string) bool { return strings.HasPrefix(name, prefix) })
}

func isCategory(name string) bool { return firn.CheckCategory(name) == nil && !firn.IsSystem(name) }

// checkStored refuses a reserved name under which Firn stores no stream.
func checkStored(name string) error {
	if !firn.IsSystem(name) || slices.Contains(ownStreams, name) || strings.HasPrefix(name, firn.ImportStreamPrefix) {
		return nil
	}
	var instead string
	switch kind, _, _ := strings.Cut(name, "-"); kind {
	case "$idx":
		instead = "an index is read as a filter of $all, with its name as the only stream prefix"
	case "$ce", "$category":
		instead = "a category is what comes before a stream's first '-', and does not begin with '$'"
	case "$et":
		instead = "views have only events that clients wrote; an admin finds deletes and metadata in $all"
	case "$bc":
		instead = fmt.Sprintf("a correlation id must be 1 to %d bytes, without control characters or leading or trailing whitespace", firn.TraceBytesMax)
	case "$persistentsubscription":
		instead = "only the …-parked stream of a persistent subscription can be read; the checkpoint is in the subscription's info"
	default:
		instead = "see the supported $… streams: firn docs reference/kurrentdb#reserved-names"
	}
	return unsupported(fixedtext.ServerIsFirn+", which has no stream %.80q; %s", name, instead)
}

// checkReserved refuses a filter that lists a name which $all cannot have.
func (s *source) checkReserved() error {
	f := s.filter
	if f == nil {
		return nil
	}
	for _, name := range f.listed.all() {
		isChange, isMissing := slices.Contains(changeTypes, name), isMissingType(name)
		if f.byStream {
			described, isMetadata := describedBy(name)
			isChange = name == "$" || isMetadata && !firn.IsSystem(described)
			isMissing = firn.IsSystem(name) && !isChange
		}
		switch {
		case isMissing:
			return unsupported("the filter names %.80q, but Firn's $all has no system events or links of views; read a view by its name, or an index as the only stream prefix", name)
		case isChange && !s.query.System:
			return unsupported("the filter names %.80q, but $all has metadata and tombstones only for an admin, and not in a persistent subscription", name)
		}
	}
	return nil
}
