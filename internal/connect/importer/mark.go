package importer

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"math"
)

// mark is the place after a record. Its sum tells whether a file is
// the same up to there.
type mark struct {
	Line   int    `json:"line"`
	Events int    `json:"events,omitempty"` // imported up to here
	Sum    []byte `json:"sum,omitempty"`    // nil: before the first line
	Cursor string `json:"-"`                // in a Source, instead of the sum
	Held   int    `json:"-"`                // records up to here that wait for an earlier event of their stream
}

// sumWith is the sum after one more line. Blanks around it and the line's end do
// not count.
func sumWith(before, text []byte) []byte {
	h := sha256.New()
	h.Write(before)
	h.Write(text)
	return h.Sum(nil)
}

// isAt reports whether a file with this sum after the mark's line is the same up to it.
func (m *mark) isAt(sum []byte) bool { return len(m.Sum) == 0 || bytes.Equal(m.Sum, sum) }

// errOtherFile says that a name was given to another file.
var errOtherFile = errors.New("the name belongs to another file")

// correctedFile says that a file differs only after the first line that was left
// out: somebody has corrected it.
type correctedFile struct{ sound mark }

func (*correctedFile) Error() string { return "the file was corrected" }

// recogniser sees while a file is read whether it is the one that the progress is of.
type recogniser struct {
	sound, end         mark
	isSound, isChecked bool
	lacks              bool // lines
}

func newRecogniser(p *progress) *recogniser {
	r := &recogniser{end: mark{Line: p.Line, Sum: p.Sum}}
	if p.Sound != nil {
		r.sound, r.lacks = *p.Sound, true
	}
	return r
}

// pass is called before a line is looked at, with the sum of those before it.
func (r *recogniser) pass(number int, sum []byte) error {
	if r.lacks && number > r.sound.Line {
		r.isSound, r.lacks = r.sound.isAt(sum), false
	}
	if r.isChecked || number <= r.end.Line {
		return nil
	}
	r.isChecked = true
	switch {
	case r.end.isAt(sum):
		return nil
	case r.isSound:
		return &correctedFile{r.sound}
	}
	return errOtherFile
}

// finish is called after the last line.
func (r *recogniser) finish(sum []byte) error { return r.pass(math.MaxInt, sum) }
