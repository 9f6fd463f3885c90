package groups

import (
	"bytes"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/engine/record"
)

// HeldBy returns the aside that holds a stream, if there is one.
func HeldBy(db pebbledb.Reader, group, stream string) (holder command.Aside, found bool, err error) {
	key := AppendHolderKey(nil, group, stream)
	value, err := pebbledb.Get(db, key)
	if value == nil || err != nil {
		return holder, false, pebbledb.WrapDamage(err)
	}
	state, p, err := ParseHolder(key, value)
	if err != nil {
		return holder, false, err
	}
	holder, found, err = aside(db, AppendAsideKey(nil, group, state, p, stream))
	return holder, found && holder.Holds, err
}

func aside(db pebbledb.Reader, key []byte) (a command.Aside, found bool, err error) {
	value, err := pebbledb.Get(db, key)
	if value == nil || err != nil {
		return a, false, pebbledb.WrapDamage(err)
	}
	a, err = ParseAside(key, value)
	return a, err == nil, err
}

// Page is one page of a group's asides.
type Page struct {
	Asides []command.Aside
	Stale  []command.Aside // only from AsidesDue: entries whose aside no longer exists
	Next   []byte          // start of the next page, which may be empty; nil: this was the last one
}

// Asides returns at most limit of a group's asides in a state, in order of
// position. from is nil, or the Next of an earlier page.
func Asides(db pebbledb.Reader, group string, state command.AsideState, from []byte, limit int) (page Page, err error) {
	return asidesUnder(db, appendAsidePrefix(nil, group, state), from, limit)
}

func asidesUnder(db pebbledb.Reader, lower, from []byte, limit int) (page Page, err error) {
	err = fill(db, &page, lower, keys.PrefixEnd(lower), from, limit, func(key, value []byte) error {
		a, err := ParseAside(key, value)
		page.Asides = append(page.Asides, a)
		return err
	})
	return page, err
}

// Queue returns the first queued asides of a stream from a position on, in order.
func Queue(db pebbledb.Reader, group, stream string, from firn.Position, limit int) (Page, error) {
	first := AppendKeyOf(nil, group, &command.Aside{State: command.AsideQueued, Stream: []byte(stream), Position: from})
	return asidesUnder(db, appendQueuePrefix(nil, group, stream), first, limit)
}

// Find returns the stored aside with the state, position, stream and Queued of another.
func Find(db pebbledb.Reader, group string, like *command.Aside) (_ command.Aside, found bool, _ error) {
	return aside(db, AppendKeyOf(nil, group, like))
}

// ReadProgress returns the stored progress of a group.
func ReadProgress(db pebbledb.Reader, group string) (*Progress, error) {
	key := ProgressKey(group)
	value, err := pebbledb.Get(db, key)
	if err != nil {
		return nil, pebbledb.WrapDamage(err)
	}
	if value == nil {
		return nil, firn.Errorf(firn.ErrNotFound, "there is no group %.128q", group)
	}
	return ParseProgress(key, value)
}

// AsidesFrom returns the start of the page that begins at a position.
func AsidesFrom(group string, state command.AsideState, p firn.Position) []byte {
	return AppendAsideKey(nil, group, state, p, "")
}

// AsidesDue returns at most limit of a group's asides that are due at a moment,
// in order of their time.
func AsidesDue(db pebbledb.Reader, group string, at time.Time, from []byte, limit int) (page Page, err error) {
	lower := append(appendPrefix(nil, group), kindDue)
	upper := AppendDueKey(nil, group, uint64(record.Micros(at))+1, 0, "")
	err = fill(db, &page, lower, upper, from, limit, func(key, _ []byte) error {
		var due command.Aside
		if _, rest, ok := parseKey(key); !ok || !parseDueKey(rest, &due) {
			return keys.DamagedValue(key, nil)
		}
		a, found, err := aside(db, AppendKeyOf(nil, group, &due))
		if found && a.Due == due.Due {
			page.Asides = append(page.Asides, a)
		} else if !found {
			page.Stale = append(page.Stale, due)
		}
		return err
	})
	return page, err
}

// NextDue returns when the next aside after a moment is due. ok is false if
// there is none.
func NextDue(db pebbledb.Reader, group string, after time.Time) (due time.Time, ok bool, err error) {
	prefix := append(appendPrefix(nil, group), kindDue)
	it, err := pebbledb.PrefixIter(db, keys.PrefixGroup)
	if err != nil {
		return due, false, err
	}
	defer it.Close()
	if !it.SeekGE(AppendDueKey(nil, group, uint64(record.Micros(after))+1, 0, "")) || !bytes.HasPrefix(it.Key(), prefix) {
		return due, false, pebbledb.WrapDamage(it.Error())
	}
	var a command.Aside
	if _, rest, isKey := parseKey(it.Key()); !isKey || !parseDueKey(rest, &a) {
		return due, false, keys.DamagedValue(it.Key(), nil)
	}
	return record.Time(int64(a.Due)), true, nil
}

// fill visits at most limit keys of a range.
func fill(db pebbledb.Reader, page *Page, lower, upper, from []byte, limit int, visit func(key, value []byte) error) error {
	if from != nil {
		lower = from
	}
	it, err := db.NewIter(&pebbledb.IterOptions{LowerBound: lower, UpperBound: upper})
	if err != nil {
		return err
	}
	defer it.Close()
	for ok := it.First(); ok; ok = it.Next() {
		value, err := it.ValueAndErr()
		if err == nil {
			err = visit(it.Key(), value)
		}
		if err != nil {
			return pebbledb.WrapDamage(err)
		}
		if limit--; limit == 0 { // looking for the next key could step over many deleted ones
			page.Next = append(bytes.Clone(it.Key()), 0)
			break
		}
	}
	return pebbledb.WrapDamage(it.Error())
}
