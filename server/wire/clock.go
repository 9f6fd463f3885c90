package wire

import "github.com/firndb/firn"

// AdvanceClock moves the test clock.
type AdvanceClock struct {
	Advance firn.Advance `wire:"inline"`
}

func (*AdvanceClock) Kind() Kind { return KindAdvanceClock }

// ClockIs answers Clock and AdvanceClock.
type ClockIs struct {
	Status firn.ClockStatus `wire:"inline"`
}

func (*ClockIs) Kind() Kind { return KindClockIs }
