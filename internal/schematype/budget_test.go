package schematype

import (
	"errors"
	"strconv"
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/testing/testenv"
)

// list joins n copies of a text, with their number for @ and the next one for §.
func list(n int, text string) string {
	items := make([]string, n)
	for i := range items {
		items[i] = strings.NewReplacer("@", strconv.Itoa(i), "§", strconv.Itoa(i+1)).Replace(text)
	}
	return strings.Join(items, ",")
}

// chain has n definitions, each of which refers to the next with NEXT.
func chain(n int, schema string) string {
	definitions := list(n, `"d@":`+strings.ReplaceAll(schema, "NEXT", `{"$ref":"#/$defs/d§"}`))
	return `{"$ref":"#/$defs/d0","$defs":{` + definitions + `,"d` + strconv.Itoa(n) + `":{"type":"object"}}}`
}

func nested(depth int, schema string) string {
	return strings.Repeat(`{"type":"array","items":`, depth) + schema + strings.Repeat("}", depth)
}

func unions(n int, option string) string {
	return `{"anyOf":[` + list(n, option) + `],"oneOf":[` + list(n, option) + `]}`
}

func parseWithinCap(t *testing.T, schema string) (parsed *Type, err error) {
	t.Helper()
	const bytesMax = 200 << 20 // allocated in total, most of it garbage
	if allocated := testenv.Allocated(func() { parsed, err = Parse([]byte(schema)) }); allocated > bytesMax {
		t.Errorf("%.100s: %d bytes of text allocate %d MiB", schema, len(schema), allocated>>20)
	}
	return parsed, err
}

func TestLargeSchemas(t *testing.T) {
	enum := `{"enum":[` + list(20_000, `"v@"`) + `]}`
	for name, c := range map[string]struct {
		schema string
		want   Kind
	}{
		"two unions":          {unions(4000, `{"type":"object"}`), Unknown},
		"two small unions":    {unions(30, `{"properties":{"f@":{}}}`), Union},
		"enum":                {enum, String},
		"two enums":           {`{"allOf":[{"$ref":"#/$defs/e"},{"enum":["v1","x"]}],"$defs":{"e":` + enum + `}}`, String},
		"an enum many times":  {`{"properties":{` + list(1000, `"f@":{"$ref":"#/$defs/e"}`) + `},"$defs":{"e":` + enum + `}}`, Unknown},
		"fields":              {`{"properties":{` + list(3000, `"f@":{"type":"string"}`) + `},"required":[` + list(3000, `"f@"`) + `]}`, Object},
		"diamonds":            {chain(60, `{"properties":{"a":NEXT,"b":NEXT}}`), Object},
		"diamonds to combine": {chain(60, `{"allOf":[{"properties":{"a":NEXT,"b":NEXT}},{"properties":{"a":{"allOf":[NEXT,{"type":"object"}]},"b":{"allOf":[NEXT,{"type":"object"}]}}}]}`), Unknown},
		"deep":                {nested(120, `{"type":"string"}`), Array},
	} {
		if parsed, err := parseWithinCap(t, c.schema); err != nil {
			t.Errorf("%s: %v", name, err)
		} else if parsed.Kind != c.want {
			t.Errorf("%s: the kind is %d, want %d", name, parsed.Kind, c.want)
		}
	}
}

func TestCostlySchemasAreRefused(t *testing.T) {
	for want, schema := range map[string]string{
		"40001 objects":       `{"anyOf":[` + list(40_000, `{}`) + `]}`,
		"paths":               nested(120, `{"anyOf":[`+list(5000, `{}`)+`]}`),
		"5000 ids":            `{"anyOf":[` + list(5000, `{"$id":"a:@"}`) + `]}`,
		"regular expressions": `{"anyOf":[` + list(100, `{"pattern":"(?i)[B-\\x{1E942}]"}`) + `]}`,
	} {
		if _, err := parseWithinCap(t, schema); !errors.Is(err, firn.ErrTooLarge) || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

// FuzzParse also repeats a part of the schema, since random changes seldom make a text large.
func FuzzParse(f *testing.F) {
	f.Add(unions(1, "PARTS"), `{"properties":{"f@":{"const":@}}}`, uint8(3))
	f.Add(`{"allOf":[PARTS]}`, `{"anyOf":[{"required":["a@"]},{"enum":["@",null]}],"unevaluatedProperties":false}`, uint8(20))
	f.Add(`{"$ref":"#/$defs/d0","$defs":{PARTS,"d9":true}}`, `"d@":{"type":["array","object"],"items":{"$ref":"#/$defs/d§"},"patternProperties":{"a":{"$ref":"#"}}}`, uint8(9))
	f.Fuzz(func(t *testing.T, schema, part string, count uint8) {
		if (1+strings.Count(schema, "PARTS"))*len(part)*int(count) <= 64<<10 {
			_, _ = parseWithinCap(t, strings.ReplaceAll(schema, "PARTS", list(int(count), part)))
		}
	})
}
