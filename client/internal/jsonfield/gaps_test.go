package jsonfield

import (
	"encoding/json"
	"os"
	"testing"
)

func TestAlikeVectors(t *testing.T) {
	text, err := os.ReadFile("../../scenarios/vectors/fields.json")
	if err != nil {
		t.Fatal(err)
	}
	var vectors map[string][][2]string
	if err := json.Unmarshal(text, &vectors); err != nil {
		t.Fatal(err)
	}
	for kind, pairs := range vectors {
		for _, pair := range pairs {
			if want := kind == "alike"; areAlike(pair[0], pair[1]) != want || areAlike(pair[1], pair[0]) != want {
				t.Errorf("%q should be %s", pair, kind)
			}
		}
	}
}
