//go:build integration

package console_test

import (
	"encoding/json"
	"strings"
	"unicode/utf16"
)

// marked returns a text with the page's marks in «», placed as a browser would count.
func (r reply) marked(text string) string {
	r.user.Helper()
	if !strings.Contains(r.html, "data-marks") {
		return text
	}
	var sent struct{ Marks []struct{ From, To int } }
	r.user.must(nil, json.Unmarshal([]byte(r.attribute(`data-marks="([^"]*)"`)), &sent))
	units, marked, done := utf16.Encode([]rune(text)), "", 0
	for _, m := range sent.Marks {
		marked += string(utf16.Decode(units[done:m.From])) + "«" + string(utf16.Decode(units[m.From:m.To])) + "»"
		done = m.To
	}
	return marked + string(utf16.Decode(units[done:]))
}

var unmark = strings.NewReplacer("«", "", "»", "").Replace

func testQueryMarks(u user) {
	for _, want := range []string{
		"SELECT 'ä😀',\n  '😀ü' FROM «FROM» events",
		"SELECT '😀', «e.größe» FROM events e",
		"SELECT 1 +«»",
		"SELECT «'open»",
		"SELECT 1 FROM «nowhere»",
		"SELECT nowhere FROM nowhere",
		"SELECT ordrs.x FROM «ordrs»",
		"SELECT 1 FROM events e JOIN events c ON «c.nope» = e.id",
		`SELECT 'c.nope' FROM events e JOIN events c ON "c"."nope" = e.id`,
		"SELECT 1; «SELECT» 2",
		`SELECT «"a, at line 1, column 2; b"» FROM events`,
		"SELECT 1 FROM events WHERE time > «now»() - 3600",
		"DELETE FROM events",
	} {
		page := u.get(sqlPage(unmark(want)))
		page.attribute(`(notice bad)[^>]*role="alert">`)
		if got := page.marked(unmark(want)); got != want {
			u.Errorf("marked %q, want %q", got, want)
		}
	}
}

func testDefinitionMarks(u user) {
	const head = "fold: marks # 😀\ncategory: marks\n"
	for kind, sources := range map[string][]string{
		"folds": {
			head + "«typo: ä»\non:\n  «A: .a = = 1»\n",
			head + "on:\n  A: merge\n «B: merge»\n", // the library says line 4
			head + "on:\n  «A: [1»\n  B: 2\n",       // and here line 3
			head + "on:\n«\tA: merge»\n",
			head + "on: {A: 1,\n  B: 2\n  , C: 3 D: 4}\n",
			head + "# \u2028\ntypo: 1\non: {A: merge}\n",
		},
		"upcasters": {"upcaster: marks\ncategory: marks\n«typo: 1»\nsteps: [{type: A, from: 1, to: 2, jq: .}]\n"},
		"schemas":   {"{\"type\": \"😀\",\n \"version\": 1 «x»}", `{"type": "A"«»`, `{"type": "A"}`},
	} {
		form := u.get("editor?kind=" + kind)
		for _, want := range sources {
			for _, do := range []string{"try", "save"} {
				if got := form.submit("source", unmark(want), "do", do).marked(unmark(want)); got != want {
					u.Errorf("%s marked %q, want %q", do, got, want)
				}
			}
		}
	}
	u.get("check").submit("source", "upcaster: a\nsteps:\n  - type: A\n to: 2\n").has("line 4: did not find", "Line 4 to: 2")
}
