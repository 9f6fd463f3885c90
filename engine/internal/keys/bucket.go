package keys

import "github.com/firndb/firn/internal/encoding/codec"

// BucketRecord is what a cluster remembers about its bucket.
//
//	m bucket   version 1 | index, term, term end: uvarint each | data: uvarint length, bytes
type BucketRecord struct {
	Index, Term uint64 // of the entry that has set it; 0: there is no record
	TermEnd     uint64 // the index of that term's last command; 0: no later term has one yet
	Data        string
}

// Append appends the value of m bucket.
func (b *BucketRecord) Append(dst []byte) []byte {
	return codec.AppendBytes(appendNumbers(dst, b.Index, b.Term, b.TermEnd), b.Data)
}

// ParseBucketRecord parses the value of m bucket.
func ParseBucketRecord(key, value []byte) (BucketRecord, error) {
	r := ReadValue(value)
	b := BucketRecord{Index: r.Uvarint(), Term: r.Uvarint(), TermEnd: r.Uvarint(), Data: string(r.Bytes())}
	if !r.Done() || b.Index == 0 {
		return BucketRecord{}, DamagedValue(key, value)
	}
	return b, nil
}
