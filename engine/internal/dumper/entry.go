package dumper

import (
	"errors"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/groups"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/snapshots"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/dump"
)

// Entry prints the content of a Raft entry: one line for each item, and one
// for each event of an append. head creates each line. The error is that of
// print.
func Entry(data []byte, max int, head func(kind string) *dump.Line, print func(*dump.Line) error) error {
	entry, err := command.ParseEntry(data)
	if err != nil {
		l := head("item")
		l.Damage = err.Error()
		return print(l)
	}
	d := &printer{max: max} // it is only used for items, not for keys
	for i, item := range entry.Items {
		of := func(kind string) *dump.Line {
			l := head(kind)
			l.Uint("item", uint64(i))
			return l
		}
		l := of("item")
		l.Time("proposed", proposed(entry.Micros))
		if checked, ok := item.(*command.Checked); ok {
			item = checked.Item
			verdicts(l, checked)
		}
		if searched, ok := item.(*command.Searched); ok {
			item = searched.Item
			l.Uint("archive_epoch", searched.Epoch)
			l.Uint("findings", uint64(len(searched.Findings)))
			if n := len(searched.Cleared.Ranges); n > 0 {
				l.Uint("cleared", uint64(n))
			}
		}
		d.item(l, item)
		err := print(l)
		switch item := item.(type) {
		case *command.Append:
			err = errors.Join(err, d.writes(item.Writes, of, print))
		case *command.AppendHistory:
			err = errors.Join(err, d.writes(item.Writes, of, print))
		case *command.AppendAt:
			err = errors.Join(err, d.writes(item.Writes, of, print))
		case *command.ChangeAll:
			err = errors.Join(err, d.steps(item.Stream, item.Steps, of, print))
		case *command.Erase:
			err = errors.Join(err, d.replacements(item, of, print))
		case *command.Copy:
			err = errors.Join(err, d.parts(item.Parts, of, print))
		case *command.Settle:
			for _, list := range []struct {
				change string
				asides []command.Aside
			}{{"removed", item.Removed}, {"added", item.Added}} {
				for i := range list.asides {
					l := of("")
					l.Text("change", list.change)
					groups.DumpAside(l, &list.asides[i])
					err = errors.Join(err, print(l))
				}
			}
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func verdicts(l *dump.Line, item *command.Checked) {
	l.Uint("checked_with", uint64(item.Defined))
	var refusals []string
	for _, v := range item.Verdicts {
		if v.Refusal != nil {
			refusals = append(refusals, v.Refusal.Message)
		}
	}
	if refusals != nil {
		l.Texts("refusals", refusals)
	}
}

// item adds everything of an item that has no lines of its own.
func (d *printer) item(l *dump.Line, item command.Item) {
	switch item := item.(type) {
	case *command.Append:
		l.Text("command", "append")
		l.Text("actor", string(item.Actor))
		l.Uint("writes", uint64(len(item.Writes)))
	case *command.AppendAt:
		l.Text("command", "append-at")
		l.Text("actor", string(item.Actor))
		l.Time("time", record.Time(item.Micros))
		l.Uint("writes", uint64(len(item.Writes)))
	case *command.AppendHistory:
		l.Text("command", "append-history")
		l.Text("actor", string(item.Actor))
		if n := len(item.Micros); n > 0 {
			l.Time("first_time", record.Time(item.Micros[0]))
			l.Time("last_time", record.Time(item.Micros[n-1]))
		}
		l.Uint("writes", uint64(len(item.Writes)))
	case *command.Change:
		l.Text("command", "change")
		l.Text("actor", string(item.Actor))
		l.Text("id", item.ID.String())
		l.Text("stream", string(item.Stream))
		l.Text("expect", item.Expect.String())
		d.change(l, item.Life)
	case *command.ChangeAll:
		l.Text("command", "change-all")
		l.Text("actor", string(item.Actor))
		l.Text("unchanged", item.Unchanged.String())
	case *command.Copy:
		l.Text("command", "copy")
		l.Text("actor", string(item.Actor))
		l.Uint("parts", uint64(len(item.Parts)))
	case *command.Erase:
		d.erase(l, item)
	case *command.Define:
		l.Text("command", "define")
		l.Text("actor", string(item.Actor))
		l.Text("id", item.ID.String())
		l.Text("class", item.Class.String())
		l.Text("name", string(item.Name))
		l.Text("expect", item.Expect.String())
		d.body(l, item.Class, item.Body)
	case *command.DefineAll:
		l.Text("command", "define-all")
		l.Uint("planned", uint64(item.Planned))
		l.Uint("in_force", item.InForce)
		l.Uint("changes", uint64(len(item.Changes)))
	case *command.Settle:
		l.Text("command", "settle")
		l.Text("group", string(item.Group))
		groups.DumpProgress(l, item.Created, item.Step, item.Through, item.Open, &item.Counts, item.Hidden)
		l.Flag("rewind", item.Rewind)
		if item.Since > 0 {
			l.Uint("since", uint64(item.Since))
		}
	case *command.Fire:
		fire(l, item)
	case *command.PauseSchedules:
		l.Text("command", "pause-schedules")
		l.Flag("paused", item.Paused)
	case *command.ReviewSchedules:
		l.Text("command", "review-schedules")
		if item.Key != "" {
			l.Text("key", item.Key)
		}
	case *command.Archive:
		l.Text("command", "archive")
		object(l, item.Layer, &item.Object)
		l.Text("replaces", item.Replaces)
	case *command.ReleaseArchive:
		l.Text("command", "release-archive")
	case *command.ForgetObjects:
		l.Text("command", "forget-objects")
		l.Texts("names", item.Names)
	case *command.SetBucketRecord:
		l.Text("command", "set-bucket-record")
		l.Text("record", string(item.Data))
	case *command.SetIdentity:
		l.Text("command", "found")
		l.Text("cluster", firn.ID(item.Cluster).String())
		l.Text("history", firn.ID(item.History).String())
	case *command.Version:
		l.Text("command", "version")
		l.Uint("to", item.To)
	case *command.Snapshot:
		l.Text("command", "snapshot")
		l.Text("actor", string(item.Actor))
		l.Text("fold", string(item.Fold))
		snapshots.DumpState(l, string(item.Stream), item.Version, uint64(item.Revision), item.Marks(), item.State, d.max)
	case *command.RemoveSnapshots:
		l.Text("command", "remove-snapshots")
		l.Text("actor", string(item.Actor))
		l.Text("stream", string(item.Stream))
		l.Text("version", item.Version.String())
		l.Uint("from", uint64(item.From))
	case *command.Scavenge:
		l.Text("command", "scavenge")
		l.Text("actor", string(item.Actor))
		l.Text("id", item.ID.String())
	case *command.ScavengeAt:
		l.Text("command", "scavenge-at")
		l.Text("actor", string(item.Actor))
		l.Text("id", item.ID.String())
		l.Time("time", record.Time(item.Micros))
		if kept := item.Kept; kept != nil {
			l.Uint("cutoff", uint64(kept.Position))
			l.Uint("holds", uint64(len(kept.Categories)+len(kept.Streams)))
		}
	}
}

// writes prints the events of an append, or its conditions.
func (d *printer) writes(writes []command.Write, of func(kind string) *dump.Line, print func(*dump.Line) error) error {
	for i := range writes {
		if c := writes[i].Condition; c != nil {
			if err := print(d.condition(of("condition"), c)); err != nil {
				return err
			}
			continue
		}
		w := &writes[i]
		if w.Schedule != nil {
			if err := d.scheduleOp(w.Schedule, of, print); err != nil {
				return err
			}
			continue
		}
		begin := func(kind string) *dump.Line {
			l := of(kind)
			l.Text("stream", string(w.Stream))
			l.Text("expect", w.Expect.String())
			if w.Lenient {
				l.Flag("lenient", true)
			}
			return l
		}
		if len(w.Records) == 0 {
			if err := print(begin("condition")); err != nil {
				return err
			}
		}
		for _, b := range w.Records {
			l := begin("draft")
			d.encodedDraft(l, b)
			if err := print(l); err != nil {
				return err
			}
		}
	}
	return nil
}

func (d *printer) change(l *dump.Line, life firn.Life) {
	typ, data := keys.LifeEvent(life, 0, 0)
	l.Text("type", typ)
	if typ != firn.TypeDeleted && typ != firn.TypeTombstoned { // the data of their events has a revision, which the command does not contain
		l.Payload("data", data, d.max)
	}
}

func (d *printer) steps(stream []byte, steps []command.Step, of func(kind string) *dump.Line, print func(*dump.Line) error) error {
	for _, step := range steps {
		l := of("step")
		l.Text("stream", string(stream))
		l.Text("id", step.ID.String())
		d.change(l, step.Life)
		l.Payload("metadata", step.Metadata, d.max)
		if err := print(l); err != nil {
			return err
		}
	}
	return nil
}

func (d *printer) parts(parts []command.Part, of func(kind string) *dump.Line, print func(*dump.Line) error) error {
	for _, p := range parts {
		l := of("part")
		l.Text("stream", string(p.Stream))
		l.Uint("revision", uint64(p.Revision))
		if p.Micros != 0 {
			l.Time("time", record.Time(p.Micros))
		}
		if len(p.Record) > 0 {
			d.encodedDraft(l, p.Record)
		}
		if err := errors.Join(print(l), d.steps(p.Stream, p.Steps, of, print)); err != nil {
			return err
		}
	}
	return nil
}

func (d *printer) encodedDraft(l *dump.Line, b []byte) {
	if draft, err := record.ParseDraft(b); err != nil {
		l.Damage = err.Error()
	} else {
		d.draft(l, &draft)
	}
}

func (d *printer) draft(l *dump.Line, draft *record.Draft) {
	l.Text("id", draft.ID.String())
	l.Text("type", string(draft.Type))
	l.Uint("schema", uint64(draft.Schema))
	d.payloads(l, string(draft.ContentType), draft.Data, draft.Metadata)
	if len(draft.CorrelationID) > 0 {
		l.Text("correlation_id", string(draft.CorrelationID))
	}
	if len(draft.CausationID) > 0 {
		l.Text("causation_id", string(draft.CausationID))
	}
	d.tags(l, draft.Tags.Strings())
	if draft.HasOccurred {
		l.Time("occurred", record.Time(draft.Occurred))
	}
}

// proposed returns the time of an entry, or the zero time if it has none.
func proposed(micros int64) time.Time {
	if micros == 0 {
		return time.Time{}
	}
	return record.Time(micros)
}
