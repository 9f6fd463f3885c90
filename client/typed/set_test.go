package typed_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"math/big"
	"reflect"
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client/typed"
)

type (
	closed  struct{}
	lenient struct{ CreditedV2 }
	issued  struct {
		Lines []CreditedV2 `json:"lines"`
		Note  *string      `json:"note"`
		Pair  [2]int       `json:"pair,omitzero"`
		More  any          `json:"more,omitempty"`
	}
	counted struct {
		N big.Int `json:"n"` // its marshaler has a pointer receiver
	}
	unreadable struct{ Number fmt.Stringer }
)

var bills = typed.MustSet[any](
	typed.Declare[CreditedV1]("Credited", 1),
	typed.Declare[CreditedV2]("Credited", 3),
	typed.Declare[closed]("Closed", 1),
	typed.Declare[lenient]("Lenient", 1).IgnoreExtra(),
	typed.Declare[issued]("Issued", 1),
	typed.Declare[counted]("Counted", 1),
	typed.Declare[unreadable]("Unreadable", 1),
)

func stored(name string, schema uint32, data string) firn.Event {
	return firn.Event{Stream: "bill-1", Revision: 4, Type: name, Schema: schema, Data: []byte(data)}
}

func TestDecode(t *testing.T) {
	for _, c := range []struct {
		event firn.Event
		want  any
	}{
		{stored("Credited", 0, `{"amount":5}`), CreditedV1{5}},
		{stored("Credited", 1, `{"amount": 0}`), CreditedV1{}},
		{stored("Credited", 3, `{"cents":5}`), CreditedV2{5}},
		{stored("Issued", 0, `{"more":{"a":"x","A":"y"}}`), issued{More: map[string]any{"a": "x", "A": "y"}}},
		{stored("Closed", 0, ``), closed{}},
		{stored("Closed", 0, `null`), closed{}},
		{stored("Lenient", 0, `{"cents":5,"note":"x"}`), lenient{CreditedV2{5}}},
		{stored("Issued", 0, `{"more":9007199254740993}`), issued{More: json.Number("9007199254740993")}},
	} {
		if got, err := bills.Decode(c.event); err != nil || !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s: got %#v, %v; want %#v", c.event.Data, got, err, c.want)
		}
	}
}

func TestDecodeRefuses(t *testing.T) {
	erased := stored("Credited", 1, `{"amount":5}`)
	erased.Blank()
	for want, e := range map[string]firn.Event{
		"its type is not declared":    stored("Other", 0, `{}`),
		"are [1 3]; add an upcaster":  stored("Credited", 2, `{"cents":5}`),
		"are [1 3]; declare a struct": stored("Credited", 4, `{"cents":5}`),
		`"cents"; add the field`:      stored("Credited", 1, `{"cents":5}`),
		"correct the data":            stored("Credited", 1, `{"amount":1.5}`),
		"/amount is missing or null":  stored("Credited", 1, `{"amount":null}`),
		"/cents is missing":           stored("Lenient", 1, `{"amount":5}`),
		"/lines/1/cents is missing":   stored("Issued", 1, `{"lines":[{"cents":1},{}]}`),
		"/pair has length 3, not 2":   stored("Issued", 1, `{"pair":[1,2,3]}`),
		"/Amount and /amount differ":  stored("Credited", 1, `{"amount":1,"Amount":9}`),
		"/PAIR and /pair differ":      stored("Issued", 1, `{"pair":[1,2],"PAIR":[0,0]}`),
		"is not JSON":                 stored("Closed", 1, `{} {}`),
		"it is erased":                erased,
	} {
		got, err := bills.Decode(e)
		failure, ok := errors.AsType[*typed.DecodeError](err)
		if got != nil || !ok || failure.Revision != 4 || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, %v; want %q", got, err, want)
		}
		if !errors.Is(err, firn.ErrProgram) {
			t.Errorf("%v is no ErrProgram", err)
		}
		if errors.Is(err, typed.ErrUndeclaredType) != (e.Type == "Other") {
			t.Errorf("only an undeclared type may be skipped: %v", err)
		}
	}

	notUpcast := stored("Credited", 1, `{"amount":5}`)
	notUpcast.Fault = firn.Errorf(firn.ErrProgram, "the step has failed")
	if _, err := bills.Decode(notUpcast); !errors.Is(err, firn.ErrProgram) {
		t.Errorf("got %v, want the event's fault", err)
	}
}

func TestDrafts(t *testing.T) {
	got, err := bills.Drafts(CreditedV1{5}, CreditedV2{6}, counted{*big.NewInt(7)})
	want := []firn.Draft{
		{Type: "Credited", Data: []byte(`{"amount":5}`)},
		{Type: "Credited", Schema: 3, Data: []byte(`{"cents":6}`)},
		{Type: "Counted", Data: []byte(`{"n":7}`)},
	}
	if err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, %v; want %v", got, err, want)
	}
	for _, data := range []any{nil, 5, &closed{}, issued{More: math.NaN()}, unreadable{big.NewInt(1)}, issued{More: struct{ hidden int }{1}}} {
		if drafts, err := bills.Drafts(closed{}, data); drafts != nil || !errors.Is(err, firn.ErrInvalid) {
			t.Errorf("%#v: got %v, %v", data, drafts, err)
		}
	}
}

func TestNewSetRefuses(t *testing.T) {
	first := typed.Declare[closed]("Closed", 1)
	for want, second := range map[string]typed.Declaration{
		"has no event type":            {},
		"versions count from 1":        typed.Declare[issued]("Issued", 0),
		"declare a struct":             typed.Declare[*issued]("Issued", 1),
		"is declared twice":            typed.Declare[closed]("Closed", 2),
		"are both Closed in version 1": typed.Declare[issued]("Closed", 1),
	} {
		if _, err := typed.NewSet[any](first, second); !errors.Is(err, firn.ErrInvalid) || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
	if _, err := typed.NewSet[fmt.Stringer](first); !errors.Is(err, firn.ErrInvalid) {
		t.Errorf("a struct without the set's methods: %v", err)
	}
}
