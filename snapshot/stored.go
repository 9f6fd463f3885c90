package snapshot

import (
	"bytes"
	"maps"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonline"
	"github.com/firndb/firn/internal/jq"
)

// ParseStored is [Parse] for a fold that a store has. It computes as it does there.
func ParseStored(stored *firn.Definition) (*Declared, error) {
	d, err := parse(stored.Source, stored.Numbers, stored.Lenient)
	if err != nil || stored.SnapshotsOf == "" {
		return d, err
	}
	earlier, err := parse([]byte(stored.SnapshotsOf), d.numbers, true)
	if err != nil {
		return nil, err
	}
	d.snapshotProgram = earlier.programJSON()
	return d, nil
}

// Lenient is [firn.Definition].Lenient.
func (d *Declared) Lenient() bool { return d.lenient }

// MayRefuse reports whether a rule may fail where it would not if the fold were lenient. Where
// none fails, the states are the same.
func (d *Declared) MayRefuse() bool {
	return slices.ContainsFunc(d.Programs(), (*jq.Program).MayRefuse)
}

// AddsDefaults reports whether the fold gives the states of an earlier one, wherever that has succeeded.
// See [jq.AddsDefaults].
func (d *Declared) AddsDefaults(earlier *Declared) bool {
	keepsResults := func(was, is string) bool { return was == is || jq.AddsDefaults(was, is) }
	return d.numbers == earlier.numbers && d.jq == earlier.jq && bytes.Equal(d.initial, earlier.initial) &&
		maps.EqualFunc(earlier.RuleTexts(), d.RuleTexts(), keepsResults)
}

func (d *Declared) programJSON() []byte {
	var o jsonline.Object
	d.program(&o)
	return o.Bytes()
}
