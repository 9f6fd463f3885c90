package trends

import (
	"cmp"
	"slices"
	"strings"
)

// LagsMax bounds a sample, however many groups or views there are.
const LagsMax = 8

// Lag says how far a group, a view or a node is behind.
type Lag struct {
	Name   string
	Behind uint64
}

// Lags are those that are furthest behind, the furthest first. Nothing is known about the others.
type Lags []Lag

// Add keeps a lag if it is among the LagsMax largest. Among equals the first names stay, so that
// idle groups do not take turns.
func (l *Lags) Add(name string, behind uint64) {
	lag := Lag{name, behind}
	i, _ := slices.BinarySearchFunc(*l, lag, func(a, b Lag) int {
		return cmp.Or(cmp.Compare(b.Behind, a.Behind), strings.Compare(a.Name, b.Name))
	})
	if i < LagsMax {
		*l = slices.Insert((*l)[:min(len(*l), LagsMax-1)], i, lag)
	}
}
