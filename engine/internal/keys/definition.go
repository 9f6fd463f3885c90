package keys

import (
	"encoding/binary"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/encoding/codec"
)

// Limits of definitions. All definitions in force are kept in memory.
const (
	DefinitionNameMax  = 128      // bytes
	DefinitionBytesMax = 1 << 20  // of one body
	DefinedBytesMax    = 64 << 20 // of all names and bodies in force
)

// Definition is one version of a definition. The caller must not change its
// body.
type Definition struct {
	Class    command.Class
	Name     string
	Version  uint64        // from 1; each change adds one, also a deletion
	Position firn.Position // position of the event that records it
	Time     time.Time
	Actor    string
	Body     []byte // JSON; empty: this version deleted the definition
	Applied  bool   // a DefineAll has made it
}

// The value of d:
//
//	version             1
//	definition version  uvarint
//	time                uvarint, µs since 1970
//	actor               uvarint length, bytes
//	body                uvarint length, bytes
//	applied             the byte 1, only if a DefineAll has made the version
func (d *Definition) Append(dst []byte) []byte {
	dst = binary.AppendUvarint(append(dst, ValueVersion), d.Version)
	dst = binary.AppendUvarint(dst, uint64(record.Micros(d.Time)))
	dst = codec.AppendBytes(codec.AppendBytes(dst, d.Actor), d.Body)
	if d.Applied {
		dst = append(dst, 1)
	}
	return dst
}

// ParseDefinition parses a d key and its value. The body is a copy.
func ParseDefinition(key, value []byte) (d Definition, err error) {
	var ok bool
	d.Class, d.Name, d.Position, ok = ParseDefinedKey(key)
	r := ReadValue(value)
	d.Version, d.Time = r.Uvarint(), record.Time(int64(r.Uvarint()))
	d.Actor, d.Body = string(r.Bytes()), slices.Clone(r.Bytes())
	if d.Applied = len(r.Rest) > 0; d.Applied && r.Byte() != 1 {
		r.Fail("mark")
	}
	if !ok || !r.Done() || d.Version == 0 {
		return Definition{}, DamagedValue(key, value)
	}
	return d, nil
}

func (d *Definition) Size() int { return len(d.Name) + len(d.Body) }

// Event returns the type and the data of the event that records the version.
// The data must be the same on all replicas, byte for byte.
func (d *Definition) Event() (typ string, data []byte) {
	data = fmt.Appendf(nil, `{"class":%q,"name":%q,"version":%d`, d.Class, d.Name, d.Version)
	if d.Applied {
		data = append(data, `,"applied":true`...)
	}
	if len(d.Body) == 0 {
		return "$" + d.Class.String() + "-deleted", append(data, '}')
	}
	return "$" + d.Class.String() + "-defined", append(append(append(data, `,"definition":`...), d.Body...), '}')
}

// DefinitionVersionIn returns the version that an event of the stream of definitions
// records.
func DefinitionVersionIn(data []byte) (uint64, bool) {
	var fields struct {
		Version uint64 `json:"version"`
	}
	err := json.Unmarshal(data, &fields)
	return fields.Version, err == nil
}

// CheckDefinition returns what is wrong with a definition regardless of the
// store's state, or nil. It does not check the meaning of the body, which
// depends on the class.
func CheckDefinition(class command.Class, name string, body []byte) error {
	marks, allowed := "._-", "'.', '_' or '-'"
	if class == command.ClassUser { // the characters that names in certificates need
		marks, allowed = "._-@+", "'.', '_', '-', '@' or '+'"
	}
	odd := func(r rune) bool {
		return !(r >= 'A' && r <= 'Z' || r >= 'a' && r <= 'z' || r >= '0' && r <= '9' || strings.ContainsRune(marks, r))
	}
	switch {
	case !class.Known():
		return firn.Errorf(firn.ErrInvalid, "%d is not a valid definition class; use 1 to %d", class, len(command.Classes()))
	case name == "" || len(name) > DefinitionNameMax || strings.ContainsFunc(name, odd):
		return firn.Errorf(firn.ErrInvalid, "%.140q is not a valid %s name; use 1 to %d letters, digits, %s", name, class, DefinitionNameMax, allowed)
	case len(body) > DefinitionBytesMax:
		return firn.Errorf(firn.ErrTooLarge, "the %s %s is %d bytes; the limit is %d", class, name, len(body), DefinitionBytesMax)
	case len(body) > 0 && !json.Valid(body):
		return firn.Errorf(firn.ErrInvalid, "the %s %s is not JSON", class, name)
	}
	return nil
}
