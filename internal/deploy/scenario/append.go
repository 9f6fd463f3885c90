package scenario

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/deploy"
	"github.com/firndb/firn/internal/deploy/dryrun"
	"github.com/firndb/firn/internal/encoding/strictyaml"
	"github.com/firndb/firn/internal/sleep"
	"github.com/firndb/firn/server"
)

// parseAppend takes an event, or a list of those that are appended together.
func (s *step) parseAppend(d *deploy.Document, n *strictyaml.Node) {
	events := []*strictyaml.Node{n}
	if n.Tag == "!!seq" {
		events = d.Items(n, "append")
	}
	if len(events) == 0 {
		d.Fault(n, "append requires an event, as in {stream: account-7, type: Debited, data: {amount: 5}}")
	}
	for _, event := range events {
		if event.Tag != "!!map" {
			d.Fault(event, "an event must be a mapping (key: value), not %s", strictyaml.Words(event))
			continue
		}
		write, ok := parseWrite(d, event, "a test's")
		switch i := slices.IndexFunc(s.writes, func(w firn.Write) bool { return w.Stream == write.Stream }); {
		case !ok:
		case i < 0:
			s.writes = append(s.writes, write)
		default:
			s.writes[i].Drafts = append(s.writes[i].Drafts, write.Drafts...)
		}
	}
}

func (s *step) parseRefused(d *deploy.Document, n *strictyaml.Node) {
	text, ok := d.Text(n, "refused")
	switch {
	case n.Tag == "!!bool":
		s.isRefused = strings.EqualFold(text, "true")
	case ok && text == "":
		d.Fault(n, "refused is empty; use the name of a constraint, or true")
	default:
		s.isRefused, s.refusedBy = true, text
	}
}

// tryAppend returns nil if the append is accepted or refused as expected. It adds what it stores to stored.
func (s *step) tryAppend(ctx context.Context, db *server.Embedded, stored *[]dryrun.Example) *Failure {
	fail := func(format string, args ...any) *Failure {
		return &Failure{File: s.place, Message: fmt.Sprintf(format, args...)}
	}
	expected := "be refused"
	if s.refusedBy != "" {
		expected += " by the constraint " + s.refusedBy
	}
	appended, err := s.appendWhenReady(ctx, db)
	switch {
	case err != nil && !s.isRefused:
		return fail("the append should be accepted: %v", err)
	case err != nil && !s.expects(err):
		return fail("the append should %s, but it failed in another way: %v", expected, err)
	case err != nil:
		return nil
	}
	for e, err := range db.Read(ctx, firn.Query{All: true, Raw: true, From: firn.PositionPoint(appended.Writes[0].FirstPosition)}) {
		if err != nil {
			return fail("the appended events cannot be read: %v", err)
		}
		*stored = append(*stored, dryrun.Example{Event: e, Place: s.place})
	}
	if s.isRefused {
		return fail("the append should %s, but it was accepted", expected)
	}
	return nil
}

// appendWhenReady retries while the node builds the index of a fold's unique values.
func (s *step) appendWhenReady(ctx context.Context, db *server.Embedded) (firn.Appended, error) {
	giveUp := time.Now().Add(time.Minute)
	for round := 1; ; round++ {
		appended, err := db.Append(ctx, s.writes...)
		if !errors.Is(err, firn.ErrUnavailable) || time.Now().After(giveUp) {
			return appended, err
		}
		if err := sleep.For(ctx, readyBackoff.Pause(round)); err != nil {
			return appended, err
		}
	}
}

func (s *step) expects(err error) bool {
	if s.refusedBy == "" {
		return errors.Is(err, firn.ErrInvalid)
	}
	refusal, ok := errors.AsType[*firn.ConstraintError](err)
	return ok && refusal.Name == s.refusedBy
}
