//go:build integration

package dryrun

import (
	"testing"

	"github.com/firndb/firn"
)

func TestANewVersionKeepsItsOwnNumbers(t *testing.T) {
	inForce := []firn.Definition{
		{Class: firn.FoldDefinition, Name: "a", Source: []byte("old"), Numbers: firn.BinaryNumbers},
		{Class: firn.FoldDefinition, Name: "b", Source: []byte("old"), Numbers: firn.DecimalNumbers},
	}
	for _, old := range inForce {
		change := Change{InForce: inForce, Next: []firn.Definition{{Class: old.Class, Name: old.Name, Source: []byte("new")}}}
		if got := change.After()[1]; got.Name != old.Name || got.Numbers != old.Numbers {
			t.Errorf("the next version of %s is %s with the numbers %q, want %q", old.Name, got.Name, got.Numbers, old.Numbers)
		}
	}
}
