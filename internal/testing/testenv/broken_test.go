package testenv

import (
	"strings"
	"testing"
)

func TestAnUpgradeStepIsARowWithARemedy(t *testing.T) {
	notes := strings.ReplaceAll(`'firn prose' is gone.

| Change | What to do |
|---|---|
| 'firn a' and 'firn b --x' are gone. | Use 'firn c'. |
| 'firn d' is gone. | |
| 'GET /v1/e' has no 'f'. | Read 'g'. |

| New | Why |
|---|---|
| 'firn h' | It is faster. |
`, "'", "`")
	for names, want := range map[string]bool{
		"firn a": true, "firn b --x": true, "GET /v1/e,f": true,
		"firn b": false, "firn c": false, "firn d": false, "firn h": false, "firn prose": false, "GET /v1/e,g": false, "firn a,f": false,
	} {
		if got := hasUpgradeStep(notes, strings.Split(names, ",")); got != want {
			t.Errorf("%s has an upgrade step: %t, want %t", names, got, want)
		}
	}
}

func TestOnlyTheListedChangeIsIntended(t *testing.T) {
	const list = "POST /v1/a: removed the field b\nfirn c prints other JSON\n"
	for change, want := range map[string]bool{
		"POST /v1/a: removed the field b": true, "firn c prints other JSON\nwith details": true,
		"POST /v1/a: removed": false, "POST /v1/a: removed the field bb": false, "firn c is gone": false,
	} {
		if got := isIntended(list, change); got != want {
			t.Errorf("%q is intended: %t, want %t", change, got, want)
		}
	}
}
