package archtest

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// The gate compiles and runs these sources, so the guide's examples work.
func TestJavaGuideShowsTestedCode(t *testing.T) {
	indentation := regexp.MustCompile(`(?m)^ +`)
	read := func(path string) string {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		return indentation.ReplaceAllString(string(text), "")
	}
	var sources strings.Builder
	for _, dir := range []string{"/client/java", "/examples/spring-boot"} {
		err := filepath.WalkDir(root+dir, func(path string, _ fs.DirEntry, err error) error {
			if strings.HasSuffix(path, ".java") {
				sources.WriteString(read(path))
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	blocks := regexp.MustCompile("(?s)```java(\n.*?\n)```").FindAllStringSubmatch(read(root+"/docs/guides/java.md"), -1)
	if len(blocks) == 0 {
		t.Error("the guide has no Java code")
	}
	for _, block := range blocks {
		if !strings.Contains(sources.String(), block[1]) {
			t.Errorf("the guide shows code that is in no test or example:%s", block[1])
		}
	}
}
