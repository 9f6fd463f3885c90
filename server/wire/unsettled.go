package wire

import "github.com/firndb/firn"

// Unsettled asks for the events that a group has in flight or will retry.
type Unsettled struct{ Group string }

func (*Unsettled) Kind() Kind { return KindUnsettled }

// UnsettledAre answers Unsettled.
type UnsettledAre struct {
	Unsettled firn.Unsettled `wire:"inline"`
}

func (*UnsettledAre) Kind() Kind { return KindUnsettledAre }
