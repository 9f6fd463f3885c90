package command

import (
	"encoding/binary"
	"errors"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/codec"
)

// Checked is an item together with the leader's verdicts on the constraints of its streams. Apply
// runs no jq. It only verifies that the verdicts were made for the events that the streams have.
//
//	item      an Append of any kind, a Fire, or a Searched of these, with its kind and length
//	defined   uvarint
//	erasures  uvarint
//	verdicts  uvarint count, then each:
//	          ticket   uvarint
//	          bases    uvarint count, then each: next · life · after, uvarint each
//	          refusal  1 byte, a kind of error; unless 0, its message: uvarint length, bytes
//	term      only if it is set: uvarint
type Checked struct {
	Item     Item
	Defined  firn.Position // of the newest change of a fold, an upcaster or a tag rule
	Erasures uint64        // for a Fire: the next revision of firn.ErasuresStream before its writes were read
	Verdicts []Verdict     // one for an append, and one for each firing of a Fire

	// Term is the only one in which the verdicts hold, if they are about unique values; else it is 0.
	// Since VersionInvariants.
	Term uint64
}

// Verdict says whether the events of one append keep the constraints.
type Verdict struct {
	Ticket  uint64      // unique in its entry, and not 0
	Bases   []Base      // one for each write with events in a category with constraints
	Refusal *firn.Error // nil: accepted. A schedule stores its message, so that has no values
}

// Base identifies the events from which a stream's state was computed, before an append.
//
// Revision and life alone identify only committed events. A state that includes events of a proposed
// append is right only if that very append was stored: an earlier leader's append could land instead.
type Base struct {
	Next  uint64        // the stream's next revision
	Life  firn.Position // of the stream's newest change; 0: none
	After uint64        // the ticket of the stream's last append, if that is in the same entry; 0: it is committed
}

// Outcome is what apply has done with a verdict.
type Outcome struct {
	Stored   bool  // the append's events were stored now
	Refused  bool  // the verdict's refusal is the append's result
	Outdated bool  // nothing was done; the append needs a new verdict
	Moved    []int // the committed bases that the streams no longer have
}

var checkedKinds = []Kind{KindAppend, KindAppendAt, KindAppendHistory, KindFire, KindSearched}

func (*Checked) kind() Kind { return KindChecked }

// verdictBytes is room for a usual verdict.
const verdictBytes = 48

func (c *Checked) appendBody(dst []byte) []byte {
	item := AppendItem(nil, c.Item)
	dst = append(slices.Grow(dst, len(item)+verdictBytes*len(c.Verdicts)), item...)
	dst = binary.AppendUvarint(binary.AppendUvarint(dst, uint64(c.Defined)), c.Erasures)
	dst = binary.AppendUvarint(dst, uint64(len(c.Verdicts)))
	for _, v := range c.Verdicts {
		dst = binary.AppendUvarint(binary.AppendUvarint(dst, v.Ticket), uint64(len(v.Bases)))
		for _, b := range v.Bases {
			dst = binary.AppendUvarint(binary.AppendUvarint(binary.AppendUvarint(dst, b.Next), uint64(b.Life)), b.After)
		}
		dst = appendRefusal(dst, v.Refusal)
	}
	if c.Term > 0 {
		dst = binary.AppendUvarint(dst, c.Term)
	}
	return dst
}

func (c *Checked) parseBody(r *codec.Reader) {
	if c.Item = readInner(r, checkedKinds); c.Item == nil {
		return
	}
	c.Defined, c.Erasures = firn.Position(r.Uvarint()), r.Uvarint()
	for n := r.Count(); n > 0 && r.Failed == ""; n-- {
		v := Verdict{Ticket: r.Uvarint()}
		for n := r.Count(); n > 0 && r.Failed == ""; n-- {
			v.Bases = append(v.Bases, Base{Next: r.Uvarint(), Life: firn.Position(r.Uvarint()), After: r.Uvarint()})
		}
		v.Refusal = readRefusal(r)
		c.Verdicts = append(c.Verdicts, v)
	}
	if r.Failed == "" && len(r.Rest) > 0 {
		if c.Term = r.Uvarint(); c.Term == 0 {
			r.Fail("term")
		}
	}
}

// Unwrap returns an item without what a [Checked] and a [Searched] add to it.
func Unwrap(item Item) Item {
	switch item := item.(type) {
	case *Checked:
		return Unwrap(item.Item)
	case *Searched:
		return item.Item
	}
	return item
}

// ErrUnchecked is the result of an append to a category with constraints that has no verdict, or an
// outdated one. The leader checks the append and proposes it again. It must not be changed.
var ErrUnchecked = &firn.Error{Kind: firn.ErrBusy, Message: "the append's streams or their definitions keep changing while its constraints are checked; nothing was done, try again"}

// IsUnchecked reports whether an error is [ErrUnchecked].
func IsUnchecked(err error) bool {
	e, ok := errors.AsType[*firn.Error](err)
	return ok && e == ErrUnchecked
}

// RefusedByLeader marks an error whose text came with the entry, and so may be stored.
type RefusedByLeader struct{ Refusal *firn.Error }

func (r RefusedByLeader) Error() string { return r.Refusal.Message }
func (r RefusedByLeader) Unwrap() error { return r.Refusal }
