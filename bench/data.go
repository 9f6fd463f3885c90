package bench

import (
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"hash/crc32"
	"math/rand/v2"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/record"
)

// EventType is the type of every event written here.
const EventType = "OrderPlaced"

const (
	samplesMax      = 1 << 16
	samplesBytesMax = 16 << 20

	noteStart    = `"note":"`
	checkStart   = `","check":"`
	checkBytes   = len(`01234567"}`)
	objectMinLen = len(`{`+noteStart+checkStart) + checkBytes
)

// Samples is the data of the events: seeded orders in JSON, each with its own ids, names, amounts
// and note. They are made in advance, so that making them is not measured, and are used in turn.
// There are many more than a store compresses together.
//
// An order ends with the CRC-32 of what precedes it, as 8 hexadecimal digits and `"}`. A size
// without room for that gives a number.
type Samples struct {
	size  int
	all   func() []byte
	taken atomic.Uint64
}

// samplesBySize maps a size to the func() []byte that returns its samples. Making them takes
// longer than a short run, so all runs of a process share them.
var samplesBySize sync.Map

// NewSamples returns the samples that have size bytes each.
func NewSamples(size int) *Samples {
	all, _ := samplesBySize.LoadOrStore(size, sync.OnceValue(func() []byte { return makeSamples(size) }))
	return &Samples{size: size, all: all.(func() []byte)}
}

func makeSamples(size int) []byte {
	random := rand.New(rand.NewPCG(2, 71))
	count := min(samplesMax, samplesBytesMax/size)
	all := make([]byte, 0, count*size)
	for range count {
		all = appendOrder(all, random, size)
	}
	return all
}

// Bytes returns all samples, one after the other. The caller must not change them.
func (s *Samples) Bytes() []byte { return s.all() }

// Next returns the next sample. The caller must not change it.
func (s *Samples) Next() []byte {
	all := s.all()
	at := int((s.taken.Add(1)-1)%uint64(len(all)/s.size)) * s.size
	return all[at : at+s.size : at+s.size]
}

// one returns the first sample without making the others.
func (s *Samples) one() []byte { return appendOrder(nil, rand.New(rand.NewPCG(2, 71)), s.size) }

// intact reports whether data has the size of a sample and the right checksum.
func (s *Samples) intact(data []byte) bool {
	if len(data) != s.size || s.size < objectMinLen {
		return len(data) == s.size
	}
	var check [checkBytes]byte
	body := len(data) - checkBytes
	return string(appendCheck(check[:0], data[:body])) == string(data[body:])
}

func appendCheck(b, body []byte) []byte {
	var sum [4]byte
	binary.BigEndian.PutUint32(sum[:], crc32.ChecksumIEEE(body))
	return append(hex.AppendEncode(b, sum[:]), `"}`...)
}

var (
	givenNames = strings.Fields("Ada Amir Bea Carlos Chen Dana Elif Emma Femi Hana Ivan Jonas Lena Mateo Noor Priya")
	surnames   = strings.Fields("Berg Costa Dubois Garcia Haddad Ito Kim Kowalski Meyer Novak Okafor Patel Rossi Silva Smith Wang")
	cities     = strings.Fields("Austin Bergen Cork Denver Ghent Graz Kyoto Lagos Leeds Lille Lyon Malmo Osaka Perth Porto Turin")
	noteWords  = strings.Fields(`after at back before bell box call deliver door evening floor fragile friday front garage gate
		gift invoice leave monday neighbour noon office parcel please porch reception ring second the twice with`)
)

// appendOrder appends size bytes of JSON: the members that fit, and a note that fills the rest.
func appendOrder(b []byte, random *rand.Rand, size int) []byte {
	if size < objectMinLen {
		for range size {
			b = append(b, byte('1'+random.IntN(9)))
		}
		return b
	}
	oneOf := func(words []string) string { return words[random.IntN(len(words))] }
	start := len(b)
	noteEnd := start + size - len(checkStart) - checkBytes
	b = append(b, '{')
	for _, member := range []string{
		fmt.Sprintf(`"order":"%016x%016x",`, random.Uint64(), random.Uint64()),
		fmt.Sprintf(`"customer":%d,"name":"%s %s",`, random.IntN(10_000_000), oneOf(givenNames), oneOf(surnames)),
		fmt.Sprintf(`"sku":"A-%05d","quantity":%d,"cents":%d,`, random.IntN(100_000), 1+random.IntN(9), random.IntN(50_000)),
		fmt.Sprintf(`"city":"%s","due":"2026-%02d-%02d",`, oneOf(cities), 1+random.IntN(12), 1+random.IntN(28)),
	} {
		if len(b)+len(member)+len(noteStart) <= noteEnd {
			b = append(b, member...)
		}
	}
	for b = append(b, noteStart...); len(b) < noteEnd; {
		b = append(append(b, oneOf(noteWords)...), ' ')
	}
	b = append(b[:noteEnd], checkStart...)
	return appendCheck(b, b[start:])
}

// logged returns the records of so many events of one append, as Firn logs
// them: what the floors move.
func (b *bench) logged(events int) (records []byte) {
	stream, one := b.written.newName(), b.data.one()
	for i := range events {
		records = append(records, record.Encode(&firn.Event{
			Stream: stream, Revision: firn.Revision(i), Position: firn.Position(1_000_000 + i), Time: time.Now(),
			ID: firn.NewID(), Type: EventType, ContentType: firn.JSON, Data: one,
			Index: uint32(i), Count: uint32(events),
		})...)
	}
	return records
}
