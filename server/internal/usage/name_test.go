package usage

import "testing"

func TestNameOf(t *testing.T) {
	for actor, want := range map[string]string{
		"":                  "(no user)",
		"acme":              "acme",
		"customer:acme:a:b": "customer:acme:",
		"staff::ann":        "staff::ann",
		"no:subject":        "no:subject",
	} {
		if got := NameOf(actor); got != want {
			t.Errorf("%q is counted as %q; want %q", actor, got, want)
		}
	}
}
