package console

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
)

// streamView is a stream at one point of its history.
type streamView struct {
	Name, At, Compare, Fold, Path, Since string // the address

	Now    jsonapi.Stream
	Latest jsonapi.Stream // Now, or the stream as it was before it was deleted
	Folds  []string       // the default first

	Moment      time.Time     // At, if it is a time
	Absent      absence       // why there is no state at this point
	First       firn.Revision // where the slider starts
	Revision    firn.Revision // where it stands
	EarlierLife bool          // the stream was deleted before First, and those events can be read

	Outstanding *outstanding
	Done        string      // what the viewer has just done
	Ambiguous   bool        // a search led here, and has other results
	Table       *eventTable // nil: the page shows the state

	Timeline timeline
	State    stateTable
	Found    *jsonapi.Bisection // with the latest turn first
	Problems []error            // with what the viewer has typed
	Commands commands

	Permanent                      bool // only a person's fields can be erased
	MayAppend, MayDefine, MayErase bool
}

type absence string

const (
	notYetWritten absence = "unwritten"
	deleted       absence = "deleted"
	hidden        absence = "hidden"
)

func showStream(v *visit) (answer, error) {
	s := &streamView{
		Name: v.param("name"), At: v.param("at"), Compare: v.param("compare"),
		Fold: v.param("fold"), Path: v.param("path"), Since: v.param("since"),
		Done: v.outcome(), Ambiguous: v.param("ambiguous") != "",
	}
	s.Outstanding = v.outstanding(s.Name, nil)
	s.Outstanding.back = s.With("at", "") // the latest state shows what a repair leads to
	p := page{template: "stream", data: s, Title: s.Name, Section: "streams", Poll: v.pollAfterRepair(s.Outstanding)}
	switch err := s.describe(v); {
	case isAny(err, firn.ErrNotFound) && !s.Outstanding.IsEmpty():
		p.template = "stream-unwritten"
		return p, nil
	case err != nil:
		return nil, err
	case s.Now.Life == firn.Tombstoned.String():
		return showTombstone(v, s.Now, s.Outstanding)
	}
	s.MayAppend, s.MayDefine = v.viewer.mayAppend(s.Name), v.viewer.Admin
	s.MayErase = v.viewer.may(firn.RightErase, s.Name) && !firn.IsSystem(s.Name)
	if err := s.findFolds(v); err != nil {
		return nil, err
	}
	if v.param("view") == "events" {
		p.template = "stream-events"
		return p, s.readTable(v)
	}
	return p, s.readHistory(v)
}

func (s *streamView) readHistory(v *visit) error {
	for _, step := range []func(*visit) error{s.bisect, s.locate, s.readTimeline, s.readState} {
		if err := step(v); err != nil {
			return err
		}
	}
	s.Commands = v.commands(link("/v1/state", s.folded(), params{"at": s.Revision}),
		streamCommand(s.Name, "state", "--at", fmt.Sprint(s.Revision), "--fold", s.FoldInUse()),
		streamCommand(s.Name, "export", "--at", fmt.Sprint(s.Revision)))
	return nil
}

func (s *streamView) asOf(v *visit, at any) (jsonapi.Stream, error) {
	return get[jsonapi.Stream](v, "/v1/stream", params{"stream": s.Name, "at": at})
}

func (s *streamView) describe(v *visit) (err error) {
	s.Now, err = s.asOf(v, "")
	if s.Latest = s.Now; err == nil && s.Now.Life != firn.Live.String() {
		s.Latest, err = s.asOf(v, s.Now.Revision)
		return ignore(err, firn.ErrNotFound) // scavenged
	}
	return err
}

// latestPoint returns the point of Latest. Limits may have changed since the last revision.
func (s *streamView) latestPoint() firn.Point {
	if s.Now.Life == firn.Live.String() {
		return firn.EndPoint()
	}
	return firn.RevisionPoint(s.Now.Revision)
}

func (s *streamView) findFolds(v *visit) error {
	folds, err := v.definitions("folds")
	for _, f := range folds {
		if !slices.Contains(f.Categories, s.Now.Category) {
			continue
		}
		s.Permanent = s.Permanent || f.Permanent
		if f.ConstraintCount() > 0 { // it is the category's default
			s.Folds = slices.Insert(s.Folds, 0, f.Name)
		} else {
			s.Folds = append(s.Folds, f.Name)
		}
	}
	s.Folds = append(s.Folds, firn.MergeFold)
	return err
}

func (s *streamView) FoldInUse() string { return cmp.Or(s.Fold, s.Folds[0]) }

func (s *streamView) folded() params { return params{"stream": s.Name, "fold": s.FoldInUse()} }

// bisect moves the view to the latest event that made Since true.
func (s *streamView) bisect(v *visit) error {
	if s.Since == "" {
		return nil
	}
	found, err := get[jsonapi.Bisection](v, "/v1/bisect", s.folded(), params{"where": s.Since, "at": s.latestPoint(), "timeout": "1m"})
	if err != nil {
		return s.note(err)
	}
	slices.Reverse(found.Turns)
	s.Found = &found
	if i := slices.IndexFunc(found.Turns, func(t jsonapi.Turn) bool { return t.Holds }); i >= 0 {
		s.At = fmt.Sprint(found.Turns[i].Event.Revision)
	}
	return nil
}

// note shows a mistake of the viewer on the page. It returns other errors.
func (s *streamView) note(err error) error {
	if !isAny(err, firn.ErrInvalid, firn.ErrProgram, firn.ErrTooLarge, firn.ErrNotFound) {
		return err
	}
	s.Problems = append(s.Problems, err)
	return nil
}

// locate turns At into a revision. After a mistake it takes the latest.
func (s *streamView) locate(v *visit) error {
	then := s.Latest
	point, err := s.parse(v, s.At)
	if err == nil && !point.IsZero() {
		then, err = s.asOf(v, point)
	}
	s.Moment, s.First, s.Revision = point.Moment(), min(s.Latest.FirstRevision, s.Now.Revision), then.Revision
	switch {
	case isAny(err, firn.ErrNotFound, firn.ErrBeforeStore):
		s.Absent, s.Revision = notYetWritten, s.First
	case err != nil:
		s.At = ""
		if err := s.note(err); err != nil {
			return err
		}
		return s.locate(v)
	case then.Life != firn.Live.String():
		s.Absent, s.Revision = deleted, max(s.First, then.Revision)
	case then.Events == 0:
		s.Absent, s.Revision = hidden, s.First
	default:
		s.First = then.FirstRevision
	}
	if s.Absent != "" || point.IsZero() {
		point = s.latestPoint()
	}
	return s.findEarlierLife(v, point)
}

// findEarlierLife tells a deletion before First from a limit: both leave the events readable at earlier points.
func (s *streamView) findEarlierLife(v *visit, at firn.Point) error {
	if s.First == 0 {
		return nil
	}
	before, err := s.asOf(v, s.First-1)
	if before.Events == 0 {
		return ignore(err, firn.ErrNotFound)
	}
	page, err := v.events(params{"stream": s.Name, "at": at, "limit": 1})
	s.EarlierLife = err == nil && !page.Partial
	return ignore(err, firn.ErrDeleted)
}

func (s *streamView) parse(v *visit, text string) (firn.Point, error) {
	point, err := v.parsePoint(text, true)
	if point.Kind() == firn.PointRevision && point.Revision() > s.Now.Revision {
		return firn.Point{}, firn.Errorf(firn.ErrInvalid, "there is no revision %d; the latest is %d", point.Revision(), s.Now.Revision)
	}
	return point, err
}
