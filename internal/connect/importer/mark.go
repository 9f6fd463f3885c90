package importer

import (
	"bytes"
	"crypto/sha256"
	"errors"
)

// mark is the place after a record. Its sum tells whether a file is
// the same up to there.
type mark struct {
	Line   int
	Sum    []byte // nil: before the first line
	Cursor string // in a Source, instead of the sum
	Held   int    // records up to here that wait for an earlier event of their stream
}

// sumWith is the sum after one more line. Blanks around it and the line's end do
// not count.
func sumWith(before, text []byte) []byte {
	h := sha256.New()
	h.Write(before)
	h.Write(text)
	return h.Sum(nil)
}

// errOtherFile says that a name was given to another file.
var errOtherFile = errors.New("the name belongs to another file")

// checkSameFile is called when a file has been read as far as an earlier run has come.
func (im *importer) checkSameFile() error {
	if len(im.first.Sum) > 0 && !bytes.Equal(im.first.Sum, im.read.Sum) {
		return errOtherFile
	}
	return nil
}
