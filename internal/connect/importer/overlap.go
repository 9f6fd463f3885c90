package importer

import (
	"bytes"
	"errors"
	"fmt"
	"math"
	"path/filepath"
	"strings"

	"github.com/firndb/firn"
)

// The values of Options.Similar.
const (
	SkipSimilar   = "skip"
	AppendSimilar = "append"
)

// aheadEvents is about how many stored events all cursors together keep in memory, unless there
// are so many streams that each has only a few.
const aheadEvents = 1 << 16

// overlap finds the rows of a file that are stored already, before anything is appended.
//
// The store knows an event by its id. A row without an id gets one from its content, which changes
// with the flags, and when a spreadsheet rewrites 100.10 as 100.1. So each stream's rows are
// compared with its stored events, in order. Where that leaves a doubt, the import stops.
type overlap struct {
	im      *importer
	earlier []earlierImport
	cursors map[string]*cursor // nil: the stream has no events
	read    mark               // after the last record

	stored   bitset // the numbers of the records that are left out as stored
	echoes   []echo // at most one for each stream
	earliest int64  // of the rows' times, in microseconds

	found      int   // records that are stored
	withID     int   // records that are not compared: if they are stored, their ids show it
	similar    tally // see verdict
	misplaced  tally // records that are stored, but in another order
	unreadable tally // records without an id whose streams the user may not read
}

// echo is a record that differs from a stored event only by its later time.
type echo struct {
	number       int
	place        string
	storedMicros int64
}

// bitset is a set of small numbers.
type bitset []uint64

func (s *bitset) add(n int) {
	for len(*s) <= n/64 {
		*s = append(*s, 0)
	}
	(*s)[n/64] |= 1 << (n % 64)
}

func (s bitset) has(n int) bool { return n/64 < len(s) && s[n/64]>>(n%64)&1 == 1 }

// findStored returns the numbers of the records that earlier imports have stored. own is this
// import's earlier progress, if it starts again.
func (im *importer) findStored(f *File, own *progress) (bitset, error) {
	earlier, isComplete, err := im.earlierImports()
	if err != nil {
		return nil, fmt.Errorf("reading what was imported before: %w", err)
	}
	if own != nil && own.Events > 0 {
		earlier = append(earlier, earlierImport{progress: *own, name: im.result.Name, at: math.MaxInt64})
	}
	if len(earlier) == 0 && isComplete {
		return nil, nil
	}
	o := overlap{im: im, earlier: earlier, cursors: map[string]*cursor{}, earliest: math.MaxInt64}
	if err := o.compare(f); err != nil {
		return nil, fmt.Errorf("comparing %s with what was imported before: %w", f.Path, err)
	}
	if err := o.checkOldRules(f); err != nil {
		return nil, err
	}
	if err := o.decide(f); err != nil {
		return nil, err
	}
	if !isComplete && !im.DryRun {
		return o.stored, im.addToList()
	}
	return o.stored, nil
}

// checkOldRules refuses a corrected or longer file of an import that has the old rules. With other
// flags it is no continuation, and decide compares it like any other file.
func (o *overlap) checkOldRules(f *File) error {
	for _, p := range o.earlier {
		isRelated := p.shared > 0 || o.found+o.similar.count > 0 && p.mayBeMendedAs(filepath.Base(f.Path), o.read.Line)
		if isRelated && p.hasOldRules() && p.Mapping == o.im.Mapping && o.im.progress.Line == 0 {
			return p.errOldRules()
		}
	}
	return nil
}

// compare judges the file's rows.
func (o *overlap) compare(f *File) error {
	marks := map[int][]*earlierImport{} // by the lines at which their sums are known
	for i := range o.earlier {
		p := &o.earlier[i]
		marks[p.Line] = append(marks[p.Line], p)
		if f.SHA256 != "" && strings.HasPrefix(p.name, f.SHA256) {
			p.shared = p.Events
		}
	}
	for e, err := range f.Events {
		if err != nil { // the import reports it when it gets there
			return o.im.ctx.Err()
		}
		o.read = mark{Line: e.Number, Sum: sumWith(o.read.Sum, e.Text)}
		if err := o.take(e); err != nil {
			return err
		}
		for _, p := range marks[e.Number] {
			if bytes.Equal(o.read.Sum, p.Sum) {
				o.passed(p)
			}
		}
	}
	return nil
}

func (o *overlap) take(e *Event) error {
	if e.Err != nil || e.Skip != "" {
		return nil
	}
	if id := &e.Identity; !id.Derived && !id.InTable && id.FormerStream == "" {
		o.withID++
		return nil
	}
	err := o.judge(e)
	if !errors.Is(err, firn.ErrForbidden) {
		return err
	}
	if e.Identity.Derived {
		o.unreadable.add(e.Place)
	}
	return nil
}

// passed notes that the file is, up to here, the one that an import has read. If that import
// stopped here, this is its corrected file, and no doubt is left about the records so far.
func (o *overlap) passed(p *earlierImport) {
	p.shared = p.Events
	if !p.stoppedBeforeEnd() || o.readOtherwise(*p) || o.im.Again {
		return
	}
	for number := range p.Line {
		o.stored.add(number + 1)
	}
	o.found, o.withID = p.Events, 0
	o.echoes, o.similar, o.misplaced, o.unreadable = nil, tally{}, tally{}, tally{}
}

// judge counts a row as found, as similar or as an echo, unless it is new.
func (o *overlap) judge(e *Event) error {
	d := &e.Draft
	if !d.Occurred.IsZero() {
		o.earliest = min(o.earliest, d.Occurred.UnixMicro())
	}
	if c, seen := o.cursors[e.Stream]; seen && c == nil {
		return nil
	}
	row := likenessOf(d.ID, d.Type, d.Data, d.Metadata, d.Tags, d.Occurred)
	row.hasOwnUUID = !e.Identity.Derived && !e.Identity.HashedID
	c, v, err := o.locate(e, &row)
	if err != nil || v == isNew {
		return err
	}
	// Equal rows can differ only by their versions, which the stored events do not hold.
	if version := &e.Version; version.Column != "" && v != isStored && v != isChanged {
		isRevision := !version.Sparse && !o.im.AllowGaps && !o.im.IgnoreVersions
		if isRevision && version.Number-version.First > int64(c.last.revision) {
			return nil
		}
		if !isRevision && v == isRewritten && e.Identity.Derived {
			v = isSimilar
		}
	}
	isDoubtful, isRenamed := v == isSimilar || v == isEcho, c.stream != e.Stream
	switch {
	case isDoubtful && !e.Identity.Derived: // its own id says that it is another event
		return nil
	case (isDoubtful || isRenamed) && e.Number <= o.im.first.Line: // an earlier run has decided
		return nil
	case isRenamed && v != isEcho: // the user may want it under the new name too
		v = isSimilar
		o.similar.add(e.Place)
	case v == isSimilar:
		same, err := o.im.readEvents(firn.Query{ID: d.ID, Limit: 1}) // the file may be sorted otherwise
		if err != nil || len(same) > 0 {
			if o.found++; !e.Identity.Redelivered {
				o.misplaced.add(e.Place)
			}
			return err
		}
		o.similar.add(e.Place)
	case v == isEcho:
		o.echoes = append(o.echoes, echo{e.Number, e.Place, c.passed.micros})
		return nil
	default:
		o.found++
	}
	if v == isStored || v == isRewritten || o.im.Similar == SkipSimilar {
		o.stored.add(e.Number)
	}
	return nil
}

// locate looks for a row in its stream, or under the name that other flags have given the stream.
func (o *overlap) locate(e *Event, row *likeness) (c *cursor, v verdict, err error) {
	c, seen := o.cursors[e.Stream]
	if !seen {
		stream := strings.Clone(e.Stream)
		c, v, err = o.im.find(stream, row)
		if former := e.Identity.FormerStream; c == nil && err == nil && former != "" {
			c, v, err = o.im.find(strings.Clone(former), row)
		}
		o.cursors[stream] = c
		return c, v, err
	}
	window := min(max(4, aheadEvents/len(o.cursors)), pageEvents)
	if v, err = o.im.follow(c, row, window); v == isSimilar && e.Identity.Derived && o.im.Similar != AppendSimilar {
		c.pass()
	}
	return c, v, err
}
