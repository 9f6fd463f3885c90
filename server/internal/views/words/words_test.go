package words

import (
	"bytes"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

func split(text string) (all []string) {
	var s Splitter
	for word := range s.terms(s.simplified([]byte(text))) {
		all = append(all, string(word))
	}
	return all
}

func TestTerms(t *testing.T) {
	for text, want := range map[string]string{
		"Ölmühle GROẞ & Söhne":           "olmuhle gross sohne",
		"E\u0301cole d’été, No.42":       "ecole dete ete no42 42",
		"Łódź Søren Þór Œuvre":           "lodz soren thor oeuvre",
		"İstanbul ISPARTA ırmak":         "istanbul isparta irmak",
		"ΟΔΌΣ οδός Ёлка":                 "οδοσ οδοσ елка",
		"Donau\u00addampf\u200bschiff":   "donaudampf schiff",
		"ﬁn Ａ１ Firn™ 😀":                  "fin a1 firn 😀",
		"ｶﾞｽ20g":                         "ガス20g ス20g 20g",
		"東京tower":                        "東京tower 京tower tower",
		"हिन्दी भाषा":                    "हिन्दी भाषा",
		"مُحَمَّد":                       "محمد",
		"a\xffb\x00c \u0301 \"*()\\%_ -": "a b c",
	} {
		if got := strings.Join(split(text), " "); got != want {
			t.Errorf("%q has the terms %q, want %q", text, got, want)
		}
	}
}

// However a letter is typed, it finds itself.
func TestFormsOfALetterHaveTheSameWords(t *testing.T) {
	for r := range rune(0x3100) {
		if !unicode.IsLetter(r) {
			continue
		}
		want := split("a" + string(r))
		for _, form := range []string{string(unicode.ToUpper(r)), string(unicode.ToLower(r)), norm.NFD.String(string(r))} {
			if got := split("a" + form); !slices.Equal(got, want) {
				t.Errorf("%q gives %q, and %q gives %q", r, want, form, got)
			}
		}
	}
}

func matches(text, typed string) bool {
	q := NewQuery([]byte(typed))
	q.Begin()
	q.Add([]byte(typed)) // which Begin must forget
	q.Begin()
	q.Add([]byte(text))
	return q.Matched()
}

func TestSearches(t *testing.T) {
	long := strings.Repeat("東京大阪", 100)
	for _, c := range []struct{ typed, finds, misses string }{
		{"東京", "東京|東京都|私は東京に|東京tower|(東京)", "京都の東|京東|関東 京都|関東・京都|東、京"},
		{"山田太郎", "山田 太郎|担当山田\u3000太郎", "太郎 山田|山田、太郎|山田\n太郎"},
		{"東", "東|京都の東|関東地方", "京都"},
		{"大阪 東京", "東京から大阪へ", "東大 京阪"},
		{"タワー", "東京タワー|ﾀﾜｰ", "ワーター"},
		{"バス", "バス停|ﾊﾞｽ|ハ\u3099ス", "バズ|パス|ハス|スバル"},
		{"ジョンスミス", "ジョン・スミス", "スミス・ジョン"},
		{"ジョン・スミス", "ジョンスミス|スミス ジョン", "ジョン"},
		{"3月5日", "2026年3月5日|3 月 5 日", "5月3日|13月5日"},
		{"Tシャツ", "白いＴシャツ|T シャツ", "Tokyo シャツ"},
		{"tower", "東京Tower", "watchtower"},
		{"서울", "서울에서|나는 서울", "울서"},
		{"กรุงเทพ", "ฉันอยู่กรุงเทพมหานคร", "เทพกรุง"},
		{long + "都", "の" + long + "都", long + "の都"},
		{"nodejs", "node.js|Node-JS|nodejs", "node js|node. JS"},
		{"node.js", "node.js|nodejs|js for node", "node|deno.js"},
		{"js", "node.js", "nodejs"},
		{"obrien", "O'Brien|O’Brien|OʼBrien|O´Brien|OBrien", "Brien"},
		{"O'Brien", "O’Brien|OBrien|O Brien", "Brien"},
		{"brien", "O'Brien", "OBrien"},
		{"dont", "don't|DON’T", "don"},
		{"att", "AT&T", "at t"},
		{"5551234", "555-1234", "555.1234|555,1234"},
		{"C++", "C++|c++17|C/C++, Go|Ｃ＋＋|C++入門", "C|C#|cat|C+|abc++"},
		{"c#", "C#|C#9", "C|C++|#c"},
		{"c", "C++|cat", "abc"},
		{"ann+bob", "ann+bob@example.com|Bob and Ann", "ann"},
		{"€", "5 €|€5|5€", "5 $|EUR"},
		{"$5", "$5|5 ＄", "€5"},
		{"Firn™", "Firn|Firn®", "Fern™"},
		{"❤", "I ❤\ufe0f it", "I 👍 it"},
		{"🇪🇸", "Madrid 🇪🇸", "🇸🇪|🇩🇪 🇸🇪"},
		{" % ", "5%", "5"},
		{"™", "Firn™", "Firn"},
		{"++", "C++", "a+b"},
	} {
		for want, texts := range map[bool]string{true: c.finds, false: c.misses} {
			for text := range strings.SplitSeq(texts, "|") {
				if matches(text, c.typed) != want {
					t.Errorf("whether %.40q finds %.40q is not %t", c.typed, text, want)
				}
				checkLookups(t, text, c.typed)
			}
		}
	}
	if !matches("a", "") || !matches("a", " \t") {
		t.Error("an empty search misses a text")
	}
}

// checkLookups fails if an index would miss a text that matches.
func checkLookups(t *testing.T, text, typed string) {
	t.Helper()
	if !matches(text, typed) {
		return
	}
	for _, prefixes := range NewQuery([]byte(typed)).Lookups() {
		found := false
		for entry := range new(Splitter).Entries([]byte(text)) {
			found = found || slices.ContainsFunc(prefixes, func(prefix string) bool { return bytes.HasPrefix(entry, []byte(prefix)) })
		}
		if !found {
			t.Errorf("%q finds %q, but not through the entries %q", typed, text, prefixes)
		}
	}
}

// TestAgainstRegexp searches for words without joiners, in texts with them.
func TestAgainstRegexp(t *testing.T) {
	random := rand.New(rand.NewPCG(9, 0))
	textOf := func(alphabet string, most int) string {
		runes := make([]rune, random.IntN(most))
		for i := range runes {
			runes[i] = []rune(alphabet)[random.IntN(len([]rune(alphabet)))]
		}
		return string(runes)
	}
	for range 5000 {
		text, typed, want := textOf("aab東京.' ", 16), textOf("ab東京 ", 6), true
		for word := range strings.FieldsSeq(typed) {
			var pattern strings.Builder
			var last rune
			for _, r := range word {
				switch isLatin := r < 'z'; {
				case last == 0 && isLatin:
					pattern.WriteString(`\b`)
				case last != 0 && (!isLatin || last > 'z'):
					pattern.WriteString(" ?")
				case isLatin:
					pattern.WriteString("[.']?")
				}
				pattern.WriteRune(r)
				last = r
			}
			// A space follows the first character only if that stands alone.
			expression := regexp.MustCompile(`^([東京]) \?([東京])`).ReplaceAllString(pattern.String(), `(${1}|(^|[.' ])${1} )${2}`)
			want = want && regexp.MustCompile(expression).MatchString(text)
		}
		if matches(text, typed) != want {
			t.Fatalf("whether %q finds %q is not %t", typed, text, want)
		}
		checkLookups(t, text, typed)
	}
}

func FuzzQuery(f *testing.F) {
	f.Add("Anna Annabel Bo", "ann anna b")
	f.Add("Anna", "anna annab")
	f.Add("ab abc b", "abd a")
	f.Add("", "((")
	f.Add("a.b東京c++ €", "ab東 c+")
	f.Fuzz(func(t *testing.T, text, typed string) {
		if !matches(text+"\n\n"+typed, typed) {
			t.Errorf("%q does not find itself after %q", typed, text)
		}
		checkLookups(t, text, typed)
	})
}
