package jq

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/itchyny/gojq"
	"golang.org/x/text/cases"
	"golang.org/x/text/unicode/norm"
)

// unicodeFunctions are not jq's own. Snapshots, rows and the index of unique values keep their
// results, which depend on the Unicode tables. TestUnicodeTablesArePinned says what to do when those change.
var unicodeFunctions = map[string]func(string) string{
	"casefold": casefold,
	"lower":    strings.ToLower, // each letter maps to one letter, as in SQL
	"upper":    strings.ToUpper,
	"nfc":      norm.NFC.String,
	"nfd":      norm.NFD.String,
	"nfkc":     norm.NFKC.String,
	"nfkd":     norm.NFKD.String,
}

// casefold gives the same text for two that Unicode calls a canonical caseless match. ToLower is for
// Cherokee, whose two cases Fold swaps.
func casefold(text string) string {
	return norm.NFC.String(strings.ToLower(cases.Fold().String(norm.NFD.String(text))))
}

// unicodeOptions keep null, as SQL does, so that [.tenant, (.email | casefold)] lacks a part if .email does.
func (m *machine) unicodeOptions() (all []gojq.CompilerOption) {
	for name, convert := range unicodeFunctions {
		all = append(all, gojq.WithFunction("__"+name, 0, 0, func(v any, _ []any) any {
			text, isText := v.(string)
			if v == nil {
				return nil
			} else if !isText {
				return fmt.Errorf("%s takes a string, not the %s %s; convert it with tostring", name, gojq.TypeOf(v), gojq.Preview(v))
			}
			if err := m.budget.pay(len(text)); err != nil {
				return err
			}
			return convert(text)
		}))
	}
	return all
}

// CheckLenient returns an ErrInvalid if the program calls a function that release 0.6 does not have.
func (p *Program) CheckLenient() error {
	for _, name := range slices.Sorted(maps.Keys(unicodeFunctions)) {
		if p.uses[signature("__"+name, 0)] {
			return p.invalid(fmt.Errorf("%s needs cluster version 8; finish the upgrade first", name))
		}
	}
	return nil
}
