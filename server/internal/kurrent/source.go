package kurrent

import (
	"cmp"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/connect/kurrentdb"
)

const allName = "$all"

// source is what a client reads or follows under one name.
type source struct {
	name string
	kind sourceKind

	// The query may select more than the source has. The other fields narrow it.
	query       firn.Query
	filter      *filter // of $all; nil: none
	index       *index  // of $all; nil: none
	firstOnly   bool    // only the first event of each stream
	correlation string  // "": any
}

type sourceKind uint8

const (
	plainStream sourceKind = iota
	metadataStream
	allStream

	// Views stand for the streams that KurrentDB writes by itself. They are
	// computed when they are read, and their revisions are positions.
	linkView      // of links to events
	referenceView // of names of streams
	userView      // of names of users
	parkedView    // of links to what a persistent subscription has parked
)

func streamSource(name string) (source, error) {
	s := source{name: name, kind: linkView}
	described, isMetadata := describedBy(name)
	switch prefix, key, _ := strings.Cut(name, "-"); {
	case name == allName:
		return s, invalid("$all cannot be read as a named stream; use the client's call for all events")
	case name == "$streams":
		s.query.All, s.firstOnly = true, true
	case name == "$users":
		s.kind, s.query.Stream, s.query.Types = userView, firn.DefinitionsStream, []string{"$user-defined"}
	case prefix == "$ce" && isCategory(key):
		s.query.Category = key
	case prefix == "$category" && isCategory(key):
		s.kind, s.query.Category, s.firstOnly = referenceView, key, true
	case prefix == "$et" && key != "" && !isServerType(key):
		s.query.All, s.query.Types = true, []string{key}
	case prefix == "$bc" && kurrentdb.IsTraceID(key):
		s.query.Correlation, s.correlation = key, key
	case isParked(name):
		s.kind = parkedView
		return s, nil // the name may be longer than a stream's
	case isMetadata:
		s.kind, s.query.Stream = metadataStream, name
		if firn.IsSystem(described) && described != allName {
			if _, err := streamSource(described); err != nil {
				return s, err
			}
		}
	default:
		s.kind, s.query.Stream = plainStream, name
		return s, cmp.Or(firn.CheckStreamName(name), checkStored(name))
	}
	return s, firn.CheckStreamName(name)
}

// allSource returns $all. With changes, it has the events for metadata, deletes and
// tombstones, which only an admin may read there.
func allSource(o filterOptions, changes bool) (s source, err error) {
	s = source{name: allName, kind: allStream, query: firn.Query{All: true, System: changes}}
	if s.index, err = indexOf(o); err != nil {
		return s, err
	} else if s.index != nil {
		s.query = s.index.query()
		return s, nil
	}
	if s.filter, err = newFilter(o); s.filter != nil {
		s.filter.narrow(&s.query)
	}
	return s, err
}

// byPosition reports whether places in the source are positions, not revisions.
func (s *source) byPosition() bool { return s.kind == allStream || s.isView() }

func (s *source) isView() bool { return s.kind >= linkView }

// followQuery returns the query for a subscription or a group, neither of which can
// select by correlation id.
func (s *source) followQuery() firn.Query {
	if s.correlation != "" {
		return firn.Query{All: true}
	}
	return s.query
}
