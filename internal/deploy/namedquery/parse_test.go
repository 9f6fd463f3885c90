package namedquery

import (
	"errors"
	"reflect"
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/deploy"
)

func parse(text string) ([]*Query, error) {
	return Parse([]deploy.File{{Path: "q.sql", Text: []byte(text)}})
}

func TestParse(t *testing.T) {
	all, err := parse("/* about the file */\r\n--name: Second\r\n-- Why.\r\n-- Params: a TEXT, :b time?,\r\n-- param: c integer[]\r\n" +
		"SELECT :a, @b, 'x\r\ny;' -- how  \r\n  WHERE 1 IN (:c);; -- the end\r\n\r\n-- name: first\r\nSELECT 1")
	if err != nil || len(all) != 2 {
		t.Fatal(all, err)
	}
	q := all[0]
	params := []Value{{Name: "a", Type: "text"}, {Name: "b", Type: "time", Nullable: true}, {Name: "c", Type: "integer", IsList: true}}
	if q.Name != "Second" || q.Place != "q.sql:2" || q.Comment != "Why." || !reflect.DeepEqual(q.Params, params) {
		t.Errorf("got %+v", q)
	}
	if want := []string{"SELECT :a, @b, 'x\ny;' -- how", "  WHERE 1 IN (:c)"}; !reflect.DeepEqual(q.Lines(), want) {
		t.Errorf("got %q", q.Lines())
	}
}

func TestCommentsAndQuotesHideNamesAndSpaces(t *testing.T) {
	const old = "/*\n-- name: old\nSELECT 1;\n*/\n"
	all, err := parse(old + "--\u00a0name:\u00a0a\n-- It's /* one\u00a0row.\n" + old + "SELECT '/*\u00a0';\n" + old + "-- name: b\nSELECT 2")
	if err != nil || len(all) != 2 || all[0].Name != "a" || all[0].SQL != "SELECT '/*\u00a0'" || all[1].Place != "q.sql:16" {
		t.Errorf("got %v, %v", all, err)
	}
	if HasQueries(deploy.File{Text: []byte(old + "CREATE TABLE t (a int)")}) {
		t.Error("a name in a comment counts")
	}
}

func TestFaults(t *testing.T) {
	for text, want := range map[string]string{
		"\nSELECT 1":                                          "q.sql:2: the statement has no name",
		"-- name: a\n-- name: b\nSELECT 1":                    "q.sql:1: the query a has no statement",
		"-- name: a\nSELECT\u00a01":                           "q.sql:2: the character U+00A0 is a no-break",
		"-- name: a":                                          "the query a has no statement",
		"-- name: a\nSELECT 1; SELECT 2":                      "has a second statement",
		"-- name: a\nSELECT 1\n-- name: a\nSELECT 2":          "q.sql:3: the query a is also defined at q.sql:1",
		"-- name: a b\nSELECT 1":                              `"a b" is not a valid name`,
		"-- name: a :one\nSELECT 1":                           "has :one, but every query returns a list",
		"-- name: a\nSELECT ?":                                "has the parameter ?; give it a name",
		"-- name: a\nSELECT $1":                               "has the parameter $1; give it a name",
		"-- name: a\nSELECT :b":                               "does not declare :b",
		"-- name: a\n-- params: b text\nSELECT ':b'":          "does not use its parameter b",
		"-- name: a\n-- params: b\nSELECT :b":                 `"b" is not a valid parameter`,
		"-- name: a\n-- params: b int\nSELECT :b":             `has the type "int"; use text, integer`,
		"-- name: a\n-- params: b text, b integer\nSELECT :b": "declared twice",
	} {
		if _, err := parse(text); !errors.Is(err, firn.ErrInvalid) || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %s", text, err, want)
		}
	}
}
