package fixedtext

import (
	"encoding/json"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"reflect"
	"testing"
	"unicode"
	"unicode/utf8"
)

var texts = map[string]any{
	"NotMember":          NotMember,
	"ArchiveChanged":     ArchiveChanged,
	"StoreBegins":        StoreBegins,
	"SchedulesFailed":    SchedulesFailed,
	"SchedulesPaused":    SchedulesPaused,
	"IssuersNotReloaded": IssuersNotReloaded,
	"ServerIsFirn":       ServerIsFirn,
	"ExpectedNone":       ExpectedNone,
	"ExpectedExists":     ExpectedExists,
	"ActualNone":         ActualNone,
	"ExpectedRevision":   ExpectedRevision,
	"ActualRevision":     ActualRevision,
	"ActualDeleted":      ActualDeleted,
	"Conflict":           Conflict,
	"ConditionFailed":    ConditionFailed,
	"MatchedSinceSet":    MatchedSinceSet,
	"DeletedSinceSet":    DeletedSinceSet,
	"Tombstoned":         Tombstoned,
	"IDReused":           IDReused,
	"AllStored":          AllStored,
	"SomeStored":         SomeStored,
	"StoredOutOfOrder":   StoredOutOfOrder,
	"StoredAndDeleted":   StoredAndDeleted,
	"EventsScavenged":    EventsScavenged,
	"Refused":            Refused,
}

func TestVectors(t *testing.T) {
	content, err := os.ReadFile("testdata/texts.json")
	if err != nil {
		t.Fatal(err)
	}
	var vectors []struct {
		Name      string
		Arguments []any
		Text      string
	}
	if err := json.Unmarshal(content, &vectors); err != nil {
		t.Fatal(err)
	}
	hasVector := map[string]bool{}
	for _, v := range vectors {
		hasVector[v.Name] = true
		got := reflect.ValueOf(texts[v.Name])
		if got.Kind() == reflect.Func {
			var arguments []reflect.Value
			for i, a := range v.Arguments {
				arguments = append(arguments, reflect.ValueOf(a).Convert(got.Type().In(i)))
			}
			got = got.Call(arguments)[0]
		}
		if got.String() != v.Text {
			t.Errorf("%s is a format, and must stay\n%s\nbut is\n%s", v.Name, v.Text, got)
		}
	}
	file, err := parser.ParseFile(token.NewFileSet(), "fixedtext.go", nil, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	for node := range ast.Preorder(file) {
		name := ""
		switch node := node.(type) {
		case *ast.FuncDecl:
			name = node.Name.Name
		case *ast.ValueSpec:
			name = node.Names[0].Name
		}
		if name != "" && !hasVector[name] {
			t.Errorf("%s has no vector in testdata/texts.json", name)
		}
	}
}

// %q itself escapes what Go's version of Unicode does not call printable.
func TestQuotingIsUnchanged(t *testing.T) {
	const printableInUnicode15 = 148998
	printable := 0
	for r := range rune(unicode.MaxRune + 1) {
		if q := quoted(string(r)); utf8.ValidRune(r) && (q == `"`+string(r)+`"` || r == '"' || r == '\\') {
			printable++
		}
	}
	if printable != printableInUnicode15 {
		t.Errorf("%d characters are not escaped, and in earlier releases %d", printable, printableInUnicode15)
	}
	if got, want := quoted("\u00e9\u2ffc\U0001fae9\xff\n"), `"é\u2ffc\U0001fae9\xff\n"`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
