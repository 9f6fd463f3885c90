package command

import (
	"encoding/binary"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/codec"
)

// DefineAll makes several changes of definitions: all or none. It is refused if the definitions of
// [PlannedClasses] are no longer those of a position. That is so if one is newer, or if there are fewer.
//
//	planned  uvarint, a position
//	in force uvarint, how many definitions of these classes there were then
//	changes  uvarint count, then each as the body of a Define
type DefineAll struct {
	Planned firn.Position
	InForce uint64
	Changes []Define
}

// PlannedClasses returns the classes whose definitions depend on each other.
func PlannedClasses() []Class { return []Class{ClassFold, ClassUpcaster, ClassSchema, ClassView} }

func (*DefineAll) kind() Kind { return KindDefineAll }

func (d *DefineAll) appendBody(dst []byte) []byte {
	dst = binary.AppendUvarint(binary.AppendUvarint(dst, uint64(d.Planned)), d.InForce)
	dst = binary.AppendUvarint(dst, uint64(len(d.Changes)))
	for i := range d.Changes {
		dst = d.Changes[i].appendBody(dst)
	}
	return dst
}

func (d *DefineAll) parseBody(r *codec.Reader) {
	d.Planned, d.InForce = firn.Position(r.Uvarint()), r.Uvarint()
	for n := r.Count(); n > 0 && r.Failed == ""; n-- {
		var change Define
		change.parseBody(r)
		d.Changes = append(d.Changes, change)
	}
}
