package typed

import "testing"

func TestSameJSON(t *testing.T) {
	const given = `{"a":[1.10,"x"],"b":9007199254740993}`
	for other, want := range map[string]bool{
		`{"b":9007199254740993,"a":[1.1,"x"]}`:    true,
		`{"a":[1.10,"x"],"b":9007199254740992}`:   false,
		`{"a":["1.10","x"],"b":9007199254740993}`: false,
		`{"a":[1.10,{}],"b":9007199254740993}`:    false,
		`{"a":[1.10,"x"]}`:                        false,
		``:                                        false,
	} {
		if sameJSON([]byte(given), []byte(other)) != want || sameJSON([]byte(other), []byte(given)) != want {
			t.Errorf("%s: want %v", other, want)
		}
	}
}
