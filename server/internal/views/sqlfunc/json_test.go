//go:build integration

package sqlfunc

import (
	"fmt"
	"strings"
	"testing"
)

func TestJSONValuesAreSQLites(t *testing.T) {
	ours, theirs := replaced(t), builtin(t)
	values := `null|true|false|0|-0|-0.0|7|-7|2.50|1e2|1E-2|0x1F|.5|5.|+1|9223372036854775807|-9223372036854775808|1e19|0.30000000000000004|` +
		`""|"a"|"ä"|"7"|"a\"b\\\n\/"|"\u00e4\ud83d\ude00"|"a\u0000b"|[]|[1, "a"]|{"b": {"c": 1.10}}`
	for value := range strings.SplitSeq(values, "|") {
		for _, path := range []string{"$.a", "$.missing"} {
			args := fmt.Sprintf(`('{"a": %s}', '%s')`, value, path)
			const both = "%[1]s, json_array(%[1]s)"
			ours.want(fmt.Sprintf(both, JSONValue+`("->"`+args+")"), theirs.eval(fmt.Sprintf(both, `"->>"`+args)))
			ours.want(fmt.Sprintf(both, JSONExtract+`("->"`+args+")"), theirs.eval(fmt.Sprintf(both, "json_extract"+args)))
		}
	}
}
