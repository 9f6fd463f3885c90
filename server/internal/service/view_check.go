package service

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/deploy/dryrun"
)

const (
	erasedCheckLasts = 5 * time.Second
	checkFailuresMax = 10
)

// checkOptions returns those of a dry run on this node.
func (s *Service) checkOptions(ctx context.Context) (dryrun.Options, error) {
	local := firn.Consistency{Local: true}
	head, _, err := s.Head(ctx, local)
	o := dryrun.Options{Head: head, OneNode: true, Workers: 1, Failures: checkFailuresMax, ParseView: ParseView}
	o.Definitions = func(class firn.DefinitionClass) ([]firn.Definition, error) {
		return s.Definitions(ctx, class, firn.Point{}, local)
	}
	return o, err
}

// finishCheck adds to a view's trial build what an erasure would break, and the notes that a plan has too.
// These are about all events if the build was, and otherwise about a sample. Both run at once, because
// the request has little time left.
func (s *Service) finishCheck(ctx context.Context, source []byte, mayRead func(prefix string) bool, found *firn.ViewCheck) error {
	o, err := s.checkOptions(ctx)
	if err != nil {
		return err
	}
	o.MayRead = mayRead
	var notes []string
	var both errgroup.Group
	all := found.Complete
	both.Go(func() (err error) {
		notes, err = dryrun.ViewNotes(ctx, s, source, all, o)
		return err
	})
	both.Go(func() error { return s.checkErased(ctx, source, found) })
	err = both.Wait()
	for _, note := range notes {
		if !slices.Contains(found.Warnings, note) {
			found.Warnings = append(found.Warnings, note)
		}
	}
	return err
}

// checkErased adds to the check of a view what would fail only after an erasure.
func (s *Service) checkErased(caller context.Context, source []byte, found *firn.ViewCheck) error {
	o, err := s.checkOptions(caller)
	if err != nil || o.Head == 0 {
		return err
	}
	ctx, cancel := context.WithTimeout(caller, erasedCheckLasts)
	defer cancel()
	report, err := dryrun.ErasedView(ctx, s, source, o)
	if err != nil && caller.Err() == nil && errors.Is(ctx.Err(), context.DeadlineExceeded) {
		report.Remarks, err = append(report.Remarks, fmt.Sprintf("the view was checked against erased events for only %s; after creating it, run firn upcaster check to check all of them", erasedCheckLasts)), nil
	}
	found.Failed, found.Warnings, found.Notes = found.Failed+report.Failed, append(found.Warnings, report.Notes...), report.Remarks
	for _, f := range report.Failures {
		if e := &f.Event; len(found.Failures) < checkFailuresMax {
			found.Failures = append(found.Failures, firn.ViewFailure{Key: f.Row, Stream: e.Stream, Revision: e.Revision, Position: e.Position, Type: e.Type, Reason: f.Reason()})
		}
	}
	return err
}
