package importer

import (
	"slices"
	"time"

	"github.com/firndb/firn"
)

// orderChunkEvents is how many events of a file are compared with the store at once.
const orderChunkEvents = 512

// checkFileOrder refuses a file that would put an event out of order, and adds the records that it
// finds stored. It reads the file a second time only if there are suspects.
func (im *importer) checkFileOrder(f *File, stored *bitset) error {
	o, err := im.newOrder()
	if o == nil || err != nil {
		return err
	}
	hasSuspects := false
	firstAt := map[firn.ID]int{} // the first record with the id of an event that goes back in time
	err = o.eachChunk(f, *stored, func(_ []*Event, suspects []suspect) error {
		for _, s := range suspects {
			if hasSuspects = true; s.inInput && firstAt[s.Draft.ID] == 0 {
				firstAt[s.Draft.ID] = s.Number
			}
		}
		return nil
	})
	if err != nil || !hasSuspects {
		return err
	}
	for _, end := range o.streams {
		end.latest = time.Time{}
	}
	return o.eachChunk(f, *stored, func(events []*Event, suspects []suspect) error {
		for _, e := range events {
			if e.Number < firstAt[e.Draft.ID] {
				firstAt[e.Draft.ID] = e.Number
			}
		}
		suspects = slices.DeleteFunc(suspects, func(s suspect) bool { return s.inInput && firstAt[s.Draft.ID] < s.Number })
		if err := o.lookUp(suspects); err != nil {
			return err
		}
		for _, s := range suspects {
			if s.isSame {
				stored.add(s.Number)
			} else if s.why != "" && !s.isStored {
				return s.refusal("nothing was stored")
			}
		}
		return nil
	})
}

// eachChunk reads a file's valid events, and passes them on with their suspects.
func (o *order) eachChunk(f *File, stored bitset, do func([]*Event, []suspect) error) error {
	var events []*Event
	pass := func() error {
		suspects, err := o.suspects(events)
		if err != nil {
			return err
		}
		defer func() { events = events[:0] }()
		return do(events, suspects)
	}
	for e, err := range f.Events {
		if err != nil { // the import gets as far, and reports it
			break
		}
		if e.Err != nil || e.Skip != "" {
			continue
		}
		e.Identity.Stored = stored.has(e.Number) || o.im.isSettled(e)
		if events = append(events, e); len(events) == orderChunkEvents {
			if err := pass(); err != nil {
				return err
			}
		}
	}
	if err := o.im.ctx.Err(); err != nil {
		return err
	}
	return pass()
}

// checkBatchOrder is for an input that cannot be read ahead. With an error, it returns how many
// entries may still be appended.
func (im *importer) checkBatchOrder(entries []entry) (int, error) {
	if im.order == nil {
		return len(entries), nil
	}
	var events []*Event
	for i := range entries {
		if e := &entries[i]; !e.wrong && !e.old {
			events = append(events, e.event)
		}
	}
	suspects, err := im.order.suspects(events)
	if err == nil {
		err = im.order.lookUp(suspects)
	}
	if err != nil {
		return 0, err
	}
	for _, s := range suspects {
		first := slices.IndexFunc(entries, func(e entry) bool { return e.draft.ID == s.Draft.ID })
		if entries[first].old = entries[first].old || s.isSame; s.why != "" && !s.isStored && entries[first].event == s.Event {
			return first, s.refusal("the import stopped here, and only the events before it are stored")
		}
	}
	return len(entries), nil
}
