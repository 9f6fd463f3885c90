package record

import (
	"bytes"
	"encoding/binary"
	"hash/crc32"
	"time"
	"unicode/utf8"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/codec"
)

// The client part of a record:
//
//	version        1 byte, 1
//	flags          1 byte, which of the optional parts below are there
//	id             16 bytes
//	schema         uvarint, at most 32 bits
//	type           uvarint length, bytes
//	content type   uvarint length, bytes      flag 0x01; without it application/json
//	correlation    uvarint length, bytes      flag 0x02
//	causation      uvarint length, bytes      flag 0x04
//	occurred       varint, µs since 1970      flag 0x08
//	metadata       uvarint length, bytes      flag 0x10
//	data           uvarint length, bytes
//	fields         uvarint count, then each   flag 0x20
//	               uvarint number, uvarint length, bytes; numbers grow
//	               1: the tags, see Tags
//	               2: one byte, 1: the event was erased
//	               3: the command that it begins, see CommandMark
//	checksum       4 bytes, little endian, CRC32C of all of the above
//
// A present field is never empty, and occurred is never the zero time (the
// first moment of the year 1), which means "not set". Numbers use their
// shortest form, and a reader refuses unknown flags. So each draft has exactly
// one encoding, and two drafts are equal exactly if their bytes are.
const (
	draftVersion = 1

	flagContentType = 0x01
	flagCorrelation = 0x02
	flagCausation   = 0x04
	flagOccurred    = 0x08
	flagMetadata    = 0x10
	flagFields      = 0x20
	flagsKnown      = 0x3f

	draftBytesMin = 1 + 1 + 16 + 1 + 1 + 1 + 4
	checksumBytes = 4
)

// unsaid is the zero time, as a record would encode it.
var unsaid = time.Time{}.UnixMicro()

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// Draft is the parsed client part. Its slices point into the parsed bytes.
type Draft struct {
	ID            firn.ID
	Schema        uint32
	Type          []byte
	ContentType   []byte // empty: application/json
	CorrelationID []byte
	CausationID   []byte
	Occurred      int64 // µs since 1970, if HasOccurred
	HasOccurred   bool
	Metadata      []byte
	Data          []byte
	Tags          Tags
	Erased        bool
}

// SameContent reports whether two drafts differ in nothing but their ids and trace context.
func (d *Draft) SameContent(other *Draft) bool {
	return d.Schema == other.Schema && d.HasOccurred == other.HasOccurred && d.Occurred == other.Occurred &&
		bytes.Equal(d.Type, other.Type) && bytes.Equal(d.ContentType, other.ContentType) &&
		bytes.Equal(d.CorrelationID, other.CorrelationID) && bytes.Equal(d.CausationID, other.CausationID) &&
		bytes.Equal(d.Tags, other.Tags) && bytes.Equal(d.Data, other.Data) && firn.SameMetadata(d.Metadata, other.Metadata)
}

// RepeatedBy is like SameContent, but a repetition that has neither a correlation nor a causation id
// matches whatever ids d has.
func (d *Draft) RepeatedBy(repetition *Draft) bool {
	again := *repetition
	if len(again.CorrelationID) == 0 && len(again.CausationID) == 0 {
		again.CorrelationID, again.CausationID = d.CorrelationID, d.CausationID
	}
	return d.SameContent(&again)
}

// AppendDraft appends the client part of a record for d. The draft must have an
// ID and pass [CheckDraft].
func AppendDraft(dst []byte, d *firn.Draft) []byte { return appendDraft(dst, d, false) }

func appendDraft(dst []byte, d *firn.Draft, erased bool) []byte {
	start := len(dst)
	var flags byte
	contentType := d.ContentType
	if contentType == firn.JSON {
		contentType = ""
	}
	for _, part := range []struct {
		given bool
		flag  byte
	}{
		{contentType != "", flagContentType},
		{d.CorrelationID != "", flagCorrelation},
		{d.CausationID != "", flagCausation},
		{!d.Occurred.IsZero(), flagOccurred},
		{len(d.Metadata) > 0, flagMetadata},
		{len(d.Tags) > 0 || erased, flagFields},
	} {
		if part.given {
			flags |= part.flag
		}
	}
	dst = append(dst, draftVersion, flags)
	dst = append(dst, d.ID[:]...)
	dst = binary.AppendUvarint(dst, uint64(d.Schema))
	dst = codec.AppendBytes(dst, d.Type)
	if flags&flagContentType != 0 {
		dst = codec.AppendBytes(dst, contentType)
	}
	if flags&flagCorrelation != 0 {
		dst = codec.AppendBytes(dst, d.CorrelationID)
	}
	if flags&flagCausation != 0 {
		dst = codec.AppendBytes(dst, d.CausationID)
	}
	if flags&flagOccurred != 0 {
		dst = binary.AppendVarint(dst, d.Occurred.UnixMicro())
	}
	if flags&flagMetadata != 0 {
		dst = codec.AppendBytes(dst, d.Metadata)
	}
	dst = codec.AppendBytes(dst, d.Data)
	if flags&flagFields != 0 {
		dst = appendFields(dst, d.Tags, erased)
	}
	return binary.LittleEndian.AppendUint32(dst, crc32.Checksum(dst[start:], castagnoli))
}

// CheckDraft returns what is wrong with a draft, or nil. It accepts the zero
// ID, because the caller creates an ID before it encodes the draft.
func CheckDraft(d *firn.Draft) error {
	if err := firn.CheckTags(d.Tags); err != nil {
		return err
	}
	if err := checkReserved(d.Type); err != nil {
		return err
	}
	return checkFields(d.Type, d.ContentType, d.CorrelationID, d.CausationID, len(d.Data)+len(d.Metadata))
}

// Check returns what is wrong with a parsed draft from a client, or nil. For its tags
// see [Tags.Check].
func (d *Draft) Check() error {
	if err := checkReserved(d.Type); err != nil {
		return err
	}
	return d.CheckAnyType()
}

// CheckAnyType is like Check, but accepts every type that begins with '$'.
func (d *Draft) CheckAnyType() error {
	if d.ID.IsZero() {
		return firn.Errorf(firn.ErrInvalid, "a draft of type %.64q has no id", d.Type)
	}
	return checkFields(d.Type, d.ContentType, d.CorrelationID, d.CausationID, len(d.Data)+len(d.Metadata))
}

func checkReserved[T string | []byte](typ T) error {
	if len(typ) > 0 && typ[0] == '$' && string(typ) != firn.TypeLink && string(typ) != firn.TypeStreamLink {
		return firn.Errorf(firn.ErrInvalid, "the type %.64q begins with '$'; such types are the system's", string(typ))
	}
	return nil
}

func checkFields[T string | []byte](typ, contentType, correlation, causation T, payloadBytes int) error {
	if len(typ) == 0 {
		return firn.Errorf(firn.ErrInvalid, "an event needs a type, of 1 to %d bytes", firn.TypeBytesMax)
	}
	if err := checkText("type", typ, firn.TypeBytesMax); err != nil {
		return err
	}
	if err := checkText("content type", contentType, firn.ContentTypeMax); err != nil {
		return err
	}
	if err := checkText("correlation id", correlation, firn.TraceBytesMax); err != nil {
		return err
	}
	if err := checkText("causation id", causation, firn.TraceBytesMax); err != nil {
		return err
	}
	if payloadBytes > firn.EventBytesMax {
		return firn.Errorf(firn.ErrTooLarge, "an event of type %.64q has %d bytes of data and metadata; at most %d are allowed",
			string(typ), payloadBytes, firn.EventBytesMax)
	}
	return nil
}

func checkText[T string | []byte](name string, value T, bytesMax int) error {
	if len(value) > bytesMax {
		return firn.Errorf(firn.ErrTooLarge, "the %s has %d bytes; at most %d are allowed", name, len(value), bytesMax)
	}
	ascii := true
	for i := range len(value) {
		c := value[i]
		if c < ' ' || c == 0x7f {
			return firn.Errorf(firn.ErrInvalid, "the %s %.64q has a control character at byte %d", name, string(value), i)
		}
		ascii = ascii && c < utf8.RuneSelf
	}
	if !ascii && !utf8.ValidString(string(value)) {
		return firn.Errorf(firn.ErrInvalid, "the %s %.64q is not UTF-8", name, string(value))
	}
	return nil
}

// ParseDraft parses the client part of a record and verifies the checksum. It
// accepts exactly the format of AppendDraft, plus further fields. The error is
// ErrInvalid. If the bytes come from the disk, the caller converts it to
// ErrDamaged.
func ParseDraft(b []byte) (Draft, error) { return parseDraft(b, true) }

// PeekDraft parses the client part of a whole record, and verifies no checksum. It is for
// indexes, whose readers verify the records that they find.
func PeekDraft(stored []byte) (Draft, error) { return parseDraft(skipNode(stored), false) }

func parseDraft(b []byte, verify bool) (d Draft, _ error) {
	if len(b) < draftBytesMin {
		return d, firn.Errorf(firn.ErrInvalid, "a record of %d bytes is cut short; the least is %d", len(b), draftBytesMin)
	}
	if b[0] != draftVersion {
		return d, firn.Errorf(firn.ErrUnsupported, "a record of version %d; this release knows version %d", b[0], draftVersion)
	}
	flags := b[1]
	if flags&^flagsKnown != 0 {
		return d, firn.Errorf(firn.ErrUnsupported, "a record with unknown flags 0x%02x", flags&^flagsKnown)
	}
	body := b[:len(b)-checksumBytes]
	if verify {
		if sum, actual := binary.LittleEndian.Uint32(b[len(body):]), crc32.Checksum(body, castagnoli); actual != sum {
			return d, firn.Errorf(firn.ErrInvalid, "a record's checksum is %08x, its bytes give %08x", sum, actual)
		}
	}
	copy(d.ID[:], b[2:18])
	r := codec.Reader{Rest: body[18:]}
	d.Schema = r.Uvarint32()
	d.Type = r.Bytes()
	if flags&flagContentType != 0 {
		d.ContentType = readPresent(&r, "content type")
	}
	if flags&flagCorrelation != 0 {
		d.CorrelationID = readPresent(&r, "correlation id")
	}
	if flags&flagCausation != 0 {
		d.CausationID = readPresent(&r, "causation id")
	}
	if flags&flagOccurred != 0 {
		d.Occurred, d.HasOccurred = r.Varint(), true
		if d.Occurred == unsaid {
			r.Fail("occurred (empty)")
		}
	}
	if flags&flagMetadata != 0 {
		d.Metadata = readPresent(&r, "metadata")
	}
	d.Data = r.Bytes()
	if flags&flagFields != 0 {
		d.Tags, d.Erased = readFields(&r)
	}
	if string(d.ContentType) == firn.JSON {
		r.Fail("content type")
	}
	if !r.Done() {
		return Draft{}, firn.Errorf(firn.ErrInvalid, "a record of %d bytes is malformed at its %s", len(b), r.Failed)
	}
	return d, nil
}

// The numbers of the fields.
const (
	fieldTags    = 1
	fieldErased  = 2
	fieldCommand = 3
)

const erasedField = "\x01"

// appendFields appends the numbered fields, of which there must be one.
func appendFields(dst []byte, tags []string, erased bool) []byte {
	count := len(dst)
	dst = append(dst, 0)
	if len(tags) > 0 {
		dst[count]++
		dst = appendTags(append(dst, fieldTags), tags)
	}
	if erased {
		dst[count]++
		dst = codec.AppendBytes(append(dst, fieldErased), erasedField)
	}
	return dst
}

// readFields reads the numbered fields. Their numbers must ascend. Unknown ones do not
// change what the event means to this release.
func readFields(r *codec.Reader) (tags Tags, erased bool) {
	count := r.Uvarint()
	if count == 0 || count > uint64(len(r.Rest)) {
		r.Fail("fields")
	}
	for last := uint64(0); count > 0 && r.Failed == ""; count-- {
		number := r.Uvarint()
		if number <= last {
			r.Fail("fields")
		}
		last = number
		if field := r.Bytes(); number == fieldTags {
			tags = field
		} else if number == fieldErased {
			erased = string(field) == erasedField
		}
	}
	return tags, erased
}

// Micros returns a time as records store it: µs since 1970.
func Micros(t time.Time) int64 { return t.UnixMicro() }

// Time is the inverse of Micros, in UTC.
func Time(micros int64) time.Time { return time.UnixMicro(micros).UTC() }

// readPresent reads bytes that must not be empty, because their flag is set.
func readPresent(r *codec.Reader, what string) []byte {
	b := r.Bytes()
	if len(b) == 0 {
		r.Fail(what + " (empty)")
	}
	return b
}
