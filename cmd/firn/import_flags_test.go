//go:build integration

package main

import (
	"regexp"
	"strings"
	"testing"
)

func TestImportOfWhatReadPrints(t *testing.T) {
	a, b := newCLI(t), newCLI(t)
	a.ok("append", "a-1", "--type", "T", "--data", `"{}"`, "--metadata", `{"who":"me"}`, "--schema", "3")
	a.ok("import", file(t, `{"specversion":"1.0","id":"1","source":"s","type":"T","subject":"a-1","correlationid":"c","data_base64":"AP8="}`))
	first := a.ok("read", "--all")
	b.ok("import", file(t, first), "--keep-time")
	position := regexp.MustCompile(`"position":\d+|,"occurred":"[^"]*"`)
	if second := b.ok("read", "--all"); position.ReplaceAllString(first, "") != position.ReplaceAllString(second, "") {
		t.Errorf("first\n%ssecond\n%s", first, second)
	}
}

func TestImportFlags(t *testing.T) {
	c := newCLI(t)
	path := file(t, "stream,type,data\n1,T,{}\n")
	c.fails(exitUsage, "FILE is required", "import")
	c.fails(exitUsage, "require --from", "import", path, "--follow")
	c.fails(exitUsage, `unknown --time-zone "Mars"`, "import", path, "--time-zone", "Mars")
	for _, words := range [][]string{{"postgres://a:secret@h"}, {"--from", "mysql://a:secret@h"}, {"--from", "postgres://a:secret@h:port"}} {
		if r := c.fails(exitUsage, "URL", append([]string{"import"}, words...)...); strings.Contains(r.err, "secret") {
			t.Error(r.err)
		}
	}
	c.ok("import", path, "--name", "x", "--category", "order")
	c.fails(exitConflict, "began with --category order, but this run has none", "import", path, "--name", "x")
}

func TestImportByAUserWithRules(t *testing.T) {
	t.Parallel()
	o := startNodes(t, 1)
	boss := tokenOf(t, o.run("", "user", "create", "boss", "--role", "admin"))
	shop := tokenOf(t, o.run("", "user", "create", "shop", "--role", "write", "--streams", "order-", "--token", boss))
	path := file(t, cloudEvents(3))
	o.want(exitDone, `"appended":3`, "import", path, "--name", "x", "--token", shop, "--dry-run")
	o.want(exitDone, `"appended":3`, "import", path, "--name", "x", "--token", shop)
	o.want(exitDone, "already imported", "import", path, "--name", "x", "--token", shop)
	o.want(exitDone, `"already_stored":3`, "import", path, "--name", "x", "--token", boss)
	o.want(exitForbidden, "may not", "read", "$import-x", "--token", shop)
}
