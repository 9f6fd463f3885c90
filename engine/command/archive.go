package command

import (
	"encoding/binary"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/codec"
)

// Object describes the object that holds an archived layer.
//
//	name      uvarint length, bytes
//	id        8 bytes
//	bytes     uvarint
//	index at  uvarint
//	through   uvarint
//	removed   uvarint
type Object struct {
	Name    string // relative to the bucket's prefix. The object's bytes do not depend on it
	ID      uint64 // random. It is part of each checksum, so no other object can pass for this one
	Bytes   int64
	IndexAt int64         // the offset from which on it has the index of its table
	Through firn.Position // it has the effect of all scavenges and erasures up to here
	Removed uint32        // the number of the layer's events that it lacks, because they were scavenged
}

// Append appends the encoded description.
func (o *Object) Append(dst []byte) []byte {
	dst = binary.BigEndian.AppendUint64(codec.AppendBytes(dst, o.Name), o.ID)
	for _, n := range []uint64{uint64(o.Bytes), uint64(o.IndexAt), uint64(o.Through), uint64(o.Removed)} {
		dst = binary.AppendUvarint(dst, n)
	}
	return dst
}

// ReadObject reads what [Object.Append] has written.
func ReadObject(r *codec.Reader) Object {
	return Object{
		Name: string(r.Bytes()), ID: r.Uint64(), Bytes: int64(r.Uvarint()), IndexAt: int64(r.Uvarint()),
		Through: firn.Position(r.Uvarint()), Removed: r.Uvarint32(),
	}
}

// Archive adds the next layer to the archive, or gives an archived layer another object. The
// object that it replaces is retired.
//
//	layer     uvarint
//	term      uvarint
//	object    see Object
//	replaces  uvarint length, bytes
//	erasures  an expectation, as in Append
type Archive struct {
	Layer uint32

	// Term must be that of the entry. So once a later term has begun, an object that is not
	// listed never will be, and may be deleted.
	Term uint64

	Object   Object
	Replaces string           // the name of the layer's object; "": it is the next layer
	Erasures firn.Expectation // of firn.ErasuresStream when the object was written; judged for the next layer only
}

func (*Archive) kind() Kind { return KindArchive }

func (a *Archive) appendBody(dst []byte) []byte {
	dst = binary.AppendUvarint(binary.AppendUvarint(dst, uint64(a.Layer)), a.Term)
	return appendExpectation(codec.AppendBytes(a.Object.Append(dst), a.Replaces), a.Erasures)
}

func (a *Archive) parseBody(r *codec.Reader) {
	a.Layer, a.Term, a.Object = r.Uvarint32(), r.Uvarint(), ReadObject(r)
	a.Replaces, a.Erasures = string(r.Bytes()), readExpectation(r)
}

// ReleaseArchive retires all objects, and has the nodes bring their layers back. It has no body.
type ReleaseArchive struct{}

func (*ReleaseArchive) kind() Kind                   { return KindReleaseArchive }
func (*ReleaseArchive) appendBody(dst []byte) []byte { return dst }
func (*ReleaseArchive) parseBody(*codec.Reader)      {}

// ForgetObjects takes objects off the list of retired ones.
//
//	names  uvarint count, then each: uvarint length, bytes
type ForgetObjects struct{ Names []string }

func (*ForgetObjects) kind() Kind { return KindForgetObjects }

func (f *ForgetObjects) appendBody(dst []byte) []byte {
	dst = binary.AppendUvarint(dst, uint64(len(f.Names)))
	for _, name := range f.Names {
		dst = codec.AppendBytes(dst, name)
	}
	return dst
}

func (f *ForgetObjects) parseBody(r *codec.Reader) {
	for n := r.Count(); n > 0 && r.Failed == ""; n-- {
		f.Names = append(f.Names, string(r.Bytes()))
	}
}
