package wire

import "github.com/firndb/firn"

// Redeliver makes a group deliver the selected events again.
type Redeliver struct {
	Group string
	Which firn.Redelivery `wire:"inline"`
}

func (*Redeliver) Kind() Kind { return KindRedeliver }

// Redelivered answers Redeliver.
type Redelivered struct {
	Redelivered firn.Redelivered `wire:"inline"`
}

func (*Redelivered) Kind() Kind { return KindRedelivered }
