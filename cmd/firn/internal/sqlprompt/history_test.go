package sqlprompt

import (
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/nyaosorg/go-readline-ny/keys"
)

func loadedEditor(t *testing.T, path string) testEditor {
	t.Helper()
	e := newTestEditor(t, 80)
	if err := e.history.load(path); err != nil {
		t.Fatal(err)
	}
	return e
}

func TestHistoryIsSaved(t *testing.T) {
	path := filepath.Join(t.TempDir(), "firn", "sql-history")
	text := "'" + strings.Join(scripts, "\n") + "'"
	loadedEditor(t, path).run(text+";\r", text+";\r", "\r", "discarded\x03", strings.Repeat("a", savedBytesMax)+";\r")
	e := loadedEditor(t, path)
	if !slices.Equal(e.history.inputs, []string{text + ";"}) {
		t.Errorf("the history is %.100q", e.history.inputs)
	}
	e.want([]string{keys.Up, "\r"}, text)
	if info, err := os.Stat(path); err != nil || runtime.GOOS != "windows" && info.Mode().Perm() != 0o600 {
		t.Errorf("the file is %v: %v", info, err)
	}
}

func TestHistoryFormat(t *testing.T) {
	const file = `{"datetime":"2026-11-02T09:30:00.123456789+01:00","block":"SELECT 1\n\u003c 2;"}
{"datetime":"2026-11-02T09:3
{"datetime":"2026-11-02T09:31:00Z","block":"\\d"}
`
	path := filepath.Join(t.TempDir(), "sql-history")
	if err := os.WriteFile(path, []byte(file), 0o600); err != nil {
		t.Fatal(err)
	}
	if got := loadedEditor(t, path).history.inputs; !slices.Equal(got, []string{"SELECT 1\n< 2;", `\d`}) {
		t.Errorf("the history is %q", got)
	}
}

func TestStatementRunsIfHistoryFails(t *testing.T) {
	e := newTestEditor(t, 80)
	e.history.path = t.TempDir()
	e.want([]string{"1;\r"}, "1")
	e.wantShown("the history will not be saved", true)
}
