package wire_test

import (
	"bytes"
	"errors"
	"fmt"
	"iter"
	"os"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/vmihailenco/msgpack/v5"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/wire"
)

const latest wire.Version = wire.ProtocolVersion

// unknownField is a value that no field takes.
var unknownField = []any{"x", []any{[]byte{1, 2}}}

// generic returns a message as the MessagePack library reads it.
func generic(t *testing.T, body []byte) []any {
	t.Helper()
	v, err := msgpack.NewDecoder(bytes.NewReader(body)).DecodeInterface()
	if err != nil {
		t.Fatal(err)
	}
	return v.([]any)
}

func parseGeneric(t *testing.T, k wire.Kind, v any) (wire.Message, error) {
	t.Helper()
	body, err := msgpack.Marshal(v)
	if err != nil {
		t.Fatal(err)
	}
	return wire.Parse(k, body)
}

// edits yields a copy of v for each array in it, in which edit has replaced that array.
func edits(v []any, edit func([]any) []any) iter.Seq[[]any] {
	return func(yield func([]any) bool) {
		if !yield(edit(slices.Clone(v))) {
			return
		}
		for i := range v {
			inner, isArray := v[i].([]any)
			if !isArray {
				continue
			}
			for edited := range edits(inner, edit) {
				outer := slices.Clone(v)
				if outer[i] = edited; !yield(outer) {
					return
				}
			}
		}
	}
}

func isRequest(k wire.Kind) bool {
	return k.Operation().Answer != 0 || slices.Contains([]wire.Kind{wire.KindHello, wire.KindCancel, wire.KindCredit}, k)
}

// TestFurtherFields adds a field to each array of each sample. Wherever that is not malformed, a
// request is refused as unsupported, and an answer is read as before.
func TestFurtherFields(t *testing.T) {
	longer := map[bool]int{}
	for _, s := range samples() {
		k := s.message.Kind()
		for body := range edits(generic(t, wire.AppendBody(nil, s.message)), func(a []any) []any { return append(a, unknownField) }) {
			m, err := parseGeneric(t, k, body)
			switch {
			case s.name == "hello": // of a later version; see TestLaterHello
			case errors.Is(err, firn.ErrInvalid): // in a list, or in the place of a field that was left out
			case isRequest(k) && errors.Is(err, firn.ErrUnsupported), !isRequest(k) && reflect.DeepEqual(m, s.message):
				longer[isRequest(k)]++
			case k == wire.KindSQLRows, k == wire.KindSQLAnswer, k == wire.KindFeedPage: // it may be taken for a further row
			default:
				t.Errorf("%s as %v is read as %+v (%v)", s.name, body, m, err)
			}
		}
	}
	if longer[true] < 100 || longer[false] < 100 {
		t.Errorf("only %d requests and %d answers took a further field", longer[true], longer[false])
	}
}

// TestLaterHello has a field that a client sends before it knows the node's version.
func TestLaterHello(t *testing.T) {
	for highest, want := range map[wire.Version]error{latest: firn.ErrUnsupported, latest + 1: nil} {
		hello := generic(t, wire.AppendBody(nil, &wire.Hello{VersionMin: 1, VersionMax: highest, Cluster: someID}))
		if _, err := parseGeneric(t, wire.KindHello, append(hello, unknownField)); !errors.Is(err, want) {
			t.Errorf("from a client of version %d: got %v, want %v", highest, err, want)
		}
	}
}

// TestMissingFields leaves out the zeros at the end of each array of each sample.
func TestMissingFields(t *testing.T) {
	trim := func(a []any) []any {
		for len(a) > 1 && slices.Contains([]string{"0", "false", `""`, "<nil>"}, strings.TrimPrefix(fmt.Sprintf("%#v", a[len(a)-1]), "0x")) {
			a = a[:len(a)-1]
		}
		return a
	}
	// In these, a zero is a value, or says that the field is known.
	except := []string{"append-transfer", "append-schedules", "append-recurring", "append-schedule-dates", "schedule-is", "schedule-is-withheld", "snapshot-list-partial", "watch-sql"}
	shortened := 0
	for _, s := range samples() {
		body := wire.AppendBody(nil, s.message)
		whole := generic(t, body)
		for shorter := range edits(whole, trim) {
			if reflect.DeepEqual(shorter, whole) || slices.Contains(except, s.name) {
				continue
			}
			shortened++
			if m, err := parseGeneric(t, s.message.Kind(), shorter); err != nil || !reflect.DeepEqual(m, s.message) {
				t.Errorf("%s as %v is read as %+v (%v)", s.name, shorter, m, err)
			}
		}
	}
	if shortened < 100 {
		t.Errorf("only %d arrays were shortened", shortened)
	}
}

// TestMissingValues reads bodies without fields. They are zero, unless zero is refused.
func TestMissingValues(t *testing.T) {
	needValues := []wire.Kind{
		wire.KindError, wire.KindStreamInfo, wire.KindChange, wire.KindCreateGroup, wire.KindUpdateGroup, wire.KindUpdateGroupFilter, wire.KindDeleteGroup,
		wire.KindUnpark, wire.KindDefine, wire.KindDeploy, wire.KindRebuildView, wire.KindEraseWithin, wire.KindEraseStreams,
	}
	for _, k := range wire.Kinds() {
		m, err := parseGeneric(t, k, []any{})
		if slices.Contains(needValues, k) != errors.Is(err, firn.ErrInvalid) || err == nil && !reflect.DeepEqual(m, wire.New(k)) {
			t.Errorf("%v without fields is read as %+v (%v)", k, m, err)
		}
	}
	// Without its prefix, this would erase the subject in all streams.
	if _, err := parseGeneric(t, wire.KindEraseWithin, []any{nil, "", "customer:78", false, false, false}); !errors.Is(err, firn.ErrInvalid) {
		t.Errorf("EraseWithin without a prefix: %v", err)
	}
}

// TestEmptyItems fills frames with items that have no fields, each of which is one byte.
func TestEmptyItems(t *testing.T) {
	const items = 400_000
	body := append([]byte{0x91, 0xdd, 0, items >> 16, items >> 8 & 0xff, items & 0xff}, bytes.Repeat([]byte{0x90}, items)...)
	for _, k := range []wire.Kind{wire.KindBackup, wire.KindErasureList, wire.KindViewList, wire.KindGroupList} {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		_, err := wire.Parse(k, body)
		runtime.ReadMemStats(&after)
		if taken := after.TotalAlloc - before.TotalAlloc; !errors.Is(err, firn.ErrInvalid) || taken > items {
			t.Errorf("%v: %d bytes were allocated, and the error is %v", k, taken, err)
		}
	}
}

// TestEmptyMatches has such items in lists that are read by hand, each of which is within its limit.
func TestEmptyMatches(t *testing.T) {
	group := generic(t, wire.AppendBody(nil, &wire.DefineGroup{Is: wire.KindCreateGroup, ID: someID}))[1].([]any)
	group = append(group, slices.Repeat([]any{[]any{}}, firn.MatchNamesMax))
	if _, err := parseGeneric(t, wire.KindDeploy, []any{someID[:], 0, []any{}, slices.Repeat([]any{group}, 10)}); !errors.Is(err, firn.ErrInvalid) || !strings.Contains(err.Error(), "limit") {
		t.Errorf("got %v", err)
	}
}

// TestOlderPeer writes an answer with fields of version 2 for a client of version 1.
func TestOlderPeer(t *testing.T) {
	known := wire.ClusterStatus{Leader: "n1", Nodes: []wire.NodeStatus{{ID: "n1"}}}
	all := wire.ClusterStatus{Leader: "n1", Nodes: []wire.NodeStatus{{ID: "n1", HoldVersion: 7}}, CopiedAt: someTime}
	if got, want := wire.Version(1).AppendFrame(nil, 1, &all), wire.AppendFrame(nil, 1, &known); !bytes.Equal(got, want) {
		t.Errorf("version 1 gets %x, want %x", got, want)
	}
}

// TestOlderNode checks requests in the place of a node that would skip their unknown fields.
func TestOlderNode(t *testing.T) {
	for body, want := range map[string]error{"92c0c3": nil, "93c0c3c3": firn.ErrUnsupported} {
		if err := wire.Version(1).CheckRequest(wire.KindScavenge, unhex(t, body)); !errors.Is(err, want) {
			t.Errorf("%s: got %v, want %v", body, err, want)
		}
	}
}

// walk visits a layout and all within it, each with its path.
func walk(l *wire.Layout, path string, visit func(string, *wire.Layout)) {
	visit(path, l)
	if l.Elem != nil {
		walk(l.Elem, path+"*", visit)
	}
	for i := range l.Fields {
		walk(&l.Fields[i], fmt.Sprint(path, ".", i), visit)
	}
}

// TestTags asks for a limit on each list that a client can send, and for versions that exist.
func TestTags(t *testing.T) {
	for k, l := range wire.TaggedLayouts() {
		walk(l, k.String(), func(path string, l *wire.Layout) {
			if isRequest(k) && l.Elem != nil && l.Type.Kind() == reflect.Slice && l.Max == 0 {
				t.Errorf("the list %s (%s) needs a max in its tag", l.Name, path)
			}
			if l.Since > latest {
				t.Errorf("the field %s (%s) is of version %d; raise wire.ProtocolVersion", l.Name, path, l.Since)
			}
		})
	}
}

// TestHandWritten counts the fields of the structs whose tags have no effect. A new one would not be sent.
func TestHandWritten(t *testing.T) {
	for _, c := range []struct {
		value  any
		fields int
	}{
		{firn.Query{}, 22}, {firn.Condition{}, 6}, {firn.MatchItem{}, 3}, {firn.Command{}, 5}, {firn.Write{}, 6}, {firn.ScheduleOp{}, 12},
		{firn.Recurrence{}, 5}, {firn.Appended{}, 9}, {firn.Written{}, 6}, {firn.Delivery{}, 5}, {firn.Token{}, 2}, {firn.Settlement{}, 4},
		{firn.ViewUsed{}, 5}, {firn.Truncate{}, 1}, {firn.Limits{}, 3}, {firn.Metadata{}, 1}, {firn.Delete{}, 0}, {firn.Tombstone{}, 0},
		{wire.Append{}, 2}, {wire.AppendAt{}, 2}, {wire.AppendHistory{}, 2}, {wire.Write{}, 5}, {wire.ScheduleOp{}, 2}, {wire.Appended{}, 7},
		{wire.WrittenAt{}, 4}, {wire.Read{}, 2}, {wire.Events{}, 1}, {wire.Credit{}, 1}, {wire.Deliveries{}, 1}, {wire.Delivery{}, 9},
		{wire.DeliveryFault{}, 2}, {wire.Settle{}, 5}, {wire.SQLRows{}, 1}, {wire.ScheduleIs{}, 2}, {wire.StateIs{}, 1}, {wire.SnapshotInfo{}, 8},
	} {
		if typ := reflect.TypeOf(c.value); typ.NumField() != c.fields {
			t.Errorf("%v is encoded by hand; add its new field to that code, and then count it here", typ)
		}
	}
}

// TestVersion1 compares the fields that have no since in their tags with those that Firn 0.6 knows.
// A node of 0.6 would ignore any other.
func TestVersion1(t *testing.T) {
	var got strings.Builder
	for k, l := range wire.TaggedLayouts() {
		fmt.Fprintf(&got, "%v %s\n", k, shape(l))
	}
	for _, part := range []reflect.Type{reflect.TypeFor[firn.ScheduleResult](), reflect.TypeFor[wire.Prefetch]()} { // of hand-written messages
		fmt.Fprintf(&got, "%v %s\n", part.Name(), shape(wire.LayoutOf(part)))
	}
	want, err := os.ReadFile("testdata/version1.layouts")
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(want)) {
		if !strings.Contains("\n"+got.String(), "\n"+line) {
			t.Errorf("a new field needs the tag wire:\"since=%d\", and old ones must keep their places. Version 1 has\n%s", latest, line)
		}
	}
}

// shape draws the fields of version 1. An array can end before a question mark.
func shape(l *wire.Layout) string {
	switch {
	case l.Elem != nil:
		return shape(l.Elem)
	case l.Fields == nil && l.Name != "":
		return l.Name
	}
	var fields []string
	for _, f := range l.Fields {
		if f.Since == 0 {
			fields = append(fields, map[bool]string{true: "?"}[f.Optional]+shape(&f))
		}
	}
	return "[" + strings.Join(fields, " ") + "]"
}
