package archtest

import (
	"encoding/json"
	"os"
	"reflect"
	"strings"
	"testing"
)

// npm installs a git URL from the root of the repository, so the TypeScript client has a second manifest there.
func TestRootManifestDescribesTheTypeScriptClient(t *testing.T) {
	type manifest struct {
		Name, Engines, Exports, Dependencies, PeerDependencies, PeerDependenciesMeta any

		DevDependencies map[string]string
	}
	read := func(path string) (m manifest) {
		text, err := os.ReadFile(root + path)
		if err != nil {
			t.Fatal(err)
		}
		if err := json.Unmarshal([]byte(strings.ReplaceAll(string(text), "./client/typescript/", "./")), &m); err != nil {
			t.Fatal(err)
		}
		return m
	}
	got, want := read("/package.json"), read("/client/typescript/package.json")
	for name := range want.DevDependencies {
		if got.DevDependencies[name] == "" { // only tests need it
			delete(want.DevDependencies, name)
		}
	}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("package.json has\n%+v\nbut client/typescript/package.json has\n%+v", got, want)
	}
}
