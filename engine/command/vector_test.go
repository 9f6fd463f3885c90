package command_test

import (
	"errors"
	"fmt"
	"reflect"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/enginetest/vector"
	"github.com/firndb/firn/engine/record"
)

var id = firn.ID{0x01, 0x89, 0x0a, 0x5d, 0xac, 0x96, 0x77, 0x4b, 0xbc, 0xce, 0xb3, 0x02, 0x09, 0x9a, 0x80, 0x57}

const micros = 1_772_000_000_000_000

func draft(typ string) []byte { return record.AppendDraft(nil, &firn.Draft{ID: id, Type: typ}) }

func change(life firn.Life) command.Item {
	return &command.Change{Actor: []byte("ann"), ID: id, Stream: []byte("order-42"), Expect: firn.Exists, Life: life}
}

func items() map[string][]command.Item {
	return map[string][]command.Item{
		"append": {&command.Append{Writes: []command.Write{{Stream: []byte("order-42"), Expect: firn.None, Records: [][]byte{draft("A"), draft("B")}}}}},
		"append-to-several": {&command.Append{Actor: []byte("ann"), Writes: []command.Write{
			{Stream: []byte("account-1"), Expect: firn.At(7), Records: [][]byte{draft("Debited")}},
			{Stream: []byte("account-2"), Expect: firn.At(300), Records: [][]byte{draft("Credited")}},
			{Stream: []byte("limit-1"), Expect: firn.Any},
		}}},
		"append-history": {&command.AppendHistory{Micros: []int64{1, 981_166_245_000_006}, Append: command.Append{Actor: []byte("ann"), Writes: []command.Write{
			{Stream: []byte("a-1"), Records: [][]byte{}}, {Stream: []byte("b-1"), Records: [][]byte{}},
		}}}},
		"append-at": {&command.AppendAt{Micros: 981_166_245_000_006, Append: command.Append{Actor: []byte("ann"), Writes: []command.Write{
			{Stream: []byte("order-42"), Expect: firn.None, Records: [][]byte{draft("A")}},
		}}}},
		"append-lenient": {&command.Append{Writes: []command.Write{{Stream: []byte("order-42"), Expect: firn.At(7), Lenient: true, Records: [][]byte{draft("$>")}}}}},
		"append-condition": {&command.Append{Writes: []command.Write{{Condition: &firn.Condition{
			FailIfEventsMatch: firn.Match{{Types: []string{"A", "B"}, Tags: []string{"room:1"}}, {All: true}}, After: 300, History: id,
		}}}}},
		"append-narrowed": {&command.Append{Writes: []command.Write{
			{Condition: firn.UnlessHas("order-42", "Paid").Condition},
			{Condition: &firn.Condition{FailIfEventsMatch: firn.Match{{All: true}}, After: 7, Category: "order"}},
			{Condition: &firn.Condition{FailIfEventsMatch: firn.Match{{Tags: []string{"room:1"}}}, Prefix: "acme-"}},
		}}},
		"change-all": {&command.ChangeAll{Actor: []byte("ann"), Stream: []byte("order-42"), Unchanged: firn.At(3), Steps: []command.Step{
			{ID: firn.ID{1}, Life: firn.Truncate{Before: 1000}, Metadata: []byte("{}")}, {ID: id, Life: firn.Delete{}},
		}}},
		"copy": {&command.Copy{Actor: []byte("ann"), Parts: []command.Part{
			{Stream: []byte("order-42"), Micros: 981_166_245_000_006, Revision: 300, Record: draft("A")},
			{Stream: []byte("order-43"), Steps: []command.Step{{ID: id, Life: firn.Tombstone{}}}},
		}}},
		"delete":         {change(firn.Delete{})},
		"tombstone":      {change(firn.Tombstone{})},
		"truncate":       {change(firn.Truncate{Before: 1000})},
		"limits":         {change(firn.Limits{MaxAge: time.Hour, MaxCount: 9})},
		"category-limit": {&command.Change{ID: id, Stream: []byte(firn.CategoriesStream), Life: firn.Limits{Category: "order", MaxCount: 1}}},
		"metadata":       {change(firn.Metadata{Data: []byte(`{"owner":"ann"}`)})},
		"define":         {&command.Define{Actor: []byte("ann"), ID: id, Class: command.ClassGroup, Name: []byte("mail"), Expect: firn.None, Body: []byte(`{"all":true}`)}},
		"define-again":   {&command.Define{ID: id, Class: command.ClassFold, Name: []byte("cart"), Expect: firn.At(300), Body: []byte(`{}`)}},
		"define-end":     {&command.Define{ID: id, Class: command.ClassUpcaster, Name: []byte("v2"), Expect: firn.Exists}},
		"settle": {&command.Settle{
			Group: []byte("mail"), Created: 7, Step: 300, Through: 1000, Open: []firn.Position{3, 900, 999}, Counts: command.Counts{Due: 2, Retrying: 1, Parked: 3, Waiting: 1},
			Removed: []command.Aside{{State: command.AsideDue, Position: 2, Due: micros, Stream: []byte("order-42"), Holds: true}},
			Added: []command.Aside{
				{State: command.AsideParked, Position: 2, Stream: []byte("order-42"), Holds: true, Revision: 300, Attempts: 10, Parked: micros, Reason: []byte("no such address")},
				{State: command.AsideDue, Position: 998, Due: micros + 1, Stream: []byte("order-43"), Replay: true, Attempts: 1},
			},
		}},
		"settle-queued": {&command.Settle{Group: []byte("mail"), Created: 7, Step: 302, Through: 9, Counts: command.Counts{Due: 1}, Added: []command.Aside{
			{State: command.AsideAhead, Position: 9, Stream: []byte("order-42"), Revision: 1},
			{State: command.AsideQueued, Position: 9, Stream: []byte("order-42"), Revision: 1},
			{State: command.AsideDue, Position: 9, Stream: []byte("order-42"), Revision: 1, Queued: true},
		}}},
		"settle-since":  {&command.Settle{Group: []byte("mail"), Created: 7, Step: 301, Rewind: true, Through: 5, Since: 6}},
		"settle-rewind": {&command.Settle{Group: []byte("mail"), Created: 7, Step: 301, Rewind: true, Through: 5}},
		"found":         {&command.SetIdentity{Cluster: [16]byte{1, 2, 3}, History: [16]byte{0xff}}},
		"version":       {&command.Version{To: 1}},
		"snapshot": {&command.Snapshot{Actor: []byte("ann"), Stream: []byte("order-42"), Fold: []byte("cart"), Version: firn.FoldVersion{0xab, 15: 0xcd},
			Revision: 300, Partial: true, State: []byte(`{"items":[]}`)}},
		"scavenge": {&command.Scavenge{Actor: []byte("ann"), ID: id}},

		"remove-snapshots": {&command.RemoveSnapshots{Actor: []byte("ann"), Stream: []byte("order-1"), Version: firn.FoldVersion{1, 2}, From: 300}},

		"scavenge-salted": {&command.ScavengeAt{Micros: 981_166_245_000_006, Scavenge: command.Scavenge{Actor: []byte("ann"), ID: id}, Salt: firn.ID{1, 15: 2}}},
		"settle-hidden":   {&command.Settle{Group: []byte("mail"), Created: 7, Step: 301, Through: 1000, Open: []firn.Position{}, Removed: []command.Aside{}, Added: []command.Aside{}, Hidden: 300}},
		"scavenge-kept": {&command.ScavengeAt{Micros: 981_166_245_000_006, Scavenge: command.Scavenge{Actor: []byte("ann"), ID: id}, Salt: firn.DeriveID(id, 1), Kept: &command.Kept{
			Cutoff:     command.Cutoff{Position: 300, Micros: 981_166_245_000_006},
			Categories: map[string]command.Cutoff{"cart": {Position: 77, Micros: 981_000_000_000_000}},
			Streams:    map[string]uint64{"order-1": 0, "order-2": 200},
		}}},
		"scavenge-at":      {&command.ScavengeAt{Micros: 981_166_245_000_006, Scavenge: command.Scavenge{Actor: []byte("ann"), ID: id}}},
		"snapshot-marks":   {&command.Snapshot{Stream: []byte("order-42"), Fold: []byte("cart"), Revision: 7, State: []byte(`{}`), Exact: true, Rounded: true}},
		"snapshot-read-at": {&command.Snapshot{Stream: []byte("order-42"), Fold: []byte("cart"), Revision: 7, State: []byte(`{}`), ReadAt: 300}},
		"archive": {
			&command.Archive{Layer: 300, Term: 7, Replaces: "h/layers/old", Erasures: firn.At(2), Object: command.Object{
				Name: "h/layers/new", ID: 0x0123456789abcdef, Bytes: 50 << 20, IndexAt: 49 << 20, Through: 9000, Removed: 12,
			}},
			&command.ReleaseArchive{}, &command.ForgetObjects{Names: []string{"h/layers/old"}},
		},
		"define-all": {&command.DefineAll{Planned: 300, InForce: 2, Changes: []command.Define{
			{Actor: []byte("ann"), ID: id, Class: command.ClassFold, Name: []byte("cart"), Expect: firn.Any, Body: []byte(`{}`)},
			{Actor: []byte("ann"), ID: firn.ID{1}, Class: command.ClassGroup, Name: []byte("mail"), Expect: firn.At(2)},
		}}},
		"checked": {&command.Checked{
			Item: &command.Append{Writes: []command.Write{{Stream: []byte("account-7"), Records: [][]byte{draft("A")}}}}, Defined: 300,
			Verdicts: []command.Verdict{{Ticket: 2, Bases: []command.Base{{Next: 11, Life: 129, After: 1}}, Refusal: firn.Errorf(firn.ErrInvalid, "no")}},
		}},
		"checked-term": {&command.Checked{
			Item: &command.Append{Writes: []command.Write{{Stream: []byte("member-7"), Records: [][]byte{draft("A")}}}}, Defined: 300,
			Verdicts: []command.Verdict{{Ticket: 2, Bases: []command.Base{{Next: 11}}}}, Term: 130,
		}},
		"bucket-record": {&command.SetBucketRecord{Term: 7, Replaces: 300, Data: []byte(`{}`)}},
		"searched": {&command.Searched{Item: &command.ReviewSchedules{}, Epoch: 300, Micros: micros, Findings: []command.Finding{
			{Question: command.Question{1}}, {Question: command.Question{2}, Position: 9, Revision: 3, Micros: micros, Stream: "order-42", Type: "A", ID: id},
		}}},
		"searched-cleared": {command.WithCleared(&command.ReviewSchedules{}, command.Cleared{
			Epoch: command.MatchEpoch{Loosenings: 2, RulesAt: 300}, Micros: micros, Costly: true,
			Ranges: []command.ClearedRange{{Question: command.Question{1}, Through: 9000}},
		})},
		"erase-least": {&command.Erase{ID: id, Unchanged: firn.None, Type: []byte("$erasure-finished")}},
		"erase-snapshots": {&command.Erase{
			ID: id, Unchanged: firn.None, Type: []byte("$erasure-applied"), Snapshots: []command.SnapshotRemoval{{Stream: []byte("order-42"), Last: 300}},
		}},
		"erase-tombstones": {&command.Erase{
			ID: id, Unchanged: firn.None, Type: []byte("$erasure-applied"), Tombstones: [][]byte{[]byte("order-acme-1"), []byte("order-acme-2")},
		}},
		"erase-reasons":  {&command.Erase{ID: id, Unchanged: firn.None, Type: []byte("$erasure-applied"), Reasons: []command.ReasonRemoval{{Group: "mail", State: command.AsideParked, Position: 300, Stream: []byte("order-42")}}}},
		"erase-accepted": {&command.Erase{ID: id, Unchanged: firn.None, Type: []byte("$erasure-requested"), Tombstone: []byte("account-7"), Accepted: true}},
		"erase": {&command.Erase{
			Actor: []byte("ann"), ID: id, Unchanged: firn.At(300), Defined: 129, Type: []byte("$erasure-applied"), Data: []byte(`{}`),
			Erasure: firn.ID{1, 15: 2}, Subject: []byte("customer:78"), Tombstone: []byte("order-43"), Review: true, Salt: firn.ID{3, 15: 4},
			Events: []command.Replacement{{Stream: []byte("order-42"), Record: record.Encode(&firn.Event{
				Stream: "order-42", Revision: 3, Position: 9, Time: record.Time(micros), Count: 1, ID: id, Type: "A", Erased: true,
			})}},
			Schedules: []command.ScheduleReplacement{{Key: "remind", Set: 200, Cancel: true, Writes: []command.Write{{Stream: []byte("order-43"), Records: [][]byte{draft("B")}}}}},
		}},
		"several": {
			&command.SetIdentity{Cluster: [16]byte{1}, History: [16]byte{2}},
			&command.Append{Writes: []command.Write{{Stream: []byte("a"), Expect: firn.Exists}}},
			&command.Version{To: 1},
		},
	}
}

func encode(items []command.Item) []byte {
	var encoded [][]byte
	for _, item := range items {
		encoded = append(encoded, command.AppendItem(nil, item))
	}
	return command.AppendEntry(nil, micros, encoded...)
}

func bad() map[string][]byte {
	good := encode(items()["version"]) // version, time, count, kind, length, body
	body := len(good) - 3
	change := func(at int, to byte) []byte {
		b := append([]byte(nil), good...)
		b[at] = to
		return b
	}
	erase := command.AppendItem(nil, items()["erase-least"][0])
	erase[len(erase)-len(id)-1] = 2 // review
	snapshot := command.AppendItem(nil, &command.Snapshot{ReadAt: 1})
	snapshot[len(snapshot)-1] = 0
	term := command.AppendItem(nil, &command.Checked{Item: items()["checked"][0].(*command.Checked).Item, Term: 1})
	term[len(term)-1] = 0
	return map[string][]byte{
		"bad-checked-term":        command.AppendEntry(nil, micros, term),
		"bad-checked-item":        encode([]command.Item{&command.Checked{Item: &command.Version{To: 4}}}),
		"bad-searched-item":       encode([]command.Item{&command.Searched{Item: &command.Version{To: 4}}}),
		"bad-erase-flag":          command.AppendEntry(nil, micros, erase),
		"bad-snapshot-read-at":    command.AppendEntry(nil, micros, snapshot),
		"bad-empty":               {},
		"bad-version":             change(0, 2),
		"bad-kind-of-later":       change(body, 200),
		"bad-kind-zero":           change(body, 0),
		"bad-cut-short":           good[:len(good)-1],
		"bad-bytes-behind":        append(append([]byte(nil), good...), 0),
		"bad-no-items":            command.AppendEntry(nil, micros),
		"bad-count":               change(body-1, 100),
		"bad-item-length":         change(body+1, 100),
		"bad-body-too-long":       append(change(body+1, 2), 0),
		"bad-expectation":         command.AppendEntry(nil, micros, []byte{1, 6, 0, 1, 1, 'a', 9, 0}),
		"bad-writes-count":        command.AppendEntry(nil, micros, []byte{1, 3, 0, 0xff, 0x7f}),
		"bad-change-of-life":      command.AppendEntry(nil, micros, append(append([]byte{2, 21, 0}, id[:]...), 1, 'a', 0, 77)),
		"bad-append-at-no-time":   command.AppendEntry(nil, micros, []byte{8, 3, 0, 0, 0}),
		"bad-append-at-time":      command.AppendEntry(nil, micros, []byte{8, 12, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 1, 0, 0}),
		"bad-scavenge-at-no-time": command.AppendEntry(nil, micros, append([]byte{10, 18, 0, 0}, id[:]...)),
		"bad-number-too-long":     {1, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0x7f, 1},
	}
}

func TestEntryVectors(t *testing.T) {
	var made []vector.Vector
	for name, items := range items() {
		b := encode(items)
		parsed, err := command.ParseEntry(b)
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		fields := []vector.Field{vector.Expect("ok"), vector.F("time", parsed.Micros)}
		for _, item := range parsed.Items {
			fields = append(fields, meaning(item)...)
		}
		made = append(made, vector.Vector{Name: name, Fields: fields, Bytes: b})
	}
	for name, b := range bad() {
		_, err := command.ParseEntry(b)
		expect := "damaged"
		if errors.Is(err, command.ErrUnknownKind) {
			expect = "of a later release"
		} else if err == nil {
			expect = "ok"
		}
		made = append(made, vector.Vector{Name: name, Fields: []vector.Field{vector.Expect(expect)}, Bytes: b})
	}
	vector.Check(t, "testdata/entry", made)
}

func withSteps(fields []vector.Field, steps []command.Step) []vector.Field {
	for _, s := range steps {
		fields = append(fields, vector.F("id", s.ID), vector.Field{Key: "life", Value: fmt.Sprintf("%T %v", s.Life, life(s.Life))}, vector.F("metadata", s.Metadata))
	}
	return fields
}

func meaning(item command.Item) []vector.Field {
	switch item := item.(type) {
	case *command.AppendHistory:
		fields := append([]vector.Field{vector.F("item", "append-history")}, meaning(&item.Append)[1:]...)
		for _, micros := range item.Micros {
			fields = append(fields, vector.F("time", micros))
		}
		return fields
	case *command.AppendAt:
		return append([]vector.Field{vector.F("item", "append-at"), vector.F("time", item.Micros)}, meaning(&item.Append)[1:]...)
	case *command.Append:
		fields := []vector.Field{vector.F("item", "append"), vector.F("actor", item.Actor)}
		for _, w := range item.Writes {
			if c := w.Condition; c != nil {
				fields = append(fields, vector.F("condition", fmt.Sprintf("{FailIfEventsMatch:%+v After:%d History:%s}", c.FailIfEventsMatch, c.After, c.History)))
				if c.Narrowed() {
					fields = append(fields, vector.F("in stream", c.Stream), vector.F("in category", c.Category), vector.F("in prefix", c.Prefix))
				}
				continue
			}
			fields = append(fields, vector.F("stream", w.Stream), vector.F("expect of stream", w.Expect))
			if w.Lenient {
				fields = append(fields, vector.F("lenient", true))
			}
			for _, r := range w.Records {
				fields = append(fields, vector.Field{Key: "record", Value: fmt.Sprintf("%x", r)})
			}
		}
		return fields
	case *command.ChangeAll:
		return withSteps([]vector.Field{vector.F("item", "change-all"), vector.F("actor", item.Actor), vector.F("stream", item.Stream), vector.F("unchanged", item.Unchanged)}, item.Steps)
	case *command.Copy:
		fields := []vector.Field{vector.F("item", "copy"), vector.F("actor", item.Actor)}
		for _, p := range item.Parts {
			fields = append(fields, vector.F("stream", p.Stream), vector.F("time", p.Micros), vector.F("revision", p.Revision), vector.F("record", fmt.Sprintf("%x", p.Record)))
			fields = withSteps(fields, p.Steps)
		}
		return fields
	case *command.Change:
		return []vector.Field{vector.F("item", "change"), vector.F("actor", item.Actor), vector.F("id", item.ID), vector.F("stream", item.Stream),
			vector.F("expect of stream", item.Expect), {Key: "life", Value: fmt.Sprintf("%T %v", item.Life, life(item.Life))}}
	case *command.Define:
		return []vector.Field{vector.F("item", "define"), vector.F("actor", item.Actor), vector.F("id", item.ID), {Key: "class", Value: item.Class.String()},
			vector.F("name", item.Name), vector.F("expect of version", item.Expect), vector.F("body", item.Body)}
	case *command.DefineAll:
		fields := []vector.Field{vector.F("item", "define-all"), vector.F("planned", item.Planned), vector.F("in force", item.InForce)}
		for i := range item.Changes {
			fields = append(fields, meaning(&item.Changes[i])...)
		}
		return fields
	case *command.Settle:
		fields := []vector.Field{vector.F("item", "settle"), vector.F("group", item.Group), vector.F("created", item.Created), vector.F("step", item.Step),
			vector.F("rewind", item.Rewind), vector.F("through", item.Through), vector.F("open", item.Open), {Key: "counts", Value: fmt.Sprintf("%+v", item.Counts)}}
		for _, a := range item.Removed {
			fields = append(fields, vector.Field{Key: "removed", Value: fmt.Sprintf("state %d position %d due %d %q flags %d", a.State, a.Position, a.Due, a.Stream, a.Flags())})
		}
		for _, a := range item.Added {
			fields = append(fields, vector.Field{Key: "added", Value: fmt.Sprintf("state %d position %d due %d %q flags %d revision %d attempts %d parked %d %q",
				a.State, a.Position, a.Due, a.Stream, a.Flags(), a.Revision, a.Attempts, a.Parked, a.Reason)})
		}
		if item.Since > 0 {
			fields = append(fields, vector.F("since", item.Since))
		}
		return fields
	case *command.SetIdentity:
		return []vector.Field{vector.F("item", "found"), {Key: "cluster", Value: fmt.Sprintf("%x", item.Cluster)}, {Key: "history", Value: fmt.Sprintf("%x", item.History)}}
	case *command.Snapshot:
		fields := []vector.Field{vector.F("item", "snapshot"), vector.F("actor", item.Actor), vector.F("stream", item.Stream), vector.F("fold", item.Fold),
			vector.F("version", item.Version), vector.F("revision", item.Revision), vector.F("partial", item.Partial), vector.F("state", item.State)}
		if item.ReadAt > 0 {
			fields = append(fields, vector.F("read at", item.ReadAt))
		}
		if item.Exact || item.Rounded {
			fields = append(fields, vector.F("exact", item.Exact), vector.F("rounded", item.Rounded))
		}
		return fields
	case *command.Erase:
		fields := []vector.Field{vector.F("item", "erase"), vector.F("actor", item.Actor), vector.F("id", item.ID), vector.F("unchanged", item.Unchanged),
			vector.F("defined", item.Defined), vector.F("type", item.Type), vector.F("data", item.Data), vector.F("erasure", item.Erasure),
			vector.F("subject", item.Subject), vector.F("tombstone", item.Tombstone)}
		for _, r := range item.Events {
			fields = append(fields, vector.F("stream", r.Stream), vector.F("replacement", fmt.Sprintf("%x", r.Record)))
		}
		for _, s := range item.Schedules {
			fields = append(fields, vector.F("schedule", s.Key), vector.F("set", s.Set), vector.F("cancel", s.Cancel))
			fields = append(fields, meaning(&command.Append{Writes: s.Writes})[2:]...)
		}
		fields = append(fields, vector.F("review", item.Review), vector.F("salt", item.Salt))
		for _, s := range item.Snapshots {
			fields = append(fields, vector.F("snapshots", s.Stream), vector.F("last", s.Last))
		}
		if item.Accepted {
			fields = append(fields, vector.F("accepted", true))
		}
		for _, r := range item.Reasons {
			fields = append(fields, vector.F("group", r.Group), vector.F("state", uint64(r.State)), vector.F("queued", r.Queued), vector.F("position", r.Position), vector.F("stream", r.Stream))
		}
		return fields
	case *command.RemoveSnapshots:
		return []vector.Field{vector.F("item", "remove-snapshots"), vector.F("actor", item.Actor), vector.F("stream", item.Stream), vector.F("version", item.Version), vector.F("from", item.From)}
	case *command.ScavengeAt:
		return []vector.Field{vector.F("item", "scavenge-at"), vector.F("time", item.Micros), vector.F("actor", item.Actor), vector.F("id", item.ID)}
	case *command.Archive:
		return []vector.Field{{Key: "item", Value: fmt.Sprintf("archive %+v", *item)}}
	case *command.SetBucketRecord:
		return []vector.Field{vector.F("item", "set-bucket-record"), vector.F("term", item.Term), vector.F("replaces", item.Replaces), vector.F("data", item.Data)}
	case *command.ReleaseArchive:
		return []vector.Field{vector.F("item", "release-archive")}
	case *command.ForgetObjects:
		return []vector.Field{vector.F("item", "forget-objects"), vector.F("names", item.Names)}
	case *command.Checked:
		fields := []vector.Field{vector.F("item", fmt.Sprintf("checked %T", item.Item)), vector.F("defined", item.Defined), vector.F("erasures", item.Erasures)}
		for _, v := range item.Verdicts {
			fields = append(fields, vector.Field{Key: "verdict", Value: fmt.Sprintf("%+v", v)})
		}
		if item.Term > 0 {
			fields = append(fields, vector.F("term", item.Term))
		}
		return fields
	case *command.Searched:
		fields := []vector.Field{vector.F("item", fmt.Sprintf("searched %T", item.Item)), vector.F("epoch", item.Epoch), vector.F("time", item.Micros), {Key: "findings", Value: fmt.Sprintf("%+v", item.Findings)}}
		if len(item.Cleared.Ranges) > 0 {
			fields = append(fields, vector.Field{Key: "cleared", Value: fmt.Sprintf("%+v", item.Cleared)})
		}
		return fields
	case *command.Version:
		return []vector.Field{vector.F("item", "version"), vector.F("to", item.To)}
	}
	return nil
}

func life(l firn.Life) string {
	if m, ok := l.(firn.Metadata); ok {
		return fmt.Sprintf("%q", m.Data)
	}
	return fmt.Sprintf("%+v", l)
}

func FuzzParseEntry(f *testing.F) {
	for _, items := range items() {
		f.Add(encode(items))
	}
	for _, b := range bad() {
		f.Add(b)
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		e, err := command.ParseEntry(b)
		if err != nil {
			return
		}
		var encoded [][]byte
		for _, item := range e.Items {
			encoded = append(encoded, command.AppendItem(nil, item))
			if _, err := command.ParseItem(encoded[len(encoded)-1]); err != nil {
				t.Errorf("%x: an item that was taken, encoded again: %v", b, err)
			}
		}
		again, err := command.ParseEntry(command.AppendEntry(nil, e.Micros, encoded...))
		if err != nil || !reflect.DeepEqual(again, e) {
			t.Errorf("%x was taken as %+v; encoded and parsed again it is %+v (%v)", b, e, again, err)
		}
	})
}
