package jsonline

import "testing"

func TestRepeatedName(t *testing.T) {
	for text, want := range map[string]string{
		`{"amount":500,"b":2,"amount":1}`:   "amount",
		`{"amount" : 500, "\u0061mount":1}`: "amount",
		`{"amount\u0000":500,"amount":1}`:   "amount",
		`[1,{"a":{"x":1,"y":{},"x":2}}]`:    "x",
		`{"q\"":1,"q\"":2}`:                 `q"`,
		`{"a":{"a":1},"b":{"a":2}}`:         "",
		`[{"a":1},{"a":2}]`:                 "",
		`{"a":"a","b":"\"a\":{\\"}`:         "",
		`{"a":1,"a":2} and more`:            "",
		`}{::"\`:                            "",
		``:                                  "",
	} {
		if got, found := RepeatedName([]byte(text)); found != (want != "") || found && got != want {
			t.Errorf("%s: got %q, %t; want %q", text, got, found, want)
		}
	}
}
