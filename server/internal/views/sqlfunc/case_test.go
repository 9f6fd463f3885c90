//go:build integration

package sqlfunc

import (
	"bytes"
	"testing"
	"unicode"
	"unicode/utf8"
)

func TestCaseAgreesWithPackageBytes(t *testing.T) {
	var text []byte
	for r := range rune(0x20000) {
		text = utf8.AppendRune(text, r)
	}
	if !bytes.Equal(appendInCase(nil, text, unicode.UpperCase), bytes.ToUpper(text)) {
		t.Error("upper differs")
	}
	if !bytes.Equal(appendInCase(nil, text, unicode.LowerCase), bytes.ToLower(text)) {
		t.Error("lower differs")
	}
}

func TestCase(t *testing.T) {
	db := replaced(t)
	db.want(`lower(''), lower(NULL), upper(1.5), upper(x'61'), lower('@AZ['), upper('az{')`, `'' NULL '1.5' 'A' '@az[' 'AZ{'`)
	db.want(`upper('Grüße, οδος ı'), lower('MÜLLER ΟΔΟΣ İȺ'), hex(lower(x'41ff42'))`, `'GRÜßE, ΟΔΟΣ I' 'müller οδοσ iⱥ' '61FF62'`)
}
