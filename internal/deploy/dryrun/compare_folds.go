package dryrun

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/firndb/firn/snapshot"
)

// foldsOf returns the names of a category's declared folds, sorted.
func (r *readers) foldsOf(category string) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(r.folds)), func(name string) bool { return r.folds[name].Category() != category })
}

// defaultFold returns nil if a read of a state must name one of the category's folds.
func (r *readers) defaultFold(category string) *snapshot.Declared {
	var folds []*snapshot.Declared
	for _, name := range r.foldsOf(category) {
		folds = append(folds, r.folds[name])
	}
	return snapshot.Default(folds)
}

// compareDefaultFolds says what changes for a read of a state that names no fold.
func (c *comparison) compareDefaultFolds() {
	categories := map[string]bool{}
	for _, s := range []side{c.before, c.after} {
		for _, fold := range s.folds {
			categories[fold.Category()] = true
		}
	}
	for _, category := range slices.Sorted(maps.Keys(categories)) {
		was, is := c.before.defaultFold(category), c.after.defaultFold(category)
		if was == nil || is != nil && was.Name() == is.Name() {
			continue
		}
		f := Finding{Kind: States, Subject: eventsOf(category), Text: "reading a state without naming a fold "}
		f.Harmful = was != snapshot.Merge // few programs rely on merge
		if isDeleted := c.after.folds[was.Name()] == nil; isDeleted && (is == nil || is == snapshot.Merge) {
			f.Harmful = false // that is the purpose of the change
		}
		if is == nil {
			f.Text += "would be refused, because several folds match: " + strings.Join(c.after.foldsOf(category), ", ")
		} else {
			f.Harmful = f.Harmful && (is == snapshot.Merge || was.Version(nil) != is.Version(nil))
			f.Text += fmt.Sprintf("gets %s instead of %s", is.Name(), was.Name())
		}
		c.Findings = append(c.Findings, f)
	}
}
