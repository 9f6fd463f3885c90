package apply

import (
	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/prepare"
)

// check returns what is wrong with an append regardless of the store's state,
// or nil. The service has already made the same checks. They are repeated here
// because a bad item must fail by itself, and on every replica in the same way.
// check leaves the parsed drafts in a.drafts and the hashes of their ids in
// a.hashes.
func (a *Applier) check(item *command.Append) error {
	a.drafts, a.hashes, a.runs = a.drafts[:0], a.hashes[:0], nil
	if len(item.Writes) == 0 && a.conditions == nil {
		return firn.Errorf(firn.ErrInvalid, "an append without writes; give it at least one draft or condition")
	}
	if err := checkActor(item.Actor); err != nil {
		return err
	}
	bytes := 0
	for i := range item.Writes {
		w := &item.Writes[i]
		if err := a.checkStream(w); err != nil {
			return err
		}
		if err := a.checkDrafts(w); err != nil {
			return err
		}
		for _, r := range w.Records {
			bytes += len(r)
		}
	}
	if a.namedTwice(item.Writes) {
		if err := a.checkInterleaved(item.Writes); err != nil {
			return err
		}
	}
	if len(a.drafts) > firn.AppendEventsMax {
		return firn.Errorf(firn.ErrTooLarge, "an append of %d events; at most %d are allowed, send several appends", len(a.drafts), firn.AppendEventsMax)
	}
	if bytes > firn.AppendBytesMax {
		return firn.Errorf(firn.ErrTooLarge, "an append of %d bytes; at most %d are allowed, send several appends", bytes, firn.AppendBytesMax)
	}
	return a.checkConditions()
}

func checkActor(actor []byte) error {
	if len(actor) > firn.ActorBytesMax {
		return firn.Errorf(firn.ErrInvalid, "the actor's name has %d bytes; at most %d are allowed", len(actor), firn.ActorBytesMax)
	}
	return nil
}

func (a *Applier) needVersion3(what string) error {
	if a.version < command.Version3 {
		return firn.Errorf(firn.ErrInvalid, "%s needs cluster version %d; upgrade and start every node first", what, command.Version3)
	}
	return nil
}

func (a *Applier) checkStream(w *command.Write) error {
	if w.Lenient && a.version < command.Version3 {
		return a.needVersion3("a lenient write")
	}
	if a.states.get(w.Stream) != nil {
		// Its name was checked when the state was loaded.
	} else if err := firn.CheckStreamName(string(w.Stream)); err != nil {
		return err
	}
	if len(w.Records) > 0 && w.Stream[0] == '$' && !a.isAudit(string(w.Stream)) {
		return firn.CheckWritable(string(w.Stream))
	}
	return nil
}

// isAudit reports whether a stream is the audit stream, and the cluster's version allows
// appends and limits there. The service decides who may propose them.
func (a *Applier) isAudit(stream string) bool {
	return stream == firn.AuditStream && a.version >= command.Version3
}

func (a *Applier) checkDrafts(w *command.Write) error {
	first := len(a.drafts)
	drafts := a.preparer.Drafts(w)
	for i := range drafts {
		d := &drafts[i]
		if d.Malformed != nil {
			return firn.Errorf(firn.ErrInvalid, "a draft for stream %.64q: %v", w.Stream, d.Malformed)
		}
		err := d.Invalid
		if err == nil && !w.Lenient && d.Type[0] == '$' {
			err = a.needVersion3("a link")
		}
		if err == nil && a.version >= command.Version3 {
			err = d.InvalidTags
		}
		if err != nil {
			return err
		}
		a.drafts = append(a.drafts, d)
		a.hashes = append(a.hashes, d.Hashes.InStream)
	}
	if id, twice := a.idTwice(a.drafts[first:]); twice {
		return a.errIDTwice(string(w.Stream), id)
	}
	return nil
}

func (a *Applier) errIDTwice(stream string, id firn.ID) error {
	if a.version < command.VersionEventWording {
		return firn.Errorf(firn.ErrInvalid, "two drafts for stream %.64q have the id %s; an id names one event", stream, id)
	}
	return firn.Errorf(firn.ErrInvalid, "two events for stream %.64q have the id %s; give each event its own id", stream, id)
}

// pairwiseMax is up to how many items are compared pairwise, without a map.
const pairwiseMax = 16

func (a *Applier) idTwice(drafts []*prepare.Draft) (firn.ID, bool) {
	if len(drafts) <= pairwiseMax {
		for i := range drafts {
			for j := range i {
				if drafts[i].ID == drafts[j].ID {
					return drafts[i].ID, true
				}
			}
		}
		return firn.ID{}, false
	}
	clear(a.ids)
	for i := range drafts {
		a.ids[drafts[i].ID] = struct{}{}
		if len(a.ids) <= i {
			return drafts[i].ID, true
		}
	}
	return firn.ID{}, false
}

func (a *Applier) namedTwice(writes []command.Write) bool {
	if len(writes) <= pairwiseMax {
		for i := range writes {
			for j := range i {
				if string(writes[i].Stream) == string(writes[j].Stream) {
					return true
				}
			}
		}
		return false
	}
	clear(a.names)
	for i := range writes {
		a.names[string(writes[i].Stream)] = struct{}{}
		if len(a.names) <= i {
			return true
		}
	}
	return false
}
