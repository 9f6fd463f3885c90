package flags

import (
	"strings"

	"github.com/spf13/pflag"

	"github.com/firndb/firn"
)

// contradictions are pairs of which one would override the other, in every command that has both.
// NAME=VALUE means only that value; NAME means any but false.
var contradictions = [][2]string{
	{"confirm", "yes"},
	{"local=false", "wait-for"},
	{"export", "confirm"},
	{"export", "wait"},
	{"export", "examples"},
	{"events", "streams"},
}

// RefuseContradictions refuses flags that cannot both have their effect.
func RefuseContradictions(f *pflag.FlagSet) error {
	isGiven := func(text string) bool {
		name, want, hasValue := strings.Cut(text, "=")
		if !f.Changed(name) {
			return false
		}
		value := f.Lookup(name).Value.String()
		return hasValue && value == want || !hasValue && value != "false"
	}
	for _, pair := range contradictions {
		if isGiven(pair[0]) && isGiven(pair[1]) {
			return firn.Errorf(firn.ErrInvalid, "--%s cannot be combined with --%s; remove one of them", pair[0], pair[1])
		}
	}
	return nil
}
