package importer

import (
	"errors"
	"fmt"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonline"
)

const (
	wrongShown  = 10 // invalid records or differing streams that an import names
	sampleCount = 5  // events that a dry run shows
)

// Result says what an import did, or in a dry run would do.
type Result struct {
	Name string

	// Since the beginning of the input:
	Lines, Events int
	// In this run:
	Appended, AlreadyStored, OwnTime int
	Refused                          int // invalid records; only a dry run gets past one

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

// invalidRecord stops an import.
type invalidRecord struct {
	place string
	why   error
}

func (r invalidRecord) Error() string { return fmt.Sprintf("%s: %v", r.place, r.why) }

// refuse returns the error for a record that cannot be imported. A dry run only reports it, so that
// all of them can be corrected at once.
func (im *importer) refuse(place string, why error) error {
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
	if !im.DryRun {
		return invalidRecord{place, why}
	}
	if im.result.Refused++; im.result.Refused <= wrongShown {
		im.notef("%s: would refuse: %v", place, why)
	}
	return nil
}

// stopped returns the error for an import that ends early because of err.
func (im *importer) stopped(err error) error {
	_, isInvalid := errors.AsType[invalidRecord](err)
	_, isDeadEnd := errors.AsType[DeadEnd](err)
	switch {
	case im.DryRun:
		return fmt.Errorf("the dry run stopped: %w", err)
	case isDeadEnd:
		return err
	case isInvalid:
		return fmt.Errorf("%w; the import stopped at this %s, after storing %s. Correct or delete it, and run the same command again to resume",
			err, im.unit, count(im.progress.Events, "event"))
	}
	return Stopped{fmt.Sprintf("stopped after %s %d", im.unit, im.progress.Line), err}
}

// report returns the result, and an error if a dry run has found invalid records.
func (im *importer) report() (*Result, error) {
	r := &im.result
	r.Lines, r.Events, r.OwnTime = max(im.read.Line, im.progress.Line), im.progress.Events, im.clock.own
	im.noteOutcome()
	if r.Refused > 0 {
		return r, fmt.Errorf("the import would stop at the first of %s", count(r.Refused, "invalid "+im.unit))
	}
	return r, nil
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
