//go:build integration

package keys_test

import (
	"bytes"
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/enginetest/vector"
	"github.com/firndb/firn/engine/internal/erased"
	"github.com/firndb/firn/engine/internal/groups"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/snapshots"
	"github.com/firndb/firn/engine/record"
)

func TestKeyVectors(t *testing.T) {
	const stream = "order-42"
	v := func(name string, key []byte, fields ...vector.Field) vector.Vector {
		return vector.Vector{Name: name, Fields: append(fields, vector.F("prefix of", keys.Split(key))), Bytes: key}
	}
	layer, position := vector.F("layer", 258), vector.F("position", 65537)
	vector.Check(t, "../../testdata/keys", []vector.Vector{
		v("event", keys.AppendEventKey(nil, 258, stream, 7), layer, vector.F("stream", stream), vector.F("revision", 7)),
		v("event-utf8", keys.AppendEventKey(nil, 0, "größe-ß", 1<<40), vector.F("layer", 0), vector.F("stream", "größe-ß"), vector.F("revision", 1<<40)),
		v("index", keys.AppendIndexKey(nil, stream, 7), vector.F("stream", stream), vector.F("first revision", 7)),
		v("layer", keys.AppendLayerKey(nil, keys.PrefixLayer, 258), layer),
		v("life", keys.AppendLifeKey(nil, stream, 65537), vector.F("stream", stream), position),
		v("chunk", keys.AppendChunkKey(nil, 258, 65537), layer, position),
		v("ids", keys.AppendIDsKey(nil, 258, 3), layer, vector.F("part", 3)),
		v("tag", keys.AppendTermKey(nil, keys.Term{258, keys.HashTag([]byte("room:1"))}, 65537), vector.F("set", 258), vector.F("tag", "room:1"), position),
		v("type", keys.AppendTermKey(nil, keys.Term{0, keys.HashType([]byte("Booked"))}, 65537), vector.F("set", 0), vector.F("type", "Booked"), position),
		v("removed", keys.AppendRemovedKey(nil, 258, stream), layer, vector.F("stream", stream)),
		v("defined", keys.AppendDefinedKey(nil, command.ClassFold, "cart", 65537), vector.F("class", int(command.ClassFold)), vector.F("name", "cart"), position),
		v("snapshots", snapshots.AppendListKey(nil, stream), vector.F("stream", stream)),
		v("snapshot", snapshots.AppendKey(nil, stream, firn.FoldVersion{0xab, 15: 0xcd}, 7), vector.F("stream", stream), vector.F("version", firn.FoldVersion{0xab, 15: 0xcd}), vector.F("revision", 7)),
		v("group-progress", groups.ProgressKey("mail"), vector.F("group", "mail")),
		v("group-aside", groups.AppendAsideKey(nil, "mail", command.AsideParked, 65537, stream), vector.F("group", "mail"), vector.F("state", command.AsideParked), position, vector.F("stream", stream)),
		v("group-queued", groups.AppendKeyOf(nil, "mail", &command.Aside{State: command.AsideQueued, Position: 65537, Stream: []byte(stream)}), vector.F("group", "mail"), vector.F("stream", stream), position),
		v("group-turn", groups.AppendKeyOf(nil, "mail", &command.Aside{State: command.AsideDue, Position: 65537, Stream: []byte(stream), Queued: true}), vector.F("group", "mail"), position, vector.F("stream", stream)),
		v("group-held", groups.AppendHolderKey(nil, "mail", stream), vector.F("group", "mail"), vector.F("stream", stream)),
		v("group-due", groups.AppendDueKey(nil, "mail", 1_772_000_000_000_000, 65537, stream), vector.F("group", "mail"), vector.F("due", 1_772_000_000_000_000), position, vector.F("stream", stream)),
		v("meta", keys.Meta(keys.MetaApplied), vector.F("name", keys.MetaApplied)),
		v("resized", keys.Meta(keys.MetaResized), vector.F("name", keys.MetaResized)),
		v("erased", (&erased.Replacement{Node: record.Node{Position: 65537}, Step: 70000}).Key(), position, vector.F("step", 70000)),
		v("chain", keys.Chain(512), vector.F("name", keys.MetaChain), vector.F("index", 512)),
	})
}

// values has one of each value, and how it is read.
func values() []struct {
	name string
	made []byte
	read func(value []byte) (any, error)
} {
	listed := keys.Chunk{Names: []string{"order-0", "order-1"}, Events: []keys.ChunkEvent{{0, 10}, {1, 11}, {0, 12}}}
	p := keys.Progress{Index: 300, Term: 2, Chain: 0x0123456789abcdef, Head: 103, Time: 1_772_000_000_000_000, Layer: 2, First: 101,
		Totals: keys.Totals{SystemEvents: 1, Streams: 2, SystemStreams: 3, Bytes: 4444, Changes: 5, Shared: 6, Snapshots: 7}}
	s := keys.Layer{Number: 1, First: 1, Last: 100, FirstTime: 10, LastTime: 20, Bytes: 5000, Parts: 4}
	sum := keys.Summary{Categories: keys.Names{List: []string{"order"}}, Types: keys.Names{List: []string{"A", "B"}, More: true}}
	life := keys.Life{Next: 5, Deleted: 4, DeletedAt: 77, Tombstoned: 78, Truncated: 2, MaxAge: 3_600_000_000, MaxCount: 10, Metadata: 3}
	scavengedLife := life
	scavengedLife.Gone = 3
	erasedLife := life
	erasedLife.Erased = 90
	replacement := erased.Replacement{Stream: "order-1", Node: record.Node{Position: 9}, Step: 300, Record: record.Encode(&firn.Event{
		Stream: "order-1", Revision: 3, Position: 9, Time: record.Time(1_772_000_000_000_000), Count: 1, ID: firn.ID{1}, Type: "Placed", Data: []byte(`{"name":""}`), Erased: true,
	})}
	removedKey := keys.AppendRemovedKey(nil, 2, "order-1")
	bare := keys.Removed{First: 300, Bytes: 700, Events: []keys.RemovedEvent{{101, 1_772_000_000_000_000, record.Digest{1}, ""}, {300, 1_772_000_000_000_300, record.Digest{2}, ""}}}
	left := bare
	left.Hashes = []uint64{0x0123456789abcdef, 3}
	blank := keys.Removed{First: 300, Bytes: 700, Events: []keys.RemovedEvent{{Position: 101, Time: 1_772_000_000_000_000}}, Hashes: []uint64{3}}
	typed := keys.Removed{First: 300, Bytes: 700, Events: []keys.RemovedEvent{{Position: 1}, {Position: 2, Type: "Placed"}, {Position: 3, Type: "Paid"}, {Position: 4, Type: "Placed"}}}
	readRemoved := func(b []byte) (any, error) {
		r, err := keys.ParseRemoved(removedKey, b)
		if err != nil {
			return nil, err
		}
		return strings.ReplaceAll(describe(*r), " type:}", "}"), nil // most vectors are older than that field
	}
	settings := keys.Settings{LayerEvents: 65536, LayerBytes: 32 << 20, Window: 4 << 20}
	id := keys.Identity{Cluster: [16]byte{1}, History: [16]byte{2}}
	forked := keys.Identity{Cluster: [16]byte{1}, History: [16]byte{4}, Forks: []keys.Fork{{7, [16]byte{3}}, {900, [16]byte{9}}}}
	forked.Forks = forked.Forked(300, forked.History)
	defined := keys.Definition{Version: 3, Time: record.Time(1_772_000_000_000_000), Actor: "ann", Body: []byte(`{"all":true}`)}
	definedKey := keys.AppendDefinedKey(nil, command.ClassGroup, "mail", 90)
	progress := groups.Progress{Created: 3, Step: 300, Through: 1000, Reached: 1200, Open: []firn.Position{7, 900}, Counts: command.Counts{Due: 4, Retrying: 3, Parked: 2, Waiting: 1}}
	set := command.Aside{State: command.AsideParked, Position: 90, Stream: []byte("order-1"), Holds: true, Revision: 300, Attempts: 10, Parked: 1_772_000_000_000_000, Reason: []byte("no such address")}
	layerKey := keys.AppendLayerKey(nil, keys.PrefixLayer, 1)
	version := firn.FoldVersion{0xab, 15: 0xcd}
	list := snapshots.List{Folds: []snapshots.Fold{{Name: "cart", Version: version, Saved: 90, Kept: []snapshots.Kept{{Revision: 0, Bytes: 2}, {Revision: 99, Bytes: 300}}}}}
	snapshotsKey, snapshotKey := snapshots.AppendListKey(nil, "order-1"), snapshots.AppendKey(nil, "order-1", version, 99)
	retired := keys.Retired{Name: "h/layers/a", Layer: 2, Index: 300}
	chunkKey := keys.AppendChunkKey(nil, 2, 101)
	lifeKey := keys.AppendLifeKey(nil, "order-1", 90)
	return []struct {
		name string
		made []byte
		read func(value []byte) (any, error)
	}{
		{"applied", p.Append(nil), func(b []byte) (any, error) { v, err := keys.ParseProgress(b); return v, err }},
		{"settings", settings.Append(nil), func(b []byte) (any, error) { v, err := keys.ParseSettings(b); return v, err }},
		{"identity", id.Append(nil), func(b []byte) (any, error) {
			v, err := keys.ParseIdentity(b)
			return struct{ Cluster, History [16]byte }{v.Cluster, v.History}, err
		}},
		{"identity-forks", forked.Append(nil), func(b []byte) (any, error) { v, err := keys.ParseIdentity(b); return v, err }},
		{"number", keys.AppendNumber(nil, 300), func(b []byte) (any, error) { v, err := keys.ParseNumber(keys.Meta(keys.MetaVersion), b); return v, err }},
		{"layer", s.Append(nil, [32]byte{9}, &sum), func(b []byte) (any, error) {
			s, digest, sum, err := keys.ParseLayer(layerKey, b)
			return fmt.Sprintf("%s digest %x %s", describe(s), digest, describe(sum)), err
		}},
		{"life", life.Append(nil), func(b []byte) (any, error) {
			l, err := keys.ParseLife(lifeKey, b)
			if err != nil {
				return nil, err
			}
			return *l, nil
		}},
		{"life-gone", scavengedLife.Append(nil), func(b []byte) (any, error) {
			l, err := keys.ParseLife(lifeKey, b)
			if err != nil {
				return nil, err
			}
			return *l, nil
		}},
		{"life-erased", erasedLife.Append(nil), func(b []byte) (any, error) {
			l, err := keys.ParseLife(lifeKey, b)
			if err != nil {
				return nil, err
			}
			return *l, nil
		}},
		{"erased", replacement.Value(), func(b []byte) (any, error) {
			r, err := erased.Parse(replacement.Key(), b)
			return fmt.Sprintf("%s/%d position %d step %d record %x", r.Stream, r.Node.Revision, r.Node.Position, r.Step, r.Record), err
		}},
		{"archive", (&keys.Archive{Layers: 300, Boundary: 301, Epoch: 400, Purged: 9000}).Append(nil), func(b []byte) (any, error) { return keys.ParseArchive(nil, b) }},
		{"object", keys.ObjectValue(&command.Object{Name: "h/layers/a", ID: 77, Bytes: 5000, IndexAt: 4000, Through: 300, Removed: 2}), func(b []byte) (any, error) {
			_, o, err := keys.ParseObject(keys.ObjectKey(2), b)
			return o, err
		}},
		{"object-retired", retired.Value(), func(b []byte) (any, error) { return keys.ParseRetired(retired.Key(), b) }},
		{"outline", (&keys.Outline{Removed: 300, Unpruned: true}).Append(nil), func(b []byte) (any, error) { return keys.ParseOutline(nil, b) }},
		{"outline-times", keys.AppendTimes(nil, []int64{1_772_000_000_000_000, 1_772_000_000_000_300}), func(b []byte) (any, error) { return keys.ParseTimes(nil, b) }},
		{"outline-run", (&keys.OutlinedRun{First: 300, Removed: 1, Places: []uint32{7, 900}}).Append(nil), func(b []byte) (any, error) {
			run, err := keys.ParseOutlinedRun(nil, b)
			if err != nil {
				return nil, err
			}
			return *run, nil
		}},
		{"resized", keys.AppendNumber(nil, 1<<64-300), func(b []byte) (any, error) {
			v, err := keys.ParseNumber(keys.Meta(keys.MetaResized), b)
			return int64(v), err
		}},
		{"removed", left.Append(nil, removedKey), readRemoved},
		{"removed-without-hashes", bare.Append(nil, removedKey), readRemoved},
		{"removed-without-digests", blank.Append(nil, removedKey), readRemoved},
		{"removed-with-types", typed.Append(nil, removedKey), readRemoved},
		{"scavenged", keys.AppendScavenges(nil, []keys.Scavenge{{77, 1_772_000_000_000_000, 0, nil}, {300, 1_772_000_000_000_001, 2, nil}}), func(b []byte) (any, error) {
			type plain struct {
				Position     firn.Position
				Time, Shared uint64
			}
			all, err := keys.ParseScavenges(keys.Meta(keys.MetaScavenged), b)
			var shown []plain
			for _, s := range all {
				shown = append(shown, plain{s.Position, uint64(s.Time), s.Shared})
			}
			return shown, err
		}},
		{"scavenged-kept", keys.AppendScavenges(nil, []keys.Scavenge{{77, 1_772_000_000_000_000, 0, nil}, {300, 1_772_000_000_000_001, 0, &command.Kept{
			Cutoff:     command.Cutoff{Position: 298, Micros: 1_772_000_000_000_001},
			Categories: map[string]command.Cutoff{"cart": {Position: 50, Micros: 1_771_000_000_000_000}}, Streams: map[string]uint64{"order-1": 3},
		}}}), func(b []byte) (any, error) {
			all, err := keys.ParseScavenges(keys.Meta(keys.MetaScavenged), b)
			if err != nil || all[len(all)-1].Kept == nil {
				return nil, err
			}
			return *all[len(all)-1].Kept, nil
		}},
		{"holds", keys.AppendHoldsBegan(nil, command.Cutoff{Position: 77, Micros: 1_772_000_000_000_000}), func(b []byte) (any, error) {
			return keys.ParseHoldsBegan(keys.Meta(keys.MetaHolds), b)
		}},
		{"group-progress", progress.Append(nil), func(b []byte) (any, error) {
			g, err := groups.ParseProgress(groups.ProgressKey("mail"), b)
			if err != nil {
				return nil, err
			}
			return strings.Replace(fmt.Sprintf("%+v", *g), " Since:0 RewoundAt:0", "", 1), nil // the vector is older than these fields
		}},
		{"group-aside", groups.AppendAside(nil, &set), func(b []byte) (any, error) {
			a, err := groups.ParseAside(groups.AppendAsideKey(nil, "mail", command.AsideParked, 90, "order-1"), b)
			return fmt.Sprintf("state %d position %d %s/%d attempts %d due %d parked %d flags %d: %s", a.State, a.Position, a.Stream, a.Revision, a.Attempts, a.Due, a.Parked, a.Flags(), a.Reason), err
		}},
		{"group-held", groups.AppendHolder(nil, &set), func(b []byte) (any, error) {
			state, p, err := groups.ParseHolder(groups.AppendHolderKey(nil, "mail", "order-1"), b)
			return fmt.Sprintf("state %d position %d", state, p), err
		}},
		{"definition", defined.Append(nil), func(b []byte) (any, error) {
			d, err := keys.ParseDefinition(definedKey, b)
			return fmt.Sprintf("%s %s %d @%d %s by %q: %s", d.Class, d.Name, d.Version, d.Position, d.Time, d.Actor, d.Body), err
		}},
		{"chunk", listed.Append(nil), func(b []byte) (any, error) {
			c, err := keys.ParseChunk(chunkKey, b)
			if err != nil {
				return nil, err
			}
			return *c, nil
		}},
		{"snapshots", list.Append(nil), func(b []byte) (any, error) {
			l, err := snapshots.ParseList(snapshotsKey, b)
			if err != nil {
				return nil, err
			}
			return *l, nil
		}},
		{"snapshot", snapshots.AppendValue(nil, snapshotKey, []byte(`{"items":[]}`), command.MarkPartial), func(b []byte) (any, error) {
			state, marks, err := snapshots.ParseValue(snapshotKey, b)
			return fmt.Sprintf("state %s, partial %t", state, marks == command.MarkPartial), err
		}},
		{"postings-type", keys.AppendPostings(nil, keys.Term{Hash: 2}, []keys.Posting{{Position: 7}, {Position: 300}}), func(b []byte) (any, error) {
			return keys.ParsePostings(nil, keys.AppendTermKey(nil, keys.Term{Hash: 2}, 300), b)
		}},
		{"postings-short", keys.AppendPostings(nil, keys.Term{Hash: 1}, []keys.Posting{
			{7, 1 << 16, 0, "order-1", ""}, {8, 2 << 16, 1, "order-1", ""}, {9, 1 << 16, 5, "order-1", ""},
			{300, 1 << 16, 9, "", "order-3fa8"}, {301, 2 << 16, 0, "", "order-c07b"}, {400, 3 << 16, 1, "", "user-9"},
		}), func(b []byte) (any, error) {
			return keys.ParsePostings(nil, keys.AppendTermKey(nil, keys.Term{Hash: 1}, 400), b)
		}},
		{"indexed-short", keys.Indexed{300, 7, true}.Append(nil), func(b []byte) (any, error) {
			_, indexed, err := keys.ParseIndexed(keys.AppendSetKey(nil, keys.PrefixIndexed, 0), b)
			return indexed, err
		}},
		{"indexed", keys.Indexed{300, 7, false}.Append(nil), func(b []byte) (any, error) {
			_, indexed, err := keys.ParseIndexed(keys.AppendSetKey(nil, keys.PrefixIndexed, 0), b)
			return indexed, err
		}},
		{"ids", keys.AppendIDs(nil, []keys.IDEntry{keys.RawIDEntry(7, 0), keys.RawIDEntry(7, 4), keys.RawIDEntry(1<<63, 9)}), func(b []byte) (any, error) {
			entries, err := keys.ParseIDs(nil, keys.AppendIDsKey(nil, 0, 0), b)
			var means []string
			for _, e := range entries {
				means = append(means, fmt.Sprintf("{hash:%d place:%d}", e.Hash, e.Raw()))
			}
			return means, err
		}},
	}
}

func TestValueVectors(t *testing.T) {
	var made []vector.Vector
	for _, value := range values() {
		means, err := value.read(value.made)
		if err != nil {
			t.Errorf("%s: %v", value.name, err)
		}
		made = append(made, vector.Vector{Name: value.name, Bytes: value.made, Fields: []vector.Field{vector.Expect("ok"), {Key: "means", Value: describe(means)}}})
		for what, bad := range map[string][]byte{
			"bad-version": append([]byte{9}, value.made[1:]...), "bad-cut-short": value.made[:len(value.made)-1], "bad-bytes-behind": append(bytes.Clone(value.made), 0),
		} {
			if _, err := value.read(bad); err == nil {
				t.Errorf("%s: %s was taken", value.name, what)
			}
			made = append(made, vector.Vector{Name: value.name + "-" + what, Bytes: bad, Fields: []vector.Field{vector.Expect("damaged")}})
		}
	}
	vector.Check(t, "../../testdata/values", made)
}

func FuzzValues(f *testing.F) {
	for _, value := range values() {
		f.Add(value.made)
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		for _, value := range values() {
			value.read(b)
		}
	})
}

func FuzzKeys(f *testing.F) {
	f.Add(keys.AppendEventKey(nil, 1, "order-1", 3), keys.AppendLifeKey(nil, "order-1", 3))
	f.Add(snapshots.AppendListKey(nil, "order-1"), snapshots.AppendKey(nil, "order-1", firn.FoldVersion{}, 3))
	f.Fuzz(func(t *testing.T, a, b []byte) {
		// Split and the order must agree, whatever the keys.
		pa, pb := a[:keys.Split(a)], b[:keys.Split(b)]
		if c := bytes.Compare(pa, pb); c != 0 && c != bytes.Compare(a, b) {
			t.Errorf("%q and %q: the prefixes %q and %q are in another order", a, b, pa, pb)
		}
		if next := keys.ImmediateSuccessor(nil, pa); keys.Split(next) != len(next) || bytes.Compare(next, pa) <= 0 {
			t.Errorf("the prefix after %q is %q, whose prefix is %q", pa, next, next[:keys.Split(next)])
		}
		if layer, stream, revision, ok := keys.ParseEventKey(a); ok && !bytes.Equal(keys.AppendEventKey(nil, layer, stream, revision), a) {
			t.Errorf("%q is taken for another key's parts", a)
		}
	})
}

// describe prints a value as the vectors have it: without String methods, and with the
// names of fields in lower case, except for two types.
func describe(value any) string {
	switch value.(type) {
	case keys.Settings, groups.Progress, string:
		return fmt.Sprintf("%+v", value)
	}
	text := fmt.Sprintf("%+v", struct{ v any }{value})                                    // fmt calls no methods of an unexported field
	text = strings.Replace(text, " Erased:0}", "}", 1)                                    // the versions of a life before 3 have no such field
	text = strings.NewReplacer(" StreamStart:}", "}", " Short:false}", "}").Replace(text) // nor has version 1 of the index of tags these
	return regexp.MustCompile(`\w+:`).ReplaceAllStringFunc(text[len("{v:"):len(text)-1], func(name string) string {
		return strings.ToLower(name[:1]) + name[1:]
	})
}
