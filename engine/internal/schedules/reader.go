package schedules

import (
	"bytes"
	"errors"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/internal/encoding/codec"
)

// Reader reads the schedules as they were when it was opened.
type Reader struct {
	db      pebbledb.Reader
	it      pebbledb.Iterator
	written map[string][]byte // by a writer since then; nil: removed
}

// Read calls use with a reader.
func Read(db pebbledb.Reader, use func(*Reader) error) error {
	r, err := open(db)
	if err != nil {
		return err
	}
	defer r.it.Close() // its errors were reported where they happened
	return pebbledb.WrapDamage(use(r))
}

func open(db pebbledb.Reader) (*Reader, error) {
	it, err := db.NewIter(&pebbledb.IterOptions{
		LowerBound: []byte{keys.PrefixSchedule}, UpperBound: []byte{keys.PrefixSchedule + 1},
		UseL6Filters: true, // most ids and keys that are looked up are new
	})
	return &Reader{db: db, it: it}, err
}

// get returns a copy of a value, or nil if there is none.
func (r *Reader) get(key []byte) ([]byte, error) {
	if value, ok := r.written[string(key)]; ok {
		return value, nil
	}
	if !r.it.SeekPrefixGE(key) {
		return nil, r.it.Error()
	}
	value, err := r.it.ValueAndErr()
	return append([]byte{}, value...), err
}

// load parses the value of a key. The result is zero if there is none.
func load[T any](r *Reader, key []byte, read func(*codec.Reader) T) (none T, err error) {
	value, err := r.get(key)
	if value == nil || err != nil {
		return none, err
	}
	return parse(key, value, read)
}

// errEnough ends a scan.
var errEnough = errors.New("enough")

// scan visits a range of keys, without what was written since the reader was opened. If
// visit returns errEnough, next is the key that it was called with.
func (r *Reader) scan(from, end []byte, visit func(key, value []byte) error) (next []byte, err error) {
	if bytes.Compare(from, end) >= 0 {
		return nil, nil
	}
	it, err := pebbledb.CloneRange(r.db, r.it, from, end)
	if err != nil {
		return nil, err
	}
	defer it.Close()
	for ok := it.First(); ok; ok = it.Next() {
		value, err := it.ValueAndErr()
		if err == nil {
			err = visit(it.Key(), value)
		}
		if errors.Is(err, errEnough) {
			return bytes.Clone(it.Key()), nil
		} else if err != nil {
			return nil, err
		}
	}
	return nil, it.Error()
}

// Totals returns the totals.
func (r *Reader) Totals() (Totals, error) { return load(r, prefix(kindTotals), readTotals) }

// Latest returns the latest schedule with a stored key, or nil.
func (r *Reader) Latest(key string) (*Schedule, error) { return load(r, latestKey(key), readSchedule) }

// setAt returns the schedule with a key that was set at a position; nil for position 0.
func (r *Reader) setAt(key string, set firn.Position) (*Schedule, error) {
	if set == 0 {
		return nil, nil
	}
	s, err := r.Latest(key)
	if s != nil && s.Set != set {
		s, err = load(r, replacedKey(set), readSchedule)
	}
	if s == nil && err == nil {
		err = missing(key, replacedKey(set))
	}
	return s, err
}

// ordered returns the schedule that an o key lists.
func (r *Reader) ordered(key []byte) (*Schedule, error) {
	if len(key) <= orderBytes {
		return nil, keys.DamagedKey(key)
	}
	s, err := r.Latest(string(key[orderBytes:]))
	if err == nil && (s == nil || !bytes.Equal(s.orderKey(), key)) {
		return nil, keys.DamagedKey(key)
	}
	return s, err
}

func missing(schedule string, key []byte) error {
	return firn.Errorf(firn.ErrDamaged, "the schedule %.128q lacks the key %q; restore this node from another replica or a backup", schedule, key)
}

func (r *Reader) writes(s *Schedule) ([]command.Write, error) {
	return load(r, writesKey(s.Set), command.ReadScheduled)
}

// Show is [firn.Scheduler].Schedule.
func (r *Reader) Show(c Caller, key string) (firn.ScheduleInfo, error) {
	found, err := r.find(c, &firn.ScheduleOp{Key: key}, func(string) bool { return false })
	if err != nil {
		return firn.ScheduleInfo{}, err
	}
	s := found.Schedule
	if s == nil {
		return firn.ScheduleInfo{}, firn.ScheduleNotFound(key)
	}
	return r.infoWithWrites(s)
}

// ShowKept is like Show, for a schedule that a search has found. ok is false if it has ended since.
func (r *Reader) ShowKept(k *Kept) (info firn.ScheduleInfo, ok bool, err error) {
	s, err := r.Latest(k.Key)
	if err != nil || !s.open() {
		return info, false, err
	}
	info, err = r.infoWithWrites(s)
	return info, true, err
}

func (r *Reader) infoWithWrites(s *Schedule) (firn.ScheduleInfo, error) {
	info, err := r.info(s)
	if err != nil {
		return info, err
	}
	writes, err := r.writes(s)
	if err == nil {
		info.Writes, err = command.DecodeScheduled(writes)
	}
	return info, err
}

func (r *Reader) info(s *Schedule) (firn.ScheduleInfo, error) {
	info := s.info()
	if s.Reason == 0 {
		return info, nil
	}
	message, err := load(r, reasonKey(s.Set), readText)
	if message == "" {
		message = s.Reason.String() + "; the details were removed with the events"
	}
	info.Reason = &firn.Error{Kind: s.Reason, Message: message}
	return info, err
}
