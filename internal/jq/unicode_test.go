//go:build integration

package jq

import (
	"errors"
	"strings"
	"testing"
	"unicode"

	"golang.org/x/text/cases"
	"golang.org/x/text/unicode/norm"

	"github.com/firndb/firn"
)

// Newer tables change results only for letters that the older ones lacked, but events can have those.
// Before you accept them here, make the hashes of the definitions that call unicodeFunctions depend on
// the tables (Program.Variant, and unique.IDOf for the expressions under unique), and let a cluster
// version switch them, so that all nodes compute the same.
func TestUnicodeTablesArePinned(t *testing.T) {
	if got := unicode.Version + " " + norm.Version + " " + cases.UnicodeVersion; got != "17.0.0 17.0.0 17.0.0" {
		t.Errorf("the Unicode tables are %s; see the comment on this test", got)
	}
}

func TestUnicodeFunctions(t *testing.T) {
	for _, expression := range []string{
		`["li@café.example", "LI@CAFÉ.EXAMPLE", "li@cafe\u0301.example"] | map(casefold) | unique == ["li@café.example"]`,
		`("JÖRG@MÜLLER.DE" | casefold) == "jörg@müller.de"`,
		`["Straße", "STRASSE", "ΟΔΟΣ", "οδος"] | map(casefold) == ["strasse", "strasse", "οδοσ", "οδοσ"]`,
		`("cafe" | casefold) != ("café" | casefold)`,
		`"Größe" | [lower, upper] == ["größe", "GRÖßE"]`,
		`"e\u0301ﬁ" | [nfc, nfd, nfkc, nfkd] == ["\u00e9ﬁ", "e\u0301ﬁ", "\u00e9fi", "e\u0301fi"]`,
		`null | [casefold, lower, upper, nfc, nfd, nfkc, nfkd] | all(. == null)`,
		`def lower: "own"; ("A" | lower) == "own"`,
	} {
		p, err := Compile(expression)
		if err != nil {
			t.Fatal(err)
		}
		if holds, err := p.Holds(t.Context(), nil); !holds {
			t.Errorf("%s does not hold: %v", expression, err)
		}
		if hasOwn := strings.HasPrefix(expression, "def"); (p.CheckLenient() == nil) != hasOwn {
			t.Errorf("%s in a lenient definition: %v", expression, p.CheckLenient())
		}
	}
	for expression, want := range map[string]string{
		`5 | casefold`: "casefold takes a string, not the number 5",
		`"\ufdfa" * 20000 | try (nfkd | nfkd) catch 1`: "steps",
	} {
		p, err := Compile(expression)
		if err == nil {
			_, err = p.Run(t.Context(), nil)
		}
		if !errors.Is(err, firn.ErrProgram) || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", expression, err)
		}
	}
}

func TestAllCasesOfALetterFoldAlike(t *testing.T) {
	for r := range unicode.MaxRune {
		if other := unicode.SimpleFold(r); other != r && casefold(string(r)) != casefold(string(other)) {
			t.Errorf("%U and %U differ", r, other)
		}
	}
}
