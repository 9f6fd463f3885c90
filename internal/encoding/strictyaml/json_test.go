package strictyaml

import "testing"

func TestJSONThatYAMLRefuses(t *testing.T) {
	for text, want := range map[string]string{
		`{"a":"n\/a","b":"\\/","c":1.10}`:      `{"a":"n/a","b":"\\/","c":1.10}`,
		"\uFEFF" + `{"\ud83d\ude00":"\"\n\/"}`: `{"😀":"\"\n/"}`,
		"\t{\"a\"\n:\t\"\u0080\"}":             "{\"a\":\"\u0080\"}",
	} {
		root, err := Document([]byte(text), "fold")
		if err != nil {
			t.Errorf("%s: %v", text, err)
		} else if got, _ := new(Reader).JSON(root, 2); string(got) != want {
			t.Errorf("%s is read as %s, want %s", text, got, want)
		}
	}
	text := []byte("{\"a\"\n:\"\\/\",\n\"category\":\"loan\"}")
	if root, err := Document(text, "fold"); err != nil || root.Content[2].Line != 3 || Category(text) != "loan" {
		t.Errorf("a line or the category is lost: %v", err)
	}
}
