package fixedtext

import (
	"encoding/json"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"reflect"
	"testing"

	"github.com/firndb/firn/internal/fixedtext/reasons"
)

var texts = map[string]any{
	"NotMember":          NotMember,
	"ArchiveChanged":     ArchiveChanged,
	"StoreBegins":        StoreBegins,
	"SchedulesFailed":    SchedulesFailed,
	"SchedulesPaused":    SchedulesPaused,
	"IssuersNotReloaded": IssuersNotReloaded,
	"ServerIsFirn":       ServerIsFirn,
	"ExpectedNone":       reasons.ExpectedNone,
	"ExpectedExists":     reasons.ExpectedExists,
	"ActualNone":         reasons.ActualNone,
	"ExpectedRevision":   reasons.ExpectedRevision,
	"ActualRevision":     reasons.ActualRevision,
	"ActualDeleted":      reasons.ActualDeleted,
	"Conflict":           reasons.Conflict,
	"ConditionFailed":    reasons.ConditionFailed,
	"MatchedSinceSet":    reasons.MatchedSinceSet,
	"DeletedSinceSet":    reasons.DeletedSinceSet,
	"Tombstoned":         reasons.Tombstoned,
	"IDReused":           reasons.IDReused,
	"AllStored":          reasons.AllStored,
	"SomeStored":         reasons.SomeStored,
	"StoredOutOfOrder":   reasons.StoredOutOfOrder,
	"StoredAndDeleted":   reasons.StoredAndDeleted,
	"EventsScavenged":    reasons.EventsScavenged,
	"Refused":            reasons.Refused,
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
	wantVectors(t, "fixedtext.go", hasVector)
	wantVectors(t, "reasons/reasons.go", hasVector)
}

func wantVectors(t *testing.T, path string, hasVector map[string]bool) {
	file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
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
