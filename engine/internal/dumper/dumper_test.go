//go:build integration

package dumper

import (
	"fmt"
	"os"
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
	"github.com/firndb/firn/internal/dump"
)

// dumpedUnder says under which key the value of a vector is stored, and part of what a
// dump says of it.
var dumpedUnder = map[string]struct {
	key   []byte
	words string
}{
	"applied":                 {keys.Meta(keys.MetaApplied), `meta name="applied" index=300 term=2 chain="0123456789abcdef" head=103 `},
	"settings":                {keys.Meta(keys.MetaSettings), `layer_events=65536`},
	"identity":                {keys.Meta(keys.MetaIdentity), `cluster="01000000-`},
	"identity-forks":          {keys.Meta(keys.MetaIdentity), `forked_after=7`},
	"number":                  {keys.Meta(keys.MetaVersion), `meta name="version" value=300 key="6d76657273696f6e"`},
	"layer":                   {keys.AppendLayerKey(nil, keys.PrefixLayer, 1), `layer layer=1 first=1 last=100 `},
	"life":                    {keys.AppendLifeKey(nil, "order-1", 90), `life stream="order-1" position=90 next=5 deleted=4 deleted_at=77 tombstoned=78 truncated=2 `},
	"life-gone":               {keys.AppendLifeKey(nil, "order-1", 90), `gone=3`},
	"life-erased":             {keys.AppendLifeKey(nil, "order-1", 90), `erased=90`},
	"erased":                  {(&erased.Replacement{Node: record.Node{Position: 9}, Step: 300}).Key(), `erased step=300 stream="order-1" revision=3 position=9 `},
	"archive":                 {keys.Meta(keys.MetaArchive), "layers=300 boundary=301 epoch=400 purged=9000"},
	"object":                  {keys.ObjectKey(2), `object layer=2 name="h/layers/a" bytes=5000 through=300 removed=2`},
	"object-retired":          {(&keys.Retired{Name: "h/layers/a"}).Key(), `name="h/layers/a" retired_at_index=300`},
	"outline":                 {keys.OutlineKey(2, keys.OutlineOfLayer), "outline layer=2 removed=300 unpruned"},
	"outline-times":           {keys.TimesKey(2, 101), "first=101 times=2"},
	"outline-run":             {keys.RunKey(2, "order-1"), `stream="order-1" first_revision=300 events=2 removed=1`},
	"resized":                 {keys.Meta(keys.MetaResized), `meta name="resized" value=`},
	"removed":                 {keys.AppendRemovedKey(nil, 2, "order-1"), `removed layer=2 stream="order-1" first_revision=300 events=2 bytes=700 first=101 last=300 hashes=true`},
	"removed-without-digests": {keys.AppendRemovedKey(nil, 2, "order-1"), `hashes=true no_digests=true`},
	"removed-without-hashes":  {keys.AppendRemovedKey(nil, 2, "order-1"), `last=300 key=`},
	"removed-with-types":      {keys.AppendRemovedKey(nil, 2, "order-1"), `removed layer=2 stream="order-1" first_revision=300 `},
	"scavenged":               {keys.Meta(keys.MetaScavenged), `position=300 `},
	"scavenged-kept":          {keys.Meta(keys.MetaScavenged), `position=300 `},
	"holds":                   {keys.Meta(keys.MetaHolds), `name="holds" position=77 `},
	"group-progress":          {groups.ProgressKey("mail"), `group group="mail" created=3 step=300 through=1000 open=[7,900] due=4 retrying=3 parked=2 waiting=1 reached=1200 `},
	"group-aside":             {groups.AppendAsideKey(nil, "mail", command.AsideParked, 90, "order-1"), `group-aside group="mail" state="parked" position=90 stream="order-1" revision=300 holds=true attempts=10 `},
	"group-held":              {groups.AppendHolderKey(nil, "mail", "order-1"), `group-held group="mail" stream="order-1" state=2 position=90 `},
	"definition":              {keys.AppendDefinedKey(nil, command.ClassGroup, "mail", 90), `definition class="group" name="mail" position=90 version=3 `},
	"postings-type":           {keys.AppendTermKey(nil, keys.Term{Hash: 2}, 300), `type_hash="0000000000000002" last_position=300 events=2 `},
	"postings-short":          {keys.AppendTermKey(nil, keys.Term{Hash: 1}, 400), `last_position=400 events=6 `},
	"indexed-short":           {keys.AppendSetKey(nil, keys.PrefixIndexed, 0), `through=300 newest_id_us=7 short=true `},
	"indexed":                 {keys.AppendSetKey(nil, keys.PrefixIndexed, 0), `indexed set="0" through=300 `},
	"chunk":                   {keys.AppendChunkKey(nil, 2, 101), `order layer=2 first=101 events=3 streams=2 `},
	"snapshots":               {snapshots.AppendListKey(nil, "order-1"), `snapshots stream="order-1" folds=["cart"] `},
	"snapshot":                {snapshots.AppendKey(nil, "order-1", firn.FoldVersion{0xab, 15: 0xcd}, 99), `revision=99 partial=true state={"items":[]} `},
	"ids":                     {keys.AppendIDsKey(nil, 0, 0), `ids layer=0 part=0 hashes=3 `},
}

// TestDumpValues shows one of each value, and whatever is wrong with one.
func TestDumpValues(t *testing.T) {
	d := newPrinter(100)
	shown := map[byte]bool{}
	check := func(key, value []byte, words string) {
		t.Helper()
		l := d.line(key, value)
		text := string(l.AppendText(nil))
		if l.Damage != "" || !strings.Contains(text, words) {
			t.Errorf("%s\nwant %s", text, words)
		}
		shown[key[0]] = true
		for what, bad := range map[string][]byte{"empty": nil, "another version": append([]byte{9}, value[min(1, len(value)):]...), "cut short": value[:max(0, len(value)-1)]} {
			if l := d.line(key, bad); len(value) > 0 && l.Damage == "" {
				t.Errorf("%s: %s", what, l.AppendText(nil))
			}
		}
		for n := 1; n < len(key); n++ { // whatever it says, it must not panic
			d.line(key[:n], value)
		}
	}
	const dir = "../../testdata/values/"
	files, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range files {
		v, err := vector.Read(dir + file.Name())
		if err != nil {
			t.Fatal(err)
		}
		if v.Get("expect") != "ok" {
			continue
		}
		under, ok := dumpedUnder[file.Name()]
		if !ok {
			t.Errorf("no word on %s", file.Name())
			continue
		}
		check(under.key, v.Bytes, under.words)
	}
	check(keys.AppendIndexKey(nil, "order-1", 7), keys.AppendNumber(nil, 2), `index stream="order-1" first_revision=7 layer=2`)
	if l := d.line(keys.AppendTermKey(nil, keys.Term{Hash: 1}, 7), []byte("\x01\x01\x07\x00\x00\x01\x02\x00\x07order-1")); l.Damage != "" || !strings.Contains(string(l.AppendText(nil)), "long=true") {
		t.Errorf("a long block is shown as %s", l.AppendText(nil))
	}
	check([]byte("wm"), []byte{keys.ValueVersion, 0, 1, 0, 0, 0, 0}, `schedule-totals pending=1 `)
	check(keys.Chain(512), append([]byte{keys.ValueVersion}, "01234567"...), `index=512 chain="3031323334353637"`)
	check(groups.AppendDueKey(nil, "mail", 1_772_000_000_000_000, 65537, "order-1"), nil, `group-due group="mail" due="2026-02-25T06:13:20.000000Z" position=65537 stream="order-1"`)
	check(keys.AppendEventKey(nil, 2, "order-1", 3), record.Encode(&firn.Event{
		Stream: "order-1", Revision: 3, Position: 9, Count: 1, ID: firn.ID{1}, Type: "Placed", Data: []byte(`{"n":1}`), ContentType: firn.JSON, Actor: "ann",
	}), `event layer=2 stream="order-1" revision=3 position=9 `)
	for _, p := range keys.Prefixes {
		if d.shows[p.Byte] == nil || !shown[p.Byte] {
			t.Errorf("nothing under %c was shown", p.Byte)
		}
	}
	if l := d.line([]byte("z1"), nil); l.Damage == "" {
		t.Errorf("%s", l.AppendText(nil))
	}
}

// TestDumpHidesHashes shows what defines users.
func TestDumpHidesHashes(t *testing.T) {
	const hash = "5994471abb01112afcc18159f6cc74b4f511b99806da59b3caf5a9c173cacfc5"
	body := fmt.Appendf(nil, `{"role":"admin","tokens":[{"sha256":%q}]}`, hash)
	d := newPrinter(1 << 20)
	v := keys.Definition{Class: command.ClassUser, Name: "ann", Version: 1, Body: body}
	_, event := v.Event()
	text := string(d.line(keys.AppendDefinedKey(nil, command.ClassUser, "ann", 9), v.Append(nil)).AppendText(nil))
	text += string(d.line(keys.AppendEventKey(nil, 0, firn.DefinitionsStream, 0), record.Encode(&firn.Event{
		Stream: firn.DefinitionsStream, Position: 9, Count: 1, ID: firn.ID{1}, Type: "$user-defined", Data: event, ContentType: firn.JSON,
	})).AppendText(nil))
	entry := command.AppendEntry(nil, 1, command.AppendItem(nil, &command.Define{ID: firn.ID{1}, Class: command.ClassUser, Name: []byte("ann"), Body: body}))
	err := Entry(entry, 1<<20, func(kind string) *dump.Line { return &dump.Line{Kind: kind} }, func(l *dump.Line) error {
		text += string(l.AppendText(nil))
		return nil
	})
	if err != nil || strings.Contains(text, hash) || strings.Count(text, "…") != 3 {
		t.Errorf("%v: %s", err, text)
	}
}

// TestDumpEntry shows each command, as the vectors have it, and one of a later
// release.
func TestDumpEntry(t *testing.T) {
	draft := record.AppendDraft(nil, &firn.Draft{ID: firn.ID{1}, Type: "Placed", Data: []byte(`{"n":1}`)})
	writes := []command.Write{{Stream: []byte("order-1"), Records: [][]byte{draft, draft[1:]}}, {Stream: []byte("order-2"), Expect: firn.Exists}}
	aside := command.Aside{State: command.AsideDue, Position: 90, Stream: []byte("order-1")}
	for _, c := range []struct {
		item  command.Item
		words []string
	}{
		{&command.Append{Actor: []byte("ann"), Writes: writes}, []string{
			`item item=0 proposed="1970-01-01T00:00:00.000001Z" command="append" actor="ann" writes=2`,
			`draft item=0 stream="order-1" expect="any" id="01000000-0000-0000-0000-000000000000" type="Placed" schema=0 data={"n":1} metadata=null`,
			`draft item=0 stream="order-1" expect="any" damage=`,
			`condition item=0 stream="order-2" expect="exists"`,
		}},
		{&command.AppendAt{Micros: 7, Append: command.Append{Writes: writes[:1]}}, []string{`command="append-at" actor="" time="1970-01-01T00:00:00.000007Z" writes=1`, `type="Placed"`}},
		{&command.Change{Stream: []byte("order-1"), Life: firn.Truncate{Before: 3}}, []string{`command="change" `, `type="$truncated" data={"before":3}`}},
		{&command.Define{Class: command.ClassFold, Name: []byte("cart"), Body: []byte(`{}`)}, []string{`command="define" `, `class="fold" name="cart" expect="any" body={}`}},
		{&command.Settle{Group: []byte("mail"), Step: 7, Removed: []command.Aside{aside}}, []string{`command="settle" group="mail" created=0 step=7 `, `group-aside item=0 change="removed" state="due" position=90 stream="order-1" `}},
		{&command.SetIdentity{Cluster: [16]byte{1}}, []string{`command="found" cluster="01000000-`}},
		{&command.Version{To: 2}, []string{`command="version" to=2`}},
		{&command.Snapshot{Stream: []byte("order-1"), Fold: []byte("cart"), State: []byte(`{}`)}, []string{`command="snapshot" actor="" fold="cart" stream="order-1" `, `state={}`}},
		{&command.Scavenge{ID: firn.ID{1}}, []string{`command="scavenge" `}},
		{&command.Erase{
			Type: []byte("$erasure-applied"), Tombstone: []byte("order-3"), Schedules: []command.ScheduleReplacement{{Key: "k", Writes: writes[:1]}},
			Events: []command.Replacement{{Stream: []byte("order-2"), Record: record.Encode(&firn.Event{Stream: "order-2", Position: 9, Count: 1, Type: "Paid", Erased: true})}},
		}, []string{`command="erase" `, `tombstone="order-3"`, `replacement item=0 stream="order-2" revision=0 position=9 `, `draft item=0 stream="order-1" `}},
	} {
		var text strings.Builder
		err := Entry(command.AppendEntry(nil, 1, command.AppendItem(nil, c.item)), 100, func(kind string) *dump.Line { return &dump.Line{Kind: kind} }, func(l *dump.Line) error {
			text.Write(l.AppendText(nil))
			text.WriteByte('\n')
			return nil
		})
		for _, words := range c.words {
			if err != nil || !strings.Contains(text.String(), words) {
				t.Errorf("%T: %v\n%swant %s", c.item, err, text.String(), words)
			}
		}
	}
	for _, later := range [][]byte{{2, 1, 1}, {1, 1, 1, 200, 0}, nil} {
		err := Entry(later, 100, func(kind string) *dump.Line { return &dump.Line{Kind: kind} }, func(l *dump.Line) error {
			if l.Damage == "" {
				t.Errorf("%x: %s", later, l.AppendText(nil))
			}
			return nil
		})
		if err != nil {
			t.Error(err)
		}
	}
}
