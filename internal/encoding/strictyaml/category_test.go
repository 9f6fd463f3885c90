package strictyaml

import "testing"

func TestCategoryOfWhatCannotBeRead(t *testing.T) {
	for text, want := range map[string]string{
		"upcaster: u\ncategory: order\nsteps: [{newKey: 1}]":                  "order",
		"\uFFFD\uFFFDc\x00a\x00t\x00e\x00g\x00o\x00r\x00y\x00:\x00 \x00o\x00": "o",
		"category: [1]": "",
		"{":             "",
	} {
		if got := Category([]byte(text)); got != want {
			t.Errorf("%q is for %q, want %q", text, got, want)
		}
	}
}
