package importer

import (
	"errors"
	"fmt"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonline"
)

const (
	wrongShown  = 10 // wrong records that an import names
	sampleCount = 5  // events of each kind that a dry run names
)

// Result says what an import did, or in a dry run would do.
type Result struct {
	Name string

	// Since the beginning of the input:
	Lines, Events, Refused int
	// In this run:
	Appended, AlreadyStored, OwnTime int

	samples []entry // the first events that were appended
}

func (r *Result) add(s step) {
	r.Appended += s.events()
	r.AlreadyStored += s.known
	r.samples = append(r.samples, s.entries[:min(len(s.entries), sampleCount-len(r.samples))]...)
}

// Stopped is the error of an import that continues when it is started again.
type Stopped struct {
	Where string // "stopped after line 17"
	Err   error
}

func (s Stopped) Error() string { return s.Where + ": " + s.Err.Error() }
func (s Stopped) Unwrap() error { return s.Err }

// DeadEnd is an error that the same command would only meet again.
type DeadEnd struct{ Err error }

func (d DeadEnd) Error() string { return d.Err.Error() }
func (d DeadEnd) Unwrap() error { return d.Err }

// strictStop ends a strict import. It is the number of the wrong record.
type strictStop int

func (s strictStop) Error() string { return fmt.Sprintf("record %d is invalid", int(s)) }

// refuse reports a record that cannot be imported.
func (im *importer) refuse(number int, place string, why error) error {
	if c, ok := errors.AsType[*firn.ConstraintError](why); ok { // its own text speaks of a whole append
		_, cause, _ := strings.Cut(why.Error(), c.Error())
		switch {
		case c.Type == firn.ConservedConstraint:
			cause = ": an import may split a transfer into several appends; import first, and then add conserved to the fold"
		case c.Holder != "":
			cause = fmt.Sprintf(": the stream %q holds the same value", c.Holder)
		case c.Type == firn.UniqueConstraint:
			cause = ": another stream holds the same value"
		}
		why = fmt.Errorf("%s refuses the event, for stream %q%s", c.Refuser(), c.Stream, cause)
	}
	if im.wrong++; im.wrong <= im.wrongShown() {
		if im.DryRun {
			place += ": would refuse"
		}
		im.notef("%s: %v", place, why)
	}
	if im.Strict {
		return strictStop(number)
	}
	return nil
}

func (im *importer) wrongShown() int {
	if im.DryRun {
		return sampleCount
	}
	return wrongShown
}

// stopped returns the error for an import that ends early because of err.
func (im *importer) stopped(err error) error {
	wrong, isStrict := err.(strictStop)
	_, isDeadEnd := errors.AsType[DeadEnd](err)
	switch {
	case im.DryRun:
		return fmt.Errorf("the dry run stopped: %w", err)
	case isDeadEnd:
		return err
	case isStrict:
		return fmt.Errorf("stopped at %s %d, which is invalid; the %[1]ss up to %[3]d are imported", im.unit, int(wrong), im.progress.Line)
	}
	return Stopped{fmt.Sprintf("stopped after %s %d", im.unit, im.progress.Line), err}
}

// report returns the result, and an error if records are missing. remedy says how to get them.
func (im *importer) report(remedy string) (*Result, error) {
	r := &im.result
	r.Lines, r.Events = max(im.read.Line, im.progress.Line), im.progress.Events
	r.Refused, r.OwnTime = im.progress.Refused+im.unread+im.queues.held, im.clock.own
	im.noteOutcome()
	if r.Refused == 0 {
		return r, nil
	}
	which := "each is listed above"
	switch {
	case im.wrong == 0:
		which = "in an earlier run they were invalid, or followed an invalid one in their stream; --again lists them"
	case im.wrong > im.wrongShown():
		which = fmt.Sprintf("%d are invalid, of which the first %d are listed above", im.wrong, im.wrongShown())
	case im.wrong < r.Refused:
		which = count(im.wrong, "invalid "+im.unit) + ", listed above, and what follows"
	}
	if im.DryRun {
		return r, fmt.Errorf("%s of %d would not be imported: %s", count(r.Refused, im.unit), r.Lines, which)
	}
	return r, fmt.Errorf("%s of %d not imported: %s; %s", count(r.Refused, im.unit), r.Lines, which, remedy)
}

// noteOutcome shows what the numbers of the result do not say.
func (im *importer) noteOutcome() {
	if im.DryRun {
		for _, e := range im.result.samples {
			im.notef("%s: would store: %s", e.place, describe(e.stream, &e.draft))
		}
		im.notef("firn: dry run, nothing was stored: %s would be stored, %d refused", count(im.result.Appended, "event"), im.result.Refused)
	}
	im.noteTallies()
	if im.heldBack > 0 {
		im.notef("firn: %s came before an earlier one of the same stream; each stream is stored in its own order", count(im.heldBack, im.unit))
	}
	if im.clock.late > 0 {
		im.notef("firn: %s out of time order: each gets the time of the event before it, and keeps its own as occurred", count(im.clock.late, "event"))
	}
	if im.order.broken != "" {
		im.notef("firn: the stream %q, and maybe others, is not in the file's order: later events of it were stored before this import, and earlier ones were appended after them", im.order.broken)
	}
}

func count(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}

// describe shows an event in one line.
func describe(stream string, d *firn.Draft) string {
	text := fmt.Sprintf("stream %q, type %q", stream, d.Type)
	if !d.Occurred.IsZero() {
		text += ", time " + jsonline.FormatTime(d.Occurred)
	}
	return text + fmt.Sprintf(", data %#.80q", d.Data)
}
