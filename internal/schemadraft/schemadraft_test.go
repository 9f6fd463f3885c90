package schemadraft

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/upcaster"
)

func draftsOf(all []firn.Event) *Drafts {
	d := New("order")
	for i := range all {
		d.Add(&all[i], &all[i])
	}
	return d
}

func placed(data ...string) (all []firn.Event) {
	for _, text := range data {
		all = append(all, firn.Event{Type: "Placed", ContentType: firn.JSON, Data: []byte(text)})
	}
	return all
}

func TestDraft(t *testing.T) {
	source, _ := draftsOf(placed(
		`{"at":"2027-01-04T10:00:00Z","day":"2027-01-04","total":1,"note":null,"lines":[{"count":1}],"by":{"ann@example.org":1},"tags":[]}`,
		`{"at":"2027-01-04T10:00:00+01:00","day":"2027-01-04T10:00:00Z","total":1.5,"note":"x","lines":[],"by":{"bob":2}}`,
	)).YAML()
	const want = `# From 2 events.
# Check: "/by" is taken for a map, because its keys look like data
# Check: "/tags" is always empty, so its content is unknown
type: Placed
version: 1
category: order
schema:
  type: object
  required: [at, by, day, lines, note, total]
  additionalProperties: false
  properties:
    at: {type: string, format: date-time}
    by:
      type: object
      additionalProperties: {type: integer}
    day: {type: string}
    lines:
      type: array
      items:
        type: object
        required: [count]
        additionalProperties: false
        properties:
          count: {type: integer}
    note: {type: [string, "null"]}
    tags: {type: array}
    total: {type: number}
`
	if _, got, _ := strings.Cut(string(source), "\n\n"); got != want {
		t.Errorf("got\n%s", got)
	}
}

func TestKeysThatAreDataAreLeftOut(t *testing.T) {
	for _, keys := range []string{"ann bob cyd dan eve", "order-7", "cus_9s6XKz", "4711", "c0ffee00-dead-4eef-8eef-c0ffeec0ffee"} {
		var data []string
		for key := range strings.FieldsSeq(keys) {
			data = append(data, `{"by":{"`+key+`":{"sha256":"secret","line_1":1}}}`)
		}
		source, _ := draftsOf(placed(data...)).YAML()
		if text := string(source); strings.Contains(text, strings.Fields(keys)[0]) || strings.Contains(text, "secret") || !strings.Contains(text, "[line_1, sha256]") {
			t.Errorf("%s:\n%s", keys, text)
		}
	}
}

var (
	oddNames = []string{
		"a", "b", "c", "d", "e", "f", "", "null", "on", "<<", "a\n---\nb", "# c", "x: y", "%s", "$ref", "type", "é\u2028\u0085\ufeff\x00\x7f", "😀", `"\`, "7", "8", "9", "order-1", "iso3166", "ann@example.org",
		strings.Repeat("long", 300),
	}
	oddScalars = []string{
		"null", "true", "1", "-0", "1.0", "1e2", "12345678901234567890123", `""`, `"\ud800"`, `"2027-01-04T10:00:00Z"`, `"2027-01-04t10:00:00z"`, `"2027-02-30T10:00:00Z"`,
	}
)

// randomJSON may repeat a key.
func randomJSON(r *rand.Rand, scalars []string, depth int) string {
	parts := make([]string, r.IntN(4))
	switch kind := r.IntN(4); {
	case depth == 0 || kind == 0:
		return scalars[r.IntN(len(scalars))]
	case kind == 1:
		for i := range parts {
			parts[i] = randomJSON(r, scalars, depth-1)
		}
		return "[" + strings.Join(parts, ",") + "]"
	}
	for i := range parts {
		name, _ := json.Marshal(oddNames[r.IntN(len(oddNames))])
		parts[i] = string(name) + ":" + randomJSON(r, scalars, depth-1)
	}
	return "{" + strings.Join(parts, ",") + "}"
}

func wantEventsFit(t *testing.T, all []firn.Event) {
	t.Helper()
	source, _ := draftsOf(all).YAML()
	if again, _ := draftsOf(all).YAML(); !bytes.Equal(source, again) {
		t.Fatal("the same events give another text")
	}
	schemas := map[form]*upcaster.Schema{}
	for documents := yaml.NewDecoder(bytes.NewReader(source)); ; {
		var d struct {
			Type    string
			Version uint32
			Schema  any
		}
		err := documents.Decode(&d)
		if errors.Is(err, io.EOF) {
			break
		}
		text, encodeErr := json.Marshal(d.Schema)
		schema, compileErr := upcaster.NewSchema(text)
		if err := errors.Join(err, encodeErr, compileErr); err != nil {
			t.Fatalf("%v\n%.5000s", err, source)
		}
		schemas[form{d.Type, d.Version}] = schema
	}
	for _, e := range all {
		if err := schemas[formOf(&e)].Validate(e.ContentType, e.Data); err != nil {
			t.Fatalf("%.500s: %v\n%.5000s", e.Data, err, source)
		}
	}
}

func TestEveryEventFitsItsDraft(t *testing.T) {
	for seed := range uint64(200) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			r := rand.New(rand.NewPCG(seed, 0))
			scalars := oddScalars[r.IntN(len(oddScalars)):]
			scalars = scalars[:1+r.IntN(len(scalars))]
			var all []firn.Event
			for range 1 + r.IntN(60) {
				e := firn.Event{Type: oddNames[9+r.IntN(2)], Schema: r.Uint32N(3), ContentType: firn.JSON, Data: []byte(randomJSON(r, scalars, 4))}
				switch r.IntN(300) {
				case 0:
					e.ContentType = "text/plain"
				case 1:
					e.Data = e.Data[:len(e.Data)/2]
				}
				all = append(all, e)
			}
			wantEventsFit(t, all)
		})
	}
}

func TestLimits(t *testing.T) {
	name := func(i int) string { return fmt.Sprintf("%c%c", 'a'+i/26, 'a'+i%26) }
	wide := func(fields int, value string) string {
		parts := make([]string, fields)
		for i := range parts {
			parts[i] = fmt.Sprintf("%q:%s", name(i), value)
		}
		return "{" + strings.Join(parts, ",") + "}"
	}
	for _, data := range []string{wide(fieldsMax+50, "1"), wide(100, wide(100, "1")), strings.Repeat(`{"a":`, 100) + "1" + strings.Repeat("}", 100), "1e999999", ""} {
		wantEventsFit(t, placed(data, `{"aa":"x"}`))
	}
	d := New("order")
	d.placesLeft = 1
	for _, e := range placed(`{"a":1}`, `{"b":1}`) {
		d.Add(&e, &e)
	}
	if source, doubts := d.YAML(); !bytes.Contains(source, []byte("schema: true")) || len(doubts) != 1 {
		t.Errorf("%s", source)
	}
}

func TestFormats(t *testing.T) {
	for values, want := range map[string]string{
		`9007199254740991 -9007199254740991`:      "{type: integer}",
		`1 9007199254740993`:                      "{type: integer, format: int64}",
		`-9007199254740993 null`:                  `{type: [integer, "null"], format: int64}`,
		`12345678901234567890123`:                 "{type: integer, format: int64}",
		`9007199254740993 0.5`:                    "{type: number}",
		`9007199254740993 "2027-01-04T10:00:00Z"`: "{type: [string, integer], format: int64}",
		`"2027-01-04T10:00:00.5+01:00"`:           "{type: string, format: date-time}",
		`"2027-01-04t10:00:00Z"`:                  "{type: string}",
		`"2027-01-04T10:00:00z"`:                  "{type: string}",
		`"2016-12-31T23:59:60Z"`:                  "{type: string}",
	} {
		var data []string
		for value := range strings.FieldsSeq(values) {
			data = append(data, `{"a":`+value+`}`)
		}
		if source, _ := draftsOf(placed(data...)).YAML(); !strings.Contains(string(source), " a: "+want+"\n") {
			t.Errorf("%s: want %s in\n%s", values, want, source)
		}
		wantEventsFit(t, placed(data...))
	}
}

func TestKeysThatOnlyLookLikeIDs(t *testing.T) {
	for data, isMap := range map[string]bool{
		`{"iso3166":"DE"}`:                             false,
		`{"iso3166":"DE","a":1} {"b":1}`:               false,
		`{"to":{"iso3166":"DE","a":1}} {"to":{"a":1}}`: false,
		`{"iso3166":"DE","iso4217":"EUR","a":1}`:       false,
		`{"order-7":1} {"order-8":1}`:                  true,
		`{"a":1,"order-7":1} {"a":1,"order-8":1}`:      true,
		`{"to":{"order-7":1}}`:                         true,
		`{"a":1,"ann@example.org":1}`:                  true,
	} {
		all := placed(strings.Fields(data)...)
		source, _ := draftsOf(all).YAML()
		if text := string(source); strings.Contains(text, "taken for a map") != isMap || strings.Contains(text, "order-7") || strings.Contains(text, "ann@") {
			t.Errorf("%s:\n%s", data, text)
		}
		wantEventsFit(t, all)
	}
}
