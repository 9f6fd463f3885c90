package keys

import (
	"bytes"
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/enginetest/vector"
	"github.com/firndb/firn/engine/record"
)

func TestKeyVectors(t *testing.T) {
	const stream = "order-42"
	v := func(name string, key []byte, fields ...vector.Field) vector.Vector {
		return vector.Vector{Name: name, Fields: append(fields, vector.F("prefix of", Split(key))), Bytes: key}
	}
	layer, position := vector.F("layer", 258), vector.F("position", 65537)
	vector.Check(t, "../../testdata/keys", []vector.Vector{
		v("event", AppendEventKey(nil, 258, stream, 7), layer, vector.F("stream", stream), vector.F("revision", 7)),
		v("event-utf8", AppendEventKey(nil, 0, "größe-ß", 1<<40), vector.F("layer", 0), vector.F("stream", "größe-ß"), vector.F("revision", 1<<40)),
		v("index", AppendIndexKey(nil, stream, 7), vector.F("stream", stream), vector.F("first revision", 7)),
		v("layer", AppendLayerKey(nil, PrefixLayer, 258), layer),
		v("life", AppendLifeKey(nil, stream, 65537), vector.F("stream", stream), position),
		v("chunk", AppendChunkKey(nil, 258, 65537), layer, position),
		v("ids", AppendIDsKey(nil, 258, 3), layer, vector.F("part", 3)),
		v("tag", AppendTermKey(nil, Term{258, HashTag([]byte("room:1"))}, 65537), vector.F("set", 258), vector.F("tag", "room:1"), position),
		v("type", AppendTermKey(nil, Term{0, HashType([]byte("Booked"))}, 65537), vector.F("set", 0), vector.F("type", "Booked"), position),
		v("removed", AppendRemovedKey(nil, 258, stream), layer, vector.F("stream", stream)),
		v("defined", AppendDefinedKey(nil, command.ClassFold, "cart", 65537), vector.F("class", int(command.ClassFold)), vector.F("name", "cart"), position),
		v("snapshots", AppendSnapshotsKey(nil, stream), vector.F("stream", stream)),
		v("snapshot", AppendSnapshotKey(nil, stream, firn.FoldVersion{0xab, 15: 0xcd}, 7), vector.F("stream", stream), vector.F("version", firn.FoldVersion{0xab, 15: 0xcd}), vector.F("revision", 7)),
		v("group-progress", GroupProgressKey("mail"), vector.F("group", "mail")),
		v("group-aside", AppendAsideKey(nil, "mail", command.AsideParked, 65537, stream), vector.F("group", "mail"), vector.F("state", command.AsideParked), position, vector.F("stream", stream)),
		v("group-held", AppendHolderKey(nil, "mail", stream), vector.F("group", "mail"), vector.F("stream", stream)),
		v("group-due", AppendDueKey(nil, "mail", 1_772_000_000_000_000, 65537, stream), vector.F("group", "mail"), vector.F("due", 1_772_000_000_000_000), position, vector.F("stream", stream)),
		v("meta", Meta(MetaApplied), vector.F("name", MetaApplied)),
		v("chain", Chain(512), vector.F("name", MetaChain), vector.F("index", 512)),
	})
}

// values has one of each value, and how it is read.
func values() []struct {
	name string
	made []byte
	read func(value []byte) (any, error)
} {
	listed := Chunk{Names: []string{"order-0", "order-1"}, Events: []ChunkEvent{{0, 10}, {1, 11}, {0, 12}}}
	p := Progress{Index: 300, Term: 2, Chain: 0x0123456789abcdef, Head: 103, Time: 1_772_000_000_000_000, Layer: 2, First: 101,
		Totals: Totals{SystemEvents: 1, Streams: 2, SystemStreams: 3, Bytes: 4444, Changes: 5, Shared: 6, Snapshots: 7}}
	s := Layer{Number: 1, First: 1, Last: 100, FirstTime: 10, LastTime: 20, Bytes: 5000, Parts: 4}
	sum := Summary{Categories: Names{List: []string{"order"}}, Types: Names{List: []string{"A", "B"}, More: true}}
	life := Life{Next: 5, Deleted: 4, DeletedAt: 77, Tombstoned: 78, Truncated: 2, MaxAge: 3_600_000_000, MaxCount: 10, Metadata: 3}
	scavengedLife := life
	scavengedLife.Gone = 3
	removedKey := AppendRemovedKey(nil, 2, "order-1")
	bare := Removed{First: 300, Bytes: 700, Events: []RemovedEvent{{101, 1_772_000_000_000_000, record.Digest{1}}, {300, 1_772_000_000_000_300, record.Digest{2}}}}
	left := bare
	left.Hashes = []uint64{0x0123456789abcdef, 3}
	blank := Removed{First: 300, Bytes: 700, Events: []RemovedEvent{{Position: 101, Time: 1_772_000_000_000_000}}, Hashes: []uint64{3}}
	settings := Settings{LayerEvents: 65536, LayerBytes: 32 << 20, Window: 4 << 20}
	id := Identity{Cluster: [16]byte{1}, History: [16]byte{2}}
	forked := Identity{Cluster: [16]byte{1}, History: [16]byte{4}, Forks: []Fork{{7, [16]byte{3}}, {900, [16]byte{9}}}}
	forked.Forks = forked.Forked(300, forked.History)
	defined := Definition{Version: 3, Time: record.Time(1_772_000_000_000_000), Actor: "ann", Body: []byte(`{"all":true}`)}
	definedKey := AppendDefinedKey(nil, command.ClassGroup, "mail", 90)
	progress := GroupProgress{Created: 3, Step: 300, Through: 1000, Reached: 1200, Open: []firn.Position{7, 900}, Counts: command.Counts{Due: 4, Retrying: 3, Parked: 2, Waiting: 1}}
	set := command.Aside{State: command.AsideParked, Position: 90, Stream: []byte("order-1"), Holds: true, Revision: 300, Attempts: 10, Parked: 1_772_000_000_000_000, Reason: []byte("no such address")}
	layerKey := AppendLayerKey(nil, PrefixLayer, 1)
	version := firn.FoldVersion{0xab, 15: 0xcd}
	snapshots := SnapshotList{Folds: []FoldSnapshots{{Name: "cart", Version: version, Saved: 90, Kept: []KeptSnapshot{{0, 2}, {99, 300}}}}}
	snapshotsKey, snapshotKey := AppendSnapshotsKey(nil, "order-1"), AppendSnapshotKey(nil, "order-1", version, 99)
	chunkKey := AppendChunkKey(nil, 2, 101)
	lifeKey := AppendLifeKey(nil, "order-1", 90)
	return []struct {
		name string
		made []byte
		read func(value []byte) (any, error)
	}{
		{"applied", p.Append(nil), func(b []byte) (any, error) { v, err := ParseProgress(b); return v, err }},
		{"settings", settings.Append(nil), func(b []byte) (any, error) { v, err := ParseSettings(b); return v, err }},
		{"identity", id.Append(nil), func(b []byte) (any, error) {
			v, err := ParseIdentity(b)
			return struct{ Cluster, History [16]byte }{v.Cluster, v.History}, err
		}},
		{"identity-forks", forked.Append(nil), func(b []byte) (any, error) { v, err := ParseIdentity(b); return v, err }},
		{"number", AppendNumber(nil, 300), func(b []byte) (any, error) { v, err := ParseNumber(Meta(MetaVersion), b); return v, err }},
		{"layer", s.Append(nil, [32]byte{9}, &sum), func(b []byte) (any, error) {
			s, digest, sum, err := ParseLayer(layerKey, b)
			return fmt.Sprintf("%s digest %x %s", describe(s), digest, describe(sum)), err
		}},
		{"life", life.Append(nil), func(b []byte) (any, error) {
			l, err := ParseLife(lifeKey, b)
			if err != nil {
				return nil, err
			}
			return *l, nil
		}},
		{"life-gone", scavengedLife.Append(nil), func(b []byte) (any, error) {
			l, err := ParseLife(lifeKey, b)
			if err != nil {
				return nil, err
			}
			return *l, nil
		}},
		{"removed", left.Append(nil, removedKey), func(b []byte) (any, error) {
			r, err := ParseRemoved(removedKey, b)
			if err != nil {
				return nil, err
			}
			return *r, nil
		}},
		{"removed-without-hashes", bare.Append(nil, removedKey), func(b []byte) (any, error) {
			r, err := ParseRemoved(removedKey, b)
			if err != nil {
				return nil, err
			}
			return *r, nil
		}},
		{"removed-without-digests", blank.Append(nil, removedKey), func(b []byte) (any, error) {
			r, err := ParseRemoved(removedKey, b)
			if err != nil {
				return nil, err
			}
			return *r, nil
		}},
		{"scavenged", AppendScavenges(nil, []Scavenge{{77, 1_772_000_000_000_000, 0}, {300, 1_772_000_000_000_001, 2}}), func(b []byte) (any, error) {
			return ParseScavenges(Meta(MetaScavenged), b)
		}},
		{"group-progress", progress.Append(nil), func(b []byte) (any, error) {
			g, err := ParseGroupProgress(GroupProgressKey("mail"), b)
			if err != nil {
				return nil, err
			}
			return *g, nil
		}},
		{"group-aside", AppendAside(nil, &set), func(b []byte) (any, error) {
			a, err := ParseAside(AppendAsideKey(nil, "mail", command.AsideParked, 90, "order-1"), b)
			return fmt.Sprintf("state %d position %d %s/%d attempts %d due %d parked %d flags %d: %s", a.State, a.Position, a.Stream, a.Revision, a.Attempts, a.Due, a.Parked, a.Flags(), a.Reason), err
		}},
		{"group-held", AppendHolder(nil, &set), func(b []byte) (any, error) {
			state, p, err := ParseHolder(AppendHolderKey(nil, "mail", "order-1"), b)
			return fmt.Sprintf("state %d position %d", state, p), err
		}},
		{"definition", defined.Append(nil), func(b []byte) (any, error) {
			d, err := ParseDefinition(definedKey, b)
			return fmt.Sprintf("%s %s %d @%d %s by %q: %s", d.Class, d.Name, d.Version, d.Position, d.Time, d.Actor, d.Body), err
		}},
		{"chunk", listed.Append(nil), func(b []byte) (any, error) {
			c, err := ParseChunk(chunkKey, b)
			if err != nil {
				return nil, err
			}
			return *c, nil
		}},
		{"snapshots", snapshots.Append(nil), func(b []byte) (any, error) {
			l, err := ParseSnapshotList(snapshotsKey, b)
			if err != nil {
				return nil, err
			}
			return *l, nil
		}},
		{"snapshot", AppendSnapshotValue(nil, snapshotKey, []byte(`{"items":[]}`), true), func(b []byte) (any, error) {
			state, partial, err := ParseSnapshotValue(snapshotKey, b)
			return fmt.Sprintf("state %s, partial %t", state, partial), err
		}},
		{"postings", AppendPostings(nil, Term{Hash: 1}, []Posting{{7, 258, 0, "order-1"}, {300, 258, 9, "order-2"}}), func(b []byte) (any, error) {
			return ParsePostings(nil, AppendTermKey(nil, Term{Hash: 1}, 300), b)
		}},
		{"indexed", Indexed{300, 7}.Append(nil), func(b []byte) (any, error) {
			_, indexed, err := ParseIndexed(AppendSetKey(nil, PrefixIndexed, 0), b)
			return indexed, err
		}},
		{"ids", AppendIDs(nil, []IDEntry{{7, 0}, {7, 4}, {1 << 63, 9}}), func(b []byte) (any, error) {
			entries, err := ParseIDs(nil, AppendIDsKey(nil, 0, 0), b)
			var means []string
			for _, e := range entries {
				means = append(means, fmt.Sprintf("{hash:%d place:%d}", e.Hash, e.at))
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
	f.Add(AppendEventKey(nil, 1, "order-1", 3), AppendLifeKey(nil, "order-1", 3))
	f.Add(AppendSnapshotsKey(nil, "order-1"), AppendSnapshotKey(nil, "order-1", firn.FoldVersion{}, 3))
	f.Fuzz(func(t *testing.T, a, b []byte) {
		// Split and the order must agree, whatever the keys.
		pa, pb := a[:Split(a)], b[:Split(b)]
		if c := bytes.Compare(pa, pb); c != 0 && c != bytes.Compare(a, b) {
			t.Errorf("%q and %q: the prefixes %q and %q are in another order", a, b, pa, pb)
		}
		if next := ImmediateSuccessor(nil, pa); Split(next) != len(next) || bytes.Compare(next, pa) <= 0 {
			t.Errorf("the prefix after %q is %q, whose prefix is %q", pa, next, next[:Split(next)])
		}
		if layer, stream, revision, ok := ParseEventKey(a); ok && !bytes.Equal(AppendEventKey(nil, layer, stream, revision), a) {
			t.Errorf("%q is taken for another key's parts", a)
		}
	})
}

// describe prints a value as the vectors have it: without String methods, and with the
// names of fields in lower case, except for two types.
func describe(value any) string {
	switch value.(type) {
	case Settings, GroupProgress, string:
		return fmt.Sprintf("%+v", value)
	}
	text := fmt.Sprintf("%+v", struct{ v any }{value}) // fmt calls no methods of an unexported field
	return regexp.MustCompile(`\w+:`).ReplaceAllStringFunc(text[len("{v:"):len(text)-1], func(name string) string {
		return strings.ToLower(name[:1]) + name[1:]
	})
}
