package console

import (
	"regexp"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
)

// stateTable is a state, field by field, compared with an earlier or later one.
type stateTable struct {
	jsonapi.State
	Fields   []field
	Folded   []field       // unchanged fields of a large state
	Omitted  int           // fields beyond fieldsMax
	Changes  int           // operations of the patch
	Unblamed bool          // finding the events that set the fields took too long
	Base     jsonapi.State // what it is compared with
	Example  string        // a condition that holds for this state
	Problem  error         // why there is no state
}

const (
	unfoldedFieldsMax = 30
	fieldsMax         = 300
)

func (s *streamView) readState(v *visit) error {
	if s.Timeline.Current == nil {
		return nil
	}
	at := firn.RevisionPoint(s.Revision)
	if !s.Moment.IsZero() {
		at = firn.MomentPoint(s.Moment) // the answer says whether it is still open
	}
	is, err := get[jsonapi.Blame](v, "/v1/blame", s.folded(), params{"at": at, "path": s.pointer(), "timeout": "5s"})
	unblamed := isAny(err, firn.ErrTimeout)
	if unblamed {
		is, err = s.fieldsAt(v, at)
	}
	var diff jsonapi.Diff
	if err == nil {
		diff, err = s.readDiff(v, at)
	}
	if err != nil {
		s.State.Problem = err
		return ignore(err, firn.ErrProgram, firn.ErrTooLarge, firn.ErrNotFound, firn.ErrInvalid, firn.ErrTimeout)
	}
	s.State = stateTable{State: is.At, Base: diff.From, Unblamed: unblamed, Changes: len(diff.Patch)}
	s.State.arrange(markFields(is.Fields, diff.Patch))
	for _, fields := range [][]field{s.State.Fields, s.State.Folded} {
		for i, f := range fields {
			if f.Event != nil {
				fields[i].Link = s.With("at", f.Event.Revision)
			} else {
				fields[i].Source = s.sourceWithoutEvent()
			}
		}
	}
	return nil
}

// sourceWithoutEvent says where a value comes from if blame names no event.
func (s *streamView) sourceWithoutEvent() string {
	switch {
	case s.State.Unblamed:
		return "Not determined"
	case s.First == 0 || s.EarlierLife:
		return "Initial value"
	}
	return "Initial value, or a removed event"
}

// NeedsFold reports whether merging hides what the current event means: it has changed
// nothing, and the category has no fold that might say more.
func (s *streamView) NeedsFold() bool {
	wholeChange := s.Compare == "" && s.Path == "" && s.State.Problem == nil
	return wholeChange && s.State.Changes == 0 && len(s.Folds) == 1 && s.Now.Category != ""
}

// ShowsLastEvent reports whether the table has a row for the event's type, which merge leaves out.
func (s *streamView) ShowsLastEvent() bool {
	return s.FoldInUse() == firn.MergeFold && s.Path == "" && s.State.Problem == nil
}

func (s *streamView) pointer() string {
	if s.Path == "" {
		return ""
	}
	return "/" + strings.TrimPrefix(s.Path, "/")
}

// fieldsAt starts from a snapshot, where blame may have to read the whole stream.
func (s *streamView) fieldsAt(v *visit, at firn.Point) (b jsonapi.Blame, err error) {
	if b.At, err = get[jsonapi.State](v, "/v1/state", s.folded(), params{"at": at}); err == nil {
		b.Fields, err = leaves(b.At.State, s.pointer())
	}
	return b, err
}

// readDiff returns what has changed in Path since Compare, or else since the event before the current one.
func (s *streamView) readDiff(v *visit, to firn.Point) (diff jsonapi.Diff, err error) {
	from, err := s.parse(v, s.Compare)
	if err == nil && from.IsZero() {
		if from = firn.StartPoint(); s.Revision > s.First {
			from = firn.RevisionPoint(s.Revision - 1)
		}
	}
	if err == nil {
		diff, err = get[jsonapi.Diff](v, "/v1/diff", s.folded(), params{"from": from, "to": to})
	}
	if isAny(err, firn.ErrNotFound, firn.ErrBeforeStore, firn.ErrDeleted, firn.ErrTombstoned) { // there was no state
		diff, err = get[jsonapi.Diff](v, "/v1/diff", s.folded(), params{"from": firn.StartPoint(), "to": to})
	}
	if err != nil && s.Compare != "" && s.note(err) == nil {
		s.Compare = ""
		return s.readDiff(v, to)
	}
	diff.Patch = slices.DeleteFunc(diff.Patch, func(op jsonapi.PatchOperation) bool {
		path, shown := op.Path+"/", s.pointer()+"/"
		return !strings.HasPrefix(path, shown) && !strings.HasPrefix(shown, path)
	})
	return diff, err
}

var plainPath = regexp.MustCompile(`^(/[A-Za-z_]\w*)+$`)

// arrange keeps the order of a small state. Of a large one it shows the changes.
func (t *stateTable) arrange(fields []field) {
	var changed, same []field
	for _, f := range fields {
		if f.Change == "" {
			same = append(same, f)
		} else {
			changed = append(changed, f)
		}
	}
	t.Fields = fields
	if len(fields) > unfoldedFieldsMax {
		t.Fields = changed[:min(len(changed), fieldsMax)]
		t.Folded = same[:min(len(same), fieldsMax-len(t.Fields))]
		t.Omitted = len(fields) - len(t.Fields) - len(t.Folded)
	}
	for _, f := range slices.Concat(changed, same) {
		if f.Value != nil && len(f.Path)+len(f.Value) < 32 && plainPath.MatchString(f.Path) {
			t.Example = strings.ReplaceAll(f.Path, "/", ".") + " == " + string(f.Value)
			return
		}
	}
}
