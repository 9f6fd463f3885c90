package jsonvalue

import (
	"strings"
	"testing"
)

func TestEqualTexts(t *testing.T) {
	long := "0." + strings.Repeat("1", 2000)
	for _, c := range []struct {
		a, b  string
		equal bool
	}{
		{`{"a":1.50,"b":[null,"x"]}`, `{"b":[null,"x"],"a":1.5}`, true},
		{`100`, `1E+2`, true},
		{`-0.012`, `-12e-3`, true},
		{`-0.0`, `0e7`, true},
		{`1e999999`, `10e999998`, true},
		{`1e9999999999999`, `1e9999999999999`, true},
		{`1e9999999999999`, `2e9999999999999`, false},
		{long + "1", long + "2", false},
		{`9007199254740993`, `9007199254740992`, false},
		{`["x"]`, `[{}]`, false},
		{`1`, ``, false},
		{`10`, `1`, false},
		{`0.1`, `0.01`, false},
		{`-1`, `1`, false},
		{`1`, `"1"`, false},
		{`[1,2]`, `[2,1]`, false},
		{`{"a":null}`, `{}`, false},
		{`{`, `{`, false},
	} {
		a, b := []byte(c.a), []byte(c.b)
		if EqualTexts(a, b) != c.equal || EqualTexts(b, a) != c.equal {
			t.Errorf("%.40s and %.40s: want %v", a, b, c.equal)
		}
	}
}
