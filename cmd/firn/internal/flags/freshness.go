package flags

import (
	"github.com/spf13/pflag"

	"github.com/firndb/firn"
)

// Freshness says which node may answer, and how much it must have seen.
type Freshness struct {
	local   bool
	waitFor uint64
}

// Add adds the flags to a command.
func (o *Freshness) Add(f *pflag.FlagSet) {
	f.BoolVar(&o.local, "local", false, "read from the addressed node without contacting the leader; the result may be stale")
	f.Uint64Var(&o.waitFor, "wait-for", 0, "read from the addressed node once it has applied this position")
}

// Consistency is what they ask of a read.
func (o *Freshness) Consistency() firn.Consistency {
	return firn.Consistency{Local: o.local || o.waitFor > 0, AtLeast: firn.Position(o.waitFor)}
}
