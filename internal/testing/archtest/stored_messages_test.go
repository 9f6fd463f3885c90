package archtest

import (
	"io/fs"
	"os"
	"strings"
	"testing"
)

// Below cluster version 6, apply can store a validation error's message as a schedule's reason
// (reasonFor in engine/internal/schedules). The hash chain covers it, so rewording one would split a
// cluster of mixed releases. Each line of the list is a source file and a string literal in it.
func TestStoredMessagesKeepTheirWording(t *testing.T) {
	const listPath = "testdata/stored_messages.txt"
	list, err := os.ReadFile(listPath)
	if err != nil {
		t.Fatal(err)
	}
	uses := map[string]int{}
	for line := range strings.Lines(string(list)) {
		uses[strings.TrimSpace(line)]++
	}
	for line, want := range uses {
		file, literal, _ := strings.Cut(line, " ")
		source, err := fs.ReadFile(os.DirFS(root), file)
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.Count(string(source), literal); got < want {
			t.Errorf("%s has %s %d times, want %d; restore the wording, or if the code moved, correct its file in %s",
				file, literal, got, want, listPath)
		}
	}
}
