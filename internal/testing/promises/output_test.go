//go:build integration && released

package promises

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/firndb/firn/client"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server/servertest"
)

// TestReleasedOutput has the command of the newest release and that of these sources
// print the same store as JSON. Members may have been added, and nothing else may
// differ.
func TestReleasedOutput(t *testing.T) {
	p := servertest.Spawn(t, 1)
	fillArchive(t, p.Dial())
	fill(t, p.Dial())
	fillVersion4(t, p.DialWith(client.Options{Token: adminToken}), "1")
	fillMore(t, p.DialWith(client.Options{Token: adminToken}))
	for _, line := range []string{
		"read: --all --system", "read: order-1 --raw", "read: gone-1", "streams: --bytes", "export", "log: order-0",
		"state: order-0", "diff: order-0 0 2", "blame: order-0", "bisect: order-0 --where .events>1",
		"append: order-0 --type T --expect none", "delete: order-4", "metadata: order-2", "limit: --category log",
		"fold list", "fold show: cart", "upcaster list", "user list", "user show: admin",
		"group list", "group parked: mail", "group show: mail", "group wait: mail 1", "status", "stats", "verify",
		"read: --tag member:1", "snapshot list: stock-1", "sql: SELECT*FROM(loans)", "view show: loans", "erase list", "erase: --subject member:2 --dry-run",
	} {
		command, rest, _ := strings.Cut(line, ": ")
		args := append(strings.Fields(command+" "+rest), "-o", "json", "--addr", p.Addresses, "--token", adminToken)
		was := servertest.Run(t, filepath.Join(testenv.Released(t), "firn"), "", args...)
		is := servertest.Firn(t, "", args...)
		changed := []string{"its exit status"}
		if is.Status == was.Status {
			changed = changedFields("", parse(t, is), parse(t, was))
		}
		for _, what := range changed { // one by one, so that an intended change excuses no other
			testenv.Broken(t, fmt.Sprintf("firn %s -o json has changed %s\nIt ended with status %d and printed\n%s%s\nand ends with %d and prints\n%s%s", strings.TrimSpace(command+" "+rest), what, was.Status, was.Out, was.Err, is.Status, is.Out, is.Err),
				"firn "+command+" -o json")
		}
	}
}

func TestReleasedOutputIsComparedByField(t *testing.T) {
	const was = `{"a":"x","n":1,"message":"m","list":[{"b":true},{"b":true}]}`
	for is, want := range map[string][]string{
		`{"a":"x","n":2,"message":"other","list":[{"b":true},{"b":true,"c":1}],"new":1}`: nil,
		`{"a":"y","n":"1","message":"m","list":[{"b":false},{}]}`:                        {"[].a", "[].list[].b", "[].n"},
		`{"a":"x","n":1,"list":[]}`:                                                      {"[].list[]", "[].message"},
		`[]`:                                                                             {"[]"},
	} {
		got := changedFields("", parse(t, servertest.Ran{Out: is}), parse(t, servertest.Ran{Out: was}))
		if !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", is, got, want)
		}
	}
}

// parse returns what a command has printed, and the error of one that has failed.
// Notes on standard error are for people.
func parse(t *testing.T, r servertest.Ran) (lines []any) {
	t.Helper()
	text := r.Out
	if r.Status != 0 {
		text += r.Err
	}
	for line := range strings.Lines(text) {
		var value any
		if err := json.Unmarshal([]byte(line), &value); err != nil {
			t.Errorf("%q is not JSON: %v", line, err)
		}
		lines = append(lines, value)
	}
	return lines
}

// changedFields returns the sorted paths at which a value lacks what an earlier one had. Numbers may
// differ, since some are measured, and so may the messages of errors.
func changedFields(path string, is, was any) (changed []string) {
	if reflect.TypeOf(is) != reflect.TypeOf(was) {
		return []string{path}
	}
	switch was := was.(type) {
	case map[string]any:
		for name, value := range was {
			if now, ok := is.(map[string]any)[name]; !ok {
				changed = append(changed, path+"."+name)
			} else if name != "message" {
				changed = append(changed, changedFields(path+"."+name, now, value)...)
			}
		}
	case []any:
		is := is.([]any)
		if len(is) != len(was) {
			return []string{path + "[]"}
		}
		for i := range was {
			changed = append(changed, changedFields(path+"[]", is[i], was[i])...)
		}
	case string, bool:
		if is != was {
			return []string{path}
		}
	}
	slices.Sort(changed)
	return slices.Compact(changed)
}
