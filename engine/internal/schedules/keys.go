package schedules

import (
	"encoding/binary"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
)

// The keys. Numbers are big endian. "set" is the position at which a schedule was set.
//
//	w f | set u64 | end u64           a recurring schedule before the firing that ended at a position
//	w h | set u64                     a Schedule whose key was used again
//	w i | id 16 B                     the receipt of an operation
//	w k | key                         the latest Schedule with the key
//	w m                               the Totals
//	w o | state u8 | rank u64 | key   the order of those in k: by due time if pending, else by position
//	w p | set u64 | 0                 the writes of a schedule
//	w p | set u64 | 1                 the message that says why they were not appended
//	w r                               the Review that is under way
//
// "key" is the stored key of a schedule; see shared_key.go.
const (
	kindFiring   = 'f'
	kindReplaced = 'h'
	kindReceipt  = 'i'
	kindLatest   = 'k'
	kindTotals   = 'm'
	kindOrder    = 'o'
	kindPayload  = 'p'
	kindReview   = 'r'

	kindBytes    = 2
	orderBytes   = kindBytes + 1 + 8 // before the key
	firingBytes  = kindBytes + 8 + 8
	payloadBytes = kindBytes + 8 + 1
)

func prefix(kind byte) []byte { return append(make([]byte, 0, 48), keys.PrefixSchedule, kind) }

func numbered(kind byte, set firn.Position) []byte {
	return binary.BigEndian.AppendUint64(prefix(kind), uint64(set))
}

func replacedKey(set firn.Position) []byte { return numbered(kindReplaced, set) }
func receiptKey(id firn.ID) []byte         { return append(prefix(kindReceipt), id[:]...) }
func latestKey(key string) []byte          { return append(prefix(kindLatest), key...) }
func writesKey(set firn.Position) []byte   { return append(numbered(kindPayload, set), 0) }
func reasonKey(set firn.Position) []byte   { return append(numbered(kindPayload, set), 1) }

func firingKey(set, end firn.Position) []byte {
	return binary.BigEndian.AppendUint64(numbered(kindFiring, set), uint64(end))
}

func firingPositions(key []byte) (set, end firn.Position) {
	return firn.Position(binary.BigEndian.Uint64(key[kindBytes:])), firn.Position(binary.BigEndian.Uint64(key[kindBytes+8:]))
}

// PayloadRange returns the bounds of the writes and reasons of the schedules that were set from
// first to last.
func PayloadRange(first, last firn.Position) (lower, upper []byte) {
	return numbered(kindPayload, first), append(numbered(kindPayload, last), 2)
}

func orderPrefix(state firn.ScheduleState) []byte { return append(prefix(kindOrder), byte(state)) }

func orderKey(state firn.ScheduleState, rank uint64, key string) []byte {
	return append(binary.BigEndian.AppendUint64(orderPrefix(state), rank), key...)
}

// dueRank flips the sign, so that times before 1970 sort first.
func dueRank(micros int64) uint64 { return uint64(micros) ^ 1<<63 }

func (s *Schedule) orderKey() []byte {
	if s.State == firn.SchedulePending {
		return orderKey(s.State, dueRank(s.Due), s.Key)
	}
	return orderKey(s.State, uint64(s.Ended), s.Key)
}
