package wire

import "github.com/firndb/firn"

// Load asks for the newest snapshot that fits a fold's version, and the events
// after it. The node answers with Loaded, then Events frames as far as the
// credit allows, then End.
type Load struct {
	Query  firn.LoadQuery `wire:"inline"`
	Credit uint64         // bytes; see Credit
}

func (*Load) Kind() Kind { return KindLoad }

// Loaded is the first frame of the answer to Load. It uses credit, as Events
// do.
type Loaded struct {
	Version  firn.FoldVersion // the version to save a snapshot of this state with
	Revision firn.Revision    // the stream's last one, whether visible or not
	Position firn.Position
	Open     bool
	Partial  bool
	Snapshot *firn.Snapshot `wire:"only=Fold Revision Partial State _"` // without stream and version, which are those of the request
}

func (*Loaded) Kind() Kind { return KindLoaded }
