package archtest

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// applyFiles are the files in engine/internal whose code runs for an entry.
var applyFiles = []string{
	"apply/*.go", "groups/applier.go", "snapshots/partial.go", "snapshots/save.go", "snapshots/writer.go", "lookup/gone.go",
	"lookup/protections_retention.go",
	"schedules/append.go", "schedules/applier.go", "schedules/doom.go", "schedules/fire.go", "schedules/recur.go", "schedules/reader.go", "schedules/reason.go", "schedules/repeat.go",
	"schedules/replace.go", "schedules/review.go", "schedules/verdict.go", "schedules/writer.go",
	"tagindex/cursor.go", "tagindex/search.go", "tagindex/term.go", "tagindex/update.go",
}

// loopsOverEntry are the functions whose loops run over the parts of the entry, of one schedule, or
// of the rules for tags.
var loopsOverEntry = map[string]string{
	"apply": `Follow NewAccess
		FirstMatchAmong appendEvents apply applyBatch check checkDefineAll checkDrafts checkInterleaved checkProtected checkSteps copyParts defineAll
		entry erase evaluateAppend evaluateConditions evaluateErase evaluateParts find hasScavenge idTwice lacksVerdict namedTwice
		noteStored notifyStreams parseEntries
		repeated repetition replace searched skipTo streamRuns takeConditions useCleared write writeSteps writeVersions`,
	"groups":    `rewind Settle`,
	"schedules": `Repetitions Replace append appendScheduled applyOps byStream check deletedSinceSet findDoom findStop fireAll judge keepWrites keptEverywhere repetitionText reviewOne stamp`,
	"tagindex":  `DropOldSets Step chooseSources cursor dropExcept drop openSegment rankTags seekTags setsIn types`,
}

const applyLoopsPage = "../../../docs/internals/apply-loops.md"

func TestApplyLoopsAreListed(t *testing.T) {
	page, err := os.ReadFile(applyLoopsPage)
	if err != nil {
		t.Fatal(err)
	}
	looping := map[string]bool{}
	for _, pattern := range applyFiles {
		paths, err := filepath.Glob(filepath.Join("../../../engine/internal", pattern))
		if err != nil || len(paths) == 0 {
			t.Fatalf("there is no %s: %v", pattern, err)
		}
		for _, path := range paths {
			if strings.HasSuffix(path, "_test.go") || filepath.Base(path) == "open.go" { // no watchdog runs before the store is open
				continue
			}
			file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
			if err != nil {
				t.Fatal(err)
			}
			pkg := file.Name.Name
			for _, name := range functionsWithLoops(file) {
				looping[pkg+"."+name] = true
				if !slices.Contains(strings.Fields(loopsOverEntry[pkg]), name) && !strings.Contains(string(page), "`"+pkg+"."+name+"`") {
					t.Errorf("%s.%s has a loop; if its length depends on the store, add it to docs/internals/apply-loops.md, else to loopsOverEntry", pkg, name)
				}
			}
			if pkg == "apply" {
				checkReadsCount(t, path)
			}
		}
	}
	for _, listed := range regexp.MustCompile("`([a-z]+\\.[A-Za-z]+)`").FindAllStringSubmatch(string(page), -1) {
		if !looping[listed[1]] {
			t.Errorf("docs/internals/apply-loops.md lists %s, which has no loop", listed[1])
		}
	}
}

func functionsWithLoops(file *ast.File) (names []string) {
	for _, decl := range file.Decls {
		f, ok := decl.(*ast.FuncDecl)
		if !ok {
			continue
		}
		loops := false
		for node := range ast.Preorder(f) {
			switch node.(type) {
			case *ast.ForStmt, *ast.RangeStmt:
				loops = true
			}
		}
		if loops {
			names = append(names, f.Name.Name)
		}
	}
	return names
}

var uncountedRead = regexp.MustCompile(`store\.(DB|Direct|LocalReader)\b`)

func checkReadsCount(t *testing.T, path string) {
	t.Helper()
	source, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if read := uncountedRead.FindString(strings.ReplaceAll(string(source), "store.DB.NewBatch", "")); read != "" {
		t.Errorf("%s uses %s, whose reads show the watchdog no progress; use ApplyDB or ApplyReader", path, read)
	}
}
