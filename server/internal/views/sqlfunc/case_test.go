package sqlfunc

import "testing"

func TestCase(t *testing.T) {
	db := replaced(t)
	db.want(`lower(''), lower(NULL), upper(1.5), upper(x'61'), lower('@AZ['), upper('az{')`, `'' NULL '1.5' 'A' '@az[' 'AZ{'`)
	db.want(`upper('Grüße, οδος ı'), lower('MÜLLER ΟΔΟΣ İȺ'), hex(lower(x'41ff42'))`, `'GRÜßE, ΟΔΟΣ I' 'müller οδοσ iⱥ' '61FF62'`)
}
