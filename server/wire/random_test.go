package wire

import (
	"encoding/json"
	"math/rand/v2"
	"reflect"
	"testing"
	"time"

	"github.com/firndb/firn"
)

// someValues has values of the types that are coded by hand.
var someValues = func() map[reflect.Type][]any {
	at := time.UnixMicro(1772375527123456).UTC()
	match := firn.Match{{Types: []string{"Paid"}, Tags: []string{"room:1"}}}
	all := map[reflect.Type][]any{
		reflect.TypeFor[firn.Life](): {firn.Delete{}, firn.Truncate{Before: 3}, firn.Limits{MaxAge: time.Hour}},
		reflect.TypeFor[any]():       {int64(-1), "a", 0.5, at, json.Number("1.10")},
	}
	for _, v := range []any{
		firn.ID{1}, [16]byte{2}, at, time.Second, 1.5, firn.None, firn.At(7), firn.EndPoint(), firn.MomentPoint(at), match, firn.Match{},
		firn.Query{Stream: "a"}, firn.Query{Match: match, CheckpointTime: at}, firn.Recurrence{Every: time.Hour, CatchUp: firn.CatchUpOnce},
		SnapshotInfo{Fold: "a", Whole: true}, [][]any{{nil, true}}, map[string]any{"a": "b"}, firn.ViewUsed{Name: "a", Keyless: 1},
	} {
		all[reflect.TypeOf(v)] = append(all[reflect.TypeOf(v)], v)
	}
	return all
}()

// fill sets what a layout sends to a random value, which is often zero.
func fill(r *rand.Rand, l *Layout, v reflect.Value) {
	switch kind := v.Kind(); {
	case l.Fields != nil || kind == reflect.Struct && l.byHand == nil:
		for i := range l.Fields {
			fill(r, &l.Fields[i], l.Fields[i].in(v))
		}
	case kind == reflect.Slice && l.Elem == nil && l.byHand == nil:
		if !l.Nilable || r.IntN(2) == 0 {
			v.SetBytes(make([]byte, r.IntN(3)))
		}
	case !l.Required && r.IntN(2) == 0:
	case l.byHand != nil:
		values := someValues[l.Type]
		v.Set(reflect.ValueOf(values[r.IntN(len(values))]))
	case kind == reflect.Pointer:
		v.Set(reflect.New(l.Elem.Type))
		elem := *l.Elem
		elem.Required = true
		fill(r, &elem, v.Elem())
	case kind == reflect.Slice:
		v.Set(reflect.MakeSlice(l.Type, 2, 2))
		fill(r, l.Elem, v.Index(0))
		fill(r, l.Elem, v.Index(1))
	case kind == reflect.Array:
		v.Bytes()[0] = 1
	case kind == reflect.Bool:
		v.SetBool(true)
	case kind == reflect.String:
		v.SetString(l.Name)
	case kind == reflect.Int:
		v.SetInt(r.Int64N(1000))
	case l.Max > 0:
		v.SetUint(1 + r.Uint64N(l.Max))
	default:
		v.SetUint(1 + r.Uint64N(255))
	}
}

// TestRandomMessages sends every field of every tagged message, so a new one needs no sample.
func TestRandomMessages(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for k, l := range TaggedLayouts() {
		for range 200 {
			m := New(k)
			fill(r, l, reflect.ValueOf(m).Elem())
			if got, err := Parse(k, AppendBody(nil, m)); err != nil || !reflect.DeepEqual(got, m) {
				t.Fatalf("%v: got %+v (%v), want %+v", k, got, err, m)
			}
		}
	}
}
