package wire

import (
	"errors"
	"fmt"
	"reflect"
	"testing"

	"github.com/firndb/firn"
)

// settings has grown twice, and not at its end.
type settings struct {
	Rate  uint64 `wire:"since=3"`
	Name  string
	Tags  []string `wire:"since=2,nil,max=2"`
	Extra string
}

type configure struct {
	Settings settings `wire:"inline"`
	Credit   uint64
	Some     []settings `wire:"optional,max=1,only=Name"`
}

func (*configure) Kind() Kind { return KindDefine }

func TestLaterFields(t *testing.T) {
	for _, c := range []struct {
		message configure
		version Version
		body    string
	}{
		{configure{Settings: settings{Name: "a"}, Credit: 1}, 3, "93a161a001"},
		{configure{Settings: settings{Name: "a", Tags: []string{}}}, 2, "95a161a0009090"},
		{configure{Settings: settings{Name: "a", Rate: 5}}, 3, "96a161a00090c005"},
		{configure{Some: []settings{{Name: "a", Tags: []string{"b"}}}}, 2, "94a0a0009192a16191a162"},
	} {
		body := c.version.appendBody(nil, &c.message)
		if got := fmt.Sprintf("%x", body); got != c.body {
			t.Errorf("%+v is written as %s, want %s", c.message, got, c.body)
		}
		var read configure
		if err := c.version.parseInto(&read, body); err != nil || !reflect.DeepEqual(read, c.message) {
			t.Errorf("%s is read as %+v (%v), want %+v", c.body, read, err, c.message)
		}
		isKnown := reflect.DeepEqual(Version(1).appendBody(nil, &c.message), body)
		if err := Version(1).parseInto(new(configure), body); isKnown == errors.Is(err, firn.ErrUnsupported) {
			t.Errorf("%s at version 1: %v", c.body, err)
		}
	}
}

func TestLimitInTag(t *testing.T) {
	for tags, want := range map[int]error{2: nil, 3: firn.ErrInvalid} {
		body := AppendBody(nil, &configure{Settings: settings{Tags: make([]string, tags)}})
		if err := ParseInto(new(configure), body); !errors.Is(err, want) {
			t.Errorf("%d tags: got %v, want %v", tags, err, want)
		}
	}
}

func TestInvalidLayouts(t *testing.T) {
	for what, v := range map[string]any{
		"an unknown option": struct {
			A bool `wire:"added=2"`
		}{},
		"an unknown limit": struct {
			A []bool `wire:"max=Nothing"`
		}{},
		"a type that cannot be sent": struct{ A map[string]bool }{},
		"a number with a fraction":   struct{ A float64 }{},
		"an index after a gap": struct {
			A bool `wire:"1"`
		}{},
		"an index used twice": struct {
			A, B bool `wire:"0"`
		}{},
	} {
		func() {
			defer func() {
				if recover() == nil {
					t.Errorf("%s is accepted", what)
				}
			}()
			LayoutOf(reflect.TypeOf(v))
		}()
	}
}
