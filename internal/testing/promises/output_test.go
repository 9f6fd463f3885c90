//go:build integration && released

package promises

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"reflect"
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
		if is.Status != was.Status || !extends(parse(t, is), parse(t, was)) {
			testenv.Broken(t, fmt.Sprintf("firn %s -o json prints something else\nIt ended with status %d and printed\n%s%s\nand ends with %d and prints\n%s%s", strings.TrimSpace(command+" "+rest), was.Status, was.Out, was.Err, is.Status, is.Out, is.Err),
				"firn "+command+" -o json")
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

// extends reports whether a value has all that an earlier one had. Numbers may be
// others, since some are measured, and so may the messages of errors.
func extends(is, was any) bool {
	switch was := was.(type) {
	case map[string]any:
		is, _ := is.(map[string]any)
		for name, value := range was {
			if now, ok := is[name]; !ok || name != "message" && !extends(now, value) {
				return false
			}
		}
		return is != nil
	case []any:
		is, _ := is.([]any)
		if len(is) != len(was) {
			return false
		}
		for i := range was {
			if !extends(is[i], was[i]) {
				return false
			}
		}
		return true
	case float64:
		_, ok := is.(float64)
		return ok
	}
	return reflect.DeepEqual(is, was)
}
