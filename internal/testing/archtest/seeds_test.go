package archtest

import (
	"io/fs"
	"os"
	"path"
	"regexp"
	"strings"
	"testing"
)

// ownSeed matches the usual ways to choose a seed that ignores FIRN_SEED.
var ownSeed = regexp.MustCompile(
	`uint64\(time\.Now\(\)\.UnixNano\(\)\)|(?i:seed|NewPCG).*[ (]rand\.Uint64\(\)|quick\.Check\(.*, nil\)`)

// The gate sets FIRN_SEED, so that it judges a change and not its luck.
func TestOneSourceOfSeeds(t *testing.T) {
	for line, want := range map[string]bool{
		"seed := rand.Uint64()":                 true,
		"seeds = append(seeds, rand.Uint64())":  true,
		"rand.NewPCG(rand.Uint64(), 0)":         true,
		"drawn = uint64(time.Now().UnixNano())": true,
		"err := quick.Check(check, nil)":        true,
		"rand.NewPCG(s.rand.Uint64(), 0)":       false,
		"rand.NewPCG(testenv.Seed(t), 0)":       false,
	} {
		if ownSeed.MatchString(line) != want {
			t.Errorf("%q: want a match: %v", line, want)
		}
	}
	sources := os.DirFS(root)
	err := eachGoFile(sources, func(dir, file string) error {
		isTest := strings.HasSuffix(file, "_test.go") || strings.HasSuffix(dir, "test")
		if !isTest || path.Base(dir) == "archtest" {
			return nil
		}
		text, err := fs.ReadFile(sources, file)
		for line := range strings.Lines(string(text)) {
			if strings.ContainsAny(line, "Uq") && ownSeed.MatchString(line) {
				t.Errorf("%s chooses its own seed; use testenv.Seed: %s", file, strings.TrimSpace(line))
			}
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}
