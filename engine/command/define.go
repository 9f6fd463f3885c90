package command

import (
	"fmt"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/codec"
)

// Define creates, changes or deletes a definition that the whole cluster
// shares.
//
//	actor        uvarint length, bytes
//	id           16 bytes, of the event that will record the change
//	class        1 byte
//	name         uvarint length, bytes
//	expectation  as in Append; an exact one names the definition's version
//	body         uvarint length, bytes of JSON; none: the definition ends
type Define struct {
	Actor  []byte
	ID     firn.ID
	Class  Class
	Name   []byte
	Expect firn.Expectation
	Body   []byte
}

// Class is the kind of a definition.
type Class uint8

// The classes. New ones are only added at the end.
const (
	ClassGroup    Class = 1
	ClassFold     Class = 2
	ClassUpcaster Class = 3
	ClassSchema   Class = 4
	ClassUser     Class = 5

	// Since Version3.
	ClassRole    Class = 6
	ClassRemoval Class = 7 // named after a node that was removed from the cluster
	ClassTags    Class = 8 // named after the key of derived tags whose rules are in force

	ClassView Class = 9 // since VersionViews
)

// classNames are a format: apply stores them in the types of events.
var classNames = [...]string{ClassGroup: "group", ClassFold: "fold", ClassUpcaster: "upcaster", ClassSchema: "schema", ClassUser: "user", ClassRole: "role", ClassRemoval: "removal", ClassTags: "tags", ClassView: "view"}

// Classes returns all classes, in order of number.
func Classes() []Class {
	var all []Class
	for c := ClassGroup; c.Known(); c++ {
		all = append(all, c)
	}
	return all
}

// Known reports whether this release knows the class.
func (c Class) Known() bool { return c > 0 && int(c) < len(classNames) }

// String returns the class's name as used in JSON.
func (c Class) String() string {
	if c.Known() {
		return classNames[c]
	}
	return fmt.Sprintf("class-%d", uint8(c))
}

func (*Define) kind() Kind { return KindDefine }

func (d *Define) appendBody(dst []byte) []byte {
	dst = codec.AppendBytes(dst, d.Actor)
	dst = append(dst, d.ID[:]...)
	dst = append(dst, byte(d.Class))
	dst = codec.AppendBytes(dst, d.Name)
	dst = appendExpectation(dst, d.Expect)
	return codec.AppendBytes(dst, d.Body)
}

func (d *Define) parseBody(r *codec.Reader) {
	d.Actor = r.Bytes()
	copy(d.ID[:], r.Take(len(d.ID)))
	d.Class = Class(r.Byte())
	d.Name = r.Bytes()
	d.Expect = readExpectation(r)
	d.Body = r.Bytes()
}
