package group

import (
	"fmt"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/times"
)

// IsPaced reports whether a group has a rate or a concurrency.
func IsPaced(g *firn.Group) bool { return g.Rate.Events > 0 || g.Concurrency > 0 }

// DescribePace returns the limits of a paced group in words.
func DescribePace(g *firn.Group) string {
	switch {
	case g.Concurrency == 0:
		return "at most " + times.FormatRate(g.Rate)
	case g.Rate.Events == 0:
		return fmt.Sprintf("at most %d at once", g.Concurrency)
	}
	return fmt.Sprintf("at most %s, and %d at once", times.FormatRate(g.Rate), g.Concurrency)
}
