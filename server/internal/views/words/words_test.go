package words

import (
	"slices"
	"strings"
	"testing"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

func split(text string) (all []string) {
	var s Splitter
	for word := range s.Words([]byte(text)) {
		all = append(all, string(word))
	}
	return all
}

func TestWords(t *testing.T) {
	for text, want := range map[string]string{
		"Ölmühle GROẞ & Söhne":           "olmuhle gross sohne",
		"E\u0301cole d’été, No.42":       "ecole d ete no 42",
		"Łódź Søren Þór Œuvre":           "lodz soren thor oeuvre",
		"İstanbul ISPARTA ırmak":         "istanbul isparta irmak",
		"ΟΔΌΣ οδός Ёлка":                 "οδοσ οδοσ елка",
		"Donau\u00addampf\u200bschiff":   "donaudampf schiff",
		"ﬁn Ａ１ Firn™ 😀":                  "fin a1 firn",
		"コーヒー200g ｶﾗｰprint":              "コ ー ヒ ー 200g カ ラ ー print",
		"東京tower":                        "東 京 tower",
		"हिन्दी भाषा":                    "हिन्दी भाषा",
		"مُحَمَّد":                       "محمد",
		"a\xffb\x00c \u0301 \"*()\\%_ -": "a b c",
	} {
		if got := strings.Join(split(text), " "); got != want {
			t.Errorf("%q has the words %q, want %q", text, got, want)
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

func FuzzQuery(f *testing.F) {
	f.Add("Anna Annabel Bo", "ann anna b")
	f.Add("Anna", "anna annab")
	f.Add("ab abc b", "abd a")
	f.Add("", "((")
	f.Fuzz(func(t *testing.T, text, typed string) {
		want := true
		for _, prefix := range split(typed) {
			want = want && slices.ContainsFunc(split(text), func(word string) bool { return strings.HasPrefix(word, prefix) })
		}
		q := NewQuery([]byte(typed))
		q.Begin()
		q.Add([]byte(typed))
		q.Begin()
		if q.Add([]byte(text)); q.Matched() != want {
			t.Errorf("whether %q matches %q is not %t", text, typed, want)
		}
	})
}
