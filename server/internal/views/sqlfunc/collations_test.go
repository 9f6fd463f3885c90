//go:build integration

package sqlfunc

import (
	"fmt"
	"testing"
)

func TestCollations(t *testing.T) {
	db := replaced(t)
	const names = `value FROM json_each('["Zoe", "Öz", "Émile", "oz", "Oz", "Łukasz", "adam", ""]') ORDER BY value`
	db.want(names, `'' 'Oz' 'Zoe' 'adam' 'oz' 'Émile' 'Öz' 'Łukasz'`)
	db.want(names+` COLLATE UNICODE`, `'' 'adam' 'Émile' 'Łukasz' 'oz' 'Oz' 'Öz' 'Zoe'`)
	db.want(names+` COLLATE unicode_sv`, `'' 'adam' 'Émile' 'Łukasz' 'oz' 'Oz' 'Zoe' 'Öz'`)
	db.want(names+` COLLATE unicode_de DESC LIMIT 1`, `'Zoe'`)
	db.refuses(names+` COLLATE unicode_xx`, `no such collation`)
	db.want(`char(101, 769) = 'é' COLLATE unicode, x || 'a' < x || 'b' COLLATE unicode FROM (SELECT printf('%.2000c', '€') AS x)`, `0 1`)
	db.want(`'MÜLLER' = 'müller' COLLATE NOCASE, 'u' = 'ü' COLLATE NOCASE, '_' < 'A' COLLATE NOCASE, 'a' < 'AB' COLLATE NOCASE`, `1 0 1 1`)
}

func FuzzCollations(f *testing.F) {
	f.Add([]byte("e\u0301\u0323ł"), []byte("É\xe2\x82"))
	db := replaced(f)
	f.Fuzz(func(t *testing.T, a, b []byte) {
		for _, name := range []string{Unicode, Unicode + "_cs", Instant, "NOCASE"} {
			sql := fmt.Sprintf(`(a < b) + (b < a) + (a = b) FROM (SELECT CAST(x'%x' AS text) COLLATE %s AS a, CAST(x'%x' AS text) COLLATE %[2]s AS b)`, a, name, b)
			if got := db.eval(sql); got != "1" {
				t.Errorf("%s is %s", sql, got)
			}
		}
	})
}
