package dryrun

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/firndb/firn"
)

// foldsOf returns the names of a category's declared folds, sorted.
func (r *readers) foldsOf(category string) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(r.folds)), func(name string) bool { return r.folds[name].Category() != category })
}

// compareDefaultFolds says what changes for a read of a state that names no fold. That gets the
// category's only fold, and is refused if there are several.
func (c *comparison) compareDefaultFolds() {
	categories := map[string]bool{}
	for _, s := range []side{c.before, c.after} {
		for _, fold := range s.folds {
			categories[fold.Category()] = true
		}
	}
	for _, category := range slices.Sorted(maps.Keys(categories)) {
		was, is := c.before.foldsOf(category), c.after.foldsOf(category)
		if len(was) > 1 || slices.Equal(was, is) {
			continue
		}
		f := Finding{Kind: States, Subject: eventsOf(category), Text: "a read of a state that names no fold "}
		if len(is) > 1 {
			f.Harmful = len(was) == 1 // few programs rely on merge
			f.Text += "would be refused, because there are several: " + strings.Join(is, ", ")
		} else {
			f.Harmful = len(was) == 1 && (len(is) == 0 || c.before.folds[was[0]].Version(nil) != c.after.folds[is[0]].Version(nil))
			f.Text += fmt.Sprintf("gets %s instead of %s", defaultAmong(is), defaultAmong(was))
		}
		c.Findings = append(c.Findings, f)
	}
}

func defaultAmong(folds []string) string {
	if len(folds) == 0 {
		return firn.MergeFold
	}
	return folds[0]
}
