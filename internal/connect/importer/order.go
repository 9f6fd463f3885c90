package importer

import (
	"strings"

	"github.com/firndb/firn"
)

// order notices a stream that does not get the file's order: some of its events
// were stored before the import, and come in the file after others that were not.
type order struct {
	began  firn.Position   // of the first event that this run appended
	grown  map[string]bool // streams that this run appended to
	broken string          // the first stream found
}

// grownMax bounds the memory for a file with very many streams; further ones are not looked at.
const grownMax = 1 << 20

func (o *order) appended(writes []firn.Written) {
	if o.began == 0 && len(writes) > 0 {
		o.began, o.grown = writes[0].FirstPosition, map[string]bool{}
	}
	for i := range writes {
		if o.broken == "" && len(o.grown) < grownMax {
			o.grown[strings.Clone(writes[i].Stream)] = true
		}
	}
}

// known takes events that the store had already.
func (o *order) known(writes []firn.Written) {
	for i := range writes {
		if w := &writes[i]; o.broken == "" && w.FirstPosition < o.began && o.grown[w.Stream] {
			o.broken, o.grown = w.Stream, nil
		}
	}
}
