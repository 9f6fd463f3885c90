package wire

import (
	"iter"
	"reflect"
)

// TaggedLayouts yields the layout of each message that is sent as its tags say.
func TaggedLayouts() iter.Seq2[Kind, *Layout] {
	return func(yield func(Kind, *Layout) bool) {
		for _, k := range Kinds() {
			m := New(k)
			if _, ok := m.(handWritten); (!ok || k == KindErase) && !yield(k, LayoutOf(reflect.TypeOf(m).Elem())) {
				return
			}
		}
	}
}
