package main

import (
	"github.com/spf13/pflag"

	"github.com/firndb/firn/internal/deploy"
)

func addAccept(f *pflag.FlagSet, a *deploy.Acceptance) {
	f.StringSliceVar(&a.Names, "accept", nil, "accept the harmful effect or likely mistake with this name; may be repeated")
}

// addPlanning is for the commands that change folds, views, upcasters or schemas.
func (o *previewFlags) addPlanning(f *pflag.FlagSet) {
	addAccept(f, &o.accepted)
	f.BoolVar(&o.sample, "sample", false, "compute the effects from a sample of the events, which is faster but can miss a change")
}

// mayConfirm reports whether a person can be asked to accept what a plan has shown. Neither --yes nor
// an answer from a pipe has seen it.
func (o *previewFlags) mayConfirm(c *console) bool { return c.terminalIn && !o.yes && !o.dryRun }

func (s *session) printUnused(review deploy.Review) {
	for _, unused := range review.Unused {
		s.printNotes([]string{"warning: " + unused})
	}
}
