package writer

import (
	"bytes"
	"encoding/binary"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/views/schema"
)

// A sorted pass postpones its writes to the tables that are not in the order of streams. The first
// byte of a record's key says which:
//
//	               rest of the key                            value
//	partialWrite   position, 8 bytes big endian; row's key    the change, a signed byte
//	wordWrite      word; 0x00; row's key                      1 adds, 0 removes
//	pastWrite      see past.Writer.Export
const (
	partialWrite = iota
	wordWrite
	pastWrite
)

func (b *build) flushPast() error {
	if b.pass == nil {
		return b.past.Flush()
	}
	return b.past.Export(pastWrite, b.pass.writes.Add)
}

// addPartial records that a partial row came (1) or went (-1).
func (b *build) addPartial(at firn.Position, key string, change int64) error {
	if b.pass == nil {
		return b.storePartial(at, key, change)
	}
	return b.pass.writes.Add(append(binary.BigEndian.AppendUint64([]byte{partialWrite}, uint64(at)), key...), []byte{byte(change)})
}

func (b *build) storePartial(at firn.Position, key string, change int64) error {
	return b.db.Run(b.Statement("INSERT INTO #partials VALUES (?, ?, ?)"), at, key, change)
}

func (b *build) writeWord(c wordChange) error {
	if b.pass == nil {
		return b.storeWord(c)
	}
	return b.pass.writes.Add(append([]byte{wordWrite}, c.word+"\x00"+c.key...), []byte{byte(schema.Bool(c.adds))})
}

// writeSorted does the next postponed writes.
func (b *build) writeSorted() error {
	p := b.pass
	for n := 0; n < strideMax && p.writing.Valid() && b.past.Buffered() < versionsBytesMax; n++ {
		if err := b.writeRecord(p.writing.Record()); err != nil {
			return err
		}
		if err := p.writing.Next(); err != nil {
			return err
		}
	}
	if !p.writing.Valid() {
		p.writes.Close()
		p.writing, p.hasWrites = nil, false
	}
	return b.past.Flush()
}

func (b *build) writeRecord(key, value []byte) error {
	switch kind, rest := key[0], key[1:]; kind {
	case partialWrite:
		return b.storePartial(firn.Position(binary.BigEndian.Uint64(rest)), string(rest[8:]), int64(int8(value[0])))
	case wordWrite:
		i := bytes.LastIndexByte(rest, 0) // no stream's name has one
		return b.storeWord(wordChange{string(rest[:i]), string(rest[i+1:]), value[0] == 1})
	default:
		b.past.Import(rest, value)
		return nil
	}
}
