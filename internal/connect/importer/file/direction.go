package file

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/firndb/firn/internal/connect/cloudevents"
	"github.com/firndb/firn/internal/connect/importer"
	"github.com/firndb/firn/internal/connect/importer/mapping"
)

// directionSample is how many steps in time show that a file does not fall throughout.
const directionSample = 1000

// trend counts the steps from one event to the next.
type trend struct{ rises, falls int }

func (t *trend) add(order int) {
	if order > 0 {
		t.rises++
	} else if order < 0 {
		t.falls++
	}
}

// isFalling allows for a few rises, since clocks and transactions overlap.
func (t trend) isFalling() bool { return t.falls > 5*t.rises }

// direction finds out whether a file has its newest event first.
type direction struct {
	file, streams trend
	last          time.Time
	lastOf        map[string]streamEnd
	firstFall     *fault
}

// streamEnd is the time and the version of the last event that was read of a stream.
type streamEnd struct{ micros, version int64 }

func (d *direction) add(r *record, e *importer.Event) {
	if e.Err != nil || e.Time.IsZero() || e.UnsureTime {
		return
	}
	if !d.last.IsZero() {
		d.file.add(e.Time.Compare(d.last))
	}
	end := streamEnd{e.Time.UnixMicro(), max(e.Version.Number, cloudevents.Revision(e.Draft.Metadata))}
	if before, ok := d.lastOf[e.Stream]; ok && end.version > before.version {
		d.streams.rises++ // whatever the clock says
	} else if ok {
		d.streams.add(cmp.Compare(end.micros, before.micros))
	}
	if e.Time.Before(d.last) && d.firstFall == nil {
		d.firstFall = &fault{r.line, r.column, fmt.Errorf("%s comes after %s", e.Time.Format(time.RFC3339Nano), d.last.Format(time.RFC3339Nano))}
	}
	d.last, d.lastOf[strings.Clone(e.Stream)] = e.Time, end
}

// isFalling reports whether times fall throughout the file, or throughout each of its streams.
func (d *direction) isFalling() bool {
	if d.streams.rises > d.streams.falls { // only the streams are sorted with the newest first
		return false
	}
	return d.file.isFalling() && (d.file.falls > 1 || d.streams.falls > 0) || d.streams.isFalling() && d.streams.falls > 1
}

// isSettled reports whether further events cannot make the file one that falls throughout.
func (d *direction) isSettled() bool {
	return !d.isFalling() && d.file.rises+d.file.falls >= directionSample && (d.streams.rises > 0 || d.file.rises >= 100*directionSample)
}

// check returns a fault if the file would be stored backwards.
func (d *direction) check(reversed bool) error {
	if !d.isFalling() {
		return nil
	}
	at := d.firstFall
	if reversed {
		return faultAt(at.line, at.column, "the file has its oldest event first, so --reverse would store it backwards; leave out --reverse")
	}
	problem := fmt.Sprintf("the file has its newest event first (%v), so it would be stored backwards", at.err)
	return &fault{at.line, at.column, &mapping.SetupError{Problem: problem, Flags: "--reverse"}}
}
