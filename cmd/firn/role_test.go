//go:build integration

package main

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/firndb/firn"
)

// TestTeams follows an administrator and the users of a team.
func TestTeams(t *testing.T) {
	t.Parallel()
	o := startNodes(t, 1)
	o.want(exitUsage, "no admin with a token", words("user create boss --role admin --no-token")...)
	boss := tokenOf(t, o.run("", words("user create boss --role admin")...))
	as := func(token, line string) []string { return append(words(line), "--token", token) }
	o.want(exitDone, `"version":1`, as(boss, "role create shop --allow all:order- --allow read:invoice-")...)
	first := tokenOf(t, o.run("", as(boss, "user create ann --role shop --token-until 2099-01-01")...))
	ann := tokenOf(t, o.run("", as(first, "user rotate --overlap 7d")...))
	backups := filepath.Join(t.TempDir(), "backups")
	upcaster := file(t, "upcaster: all\nsteps: [{type: Old, from: 1, to: 1, renameType: New}]\n")
	for _, step := range []struct {
		token, line string
		status      int
		want        string
	}{
		{ann, "whoami", 0, `{"user":"ann","proof":"token","roles":["shop"],"rights":["read","append","delete","consume"],"allow":["all:order-","read:invoice-"],"deny":[],"until":"2099-01-01T`},
		{first, "user rotate", 8, "that needs its newest token"},
		{ann, "user rotate boss", 8, "needs the admin role"},
		{ann, "user update ann --role admin", 8, "its own settings, other than its token"},
		{"guess", "whoami", 8, "firn: the token is unknown"},

		{boss, "user update ann --allow raed:order-", 2, `"raed" is not a permission`},
		{boss, "user update ann --deny all:pay-*", 2, `"all:pay-*"`},
		{boss, "user update ann --deny all:pay-,hr-", 2, "one prefix"},
		{boss, "user update ann --allow backup:order-", 2, "applies to the whole store"},
		{boss, "user update ann --allow read:", 2, `the rule "read:"`},
		{boss, "user update ann --allow read:$definitions", 2, "selects system streams"},
		{boss, "user update ann --until 2099-02-30", 2, `"2099-02-30"`},
		{boss, "user update ann --until 2001-01-01", 2, "2001-01-01T00:00:00Z is in the past"},
		{boss, "user update ann --role shpo", 2, `the role "shpo"`},
		{boss, "user update ann --streams cart-", 2, "has neither"},
		{boss, "user show ann", 0, `"version":2,`},
		{boss, fmt.Sprintf("user create dup --role admin --token-sha256 %x", firn.TokenHash(ann)), 2, "already belongs to another user"},
		{boss, "user suspend boss", 2, "keep one active admin"},
		{boss, "user update boss --until 30d", 2, "keep one active admin"},
		{boss, "role create admin --allow read", 2, "is built in"},
		{boss, "role delete shop", 3, "first remove it from ann"},
		{boss, "role list", 0, `{"role":"shop","allow":["all:order-","read:invoice-"],"deny":[]`},

		{ann, `append order-77 --type Refunded --data '{"a":1}' --actor boss`, 0, ""},
		{boss, "log order-77 -o table", 0, `Refunded  ann (claimed: "boss")`},
		{boss, "blame order-77", 0, `"actor":"ann"`},
		{boss, "bisect order-77 --where .a", 0, `"claimed_actor":"boss"`},
		{ann, "limit --category order --max-age 1h", 0, ""},
		{ann, "limit --category order --max-count 100", 0, `"max_age":"1h0m0s","max_count":100`},
		{ann, "limit --category invoice --max-count 1", 8, "the delete permission only"},
		{boss, "upcaster create " + upcaster, 0, ""},
		{ann, "upcaster list", 0, `"all"`},
		{boss, "group create g --category job --max-attempts 1", 0, ""},
		{ann, "group create g --category order", 3, "taken by a group that the user ann may not see"},
		{ann, "backup create " + backups, 8, "needs the backup permission"},
		{boss, "cluster connections", 0, `"user":"boss","proof":"token"`},
		{ann, "snapshot delete order-77", 0, `"removed":0`},

		{boss, "append job-1\u200b2 --type T\u009b31m", 0, ""},
		{boss, `consume g --exec 'printf "\033[31mRED\007\n" >&2; exit 1' --until-caught-up`, exitOther, `\u001b[31mRED\u0007`},
		{boss, "group parked g -o table", 0, `\u001b[31mRED\u0007`},
		{boss, "read --category job -o table", 0, `T\u009b31m`},
		{boss, "streams -o table", 0, `job-1\u200b2`},
		{boss, "append =1+1 --type T", 0, ""},
		{boss, "streams -o text", 0, "=1+1\t"},

		{boss, "user suspend ann", 0, `"suspended":true`},
		{ann, "whoami", 8, "is suspended"},
		{boss, "user resume ann", 0, ""},
		{boss, "user update ann --role none --allow metrics", 0, ""},
		{ann, "whoami", 0, `"roles":[],"rights":["metrics"]`},
		{boss, "role delete shop", 0, `"ended":true`},
	} {
		r := o.run("", as(step.token, step.line)...)
		if said := r.out + r.err; r.status != step.status || !strings.Contains(said, step.want) || strings.Contains(said, "\x1b") {
			t.Errorf("firn %s: exit %d: %s\nwant %d: %s", step.line, r.status, said, step.status, step.want)
		}
	}
	if _, err := os.Stat(backups); err == nil {
		t.Error("a refused backup has left its directory behind")
	}
}

func TestTokenFilesThatOthersCanRead(t *testing.T) {
	t.Parallel()
	f, err := os.Create(filepath.Join(t.TempDir(), "boss.token"))
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	var errs bytes.Buffer
	c := newCLI(t).console("", nil, &errs)
	c.out = f
	f.Chmod(0o644)
	run(t.Context(), words("user token"), c)
	c.tokens.file = f.Name()
	if _, err := c.callerToken(); err != nil || errs.Len() > 0 {
		t.Errorf("a file that a token was printed to: %v %s", err, &errs)
	}
	f.Chmod(0o644)
	if _, err := c.callerToken(); err != nil || !strings.Contains(errs.String(), "chmod 600 "+f.Name()) {
		t.Errorf("no warning: %v %s", err, &errs)
	}
}

func TestPrefixesThatLookLikeSlips(t *testing.T) {
	t.Parallel()
	o := startNodes(t, 1)
	for _, stream := range []string{"salary-1", "invoice-acme-1", "HR/ann", "Payroll-1", "a%20b-1"} {
		o.want(exitDone, "", "append", stream, "--type", "T")
	}
	boss := tokenOf(t, o.run("", words("user create boss --role admin")...))
	role := func(text string) string { return "apply " + file(t, "role: team\n"+text) }
	for _, step := range []struct {
		line   string
		status int
		want   string
	}{
		{"user create a --role read --streams invoice-acme", exitUsage, `as in "invoice-acme-"`},
		{"user create a --role read --streams config", exitUsage, `To open the stream "config" itself`},
		{"user create a --role read --streams invoice-acme,order-", exitUsage, "one prefix at a time"},
		{"user create a --role read --streams order-*", exitUsage, "no wildcards"},
		{"role create r --deny read:salary-%", exitUsage, "no wildcards"},
		{"role create r --deny read:^salary-", exitUsage, "no wildcards"},
		{"role create r --deny read:a%20b- --allow read:a%20b-", exitDone, ""},
		{"user create a --allow read:invoice", exitUsage, "does not end in a separator"},
		{"role create r --allow read:order-{tenant}x", exitUsage, "does not end in a separator"},
		{"user create a --role read --deny read:Salary-", exitUsage, `did you mean "salary-"?`},
		{"role create r --deny read:salray-{tenant}/", exitUsage, `did you mean "salary-"?`},
		{"role create r --deny read:salary_", exitUsage, `did you mean "salary-"?`},
		{"role create r --deny read:payroll-", exitUsage, `did you mean "Payroll-"?`},
		{"role create r --deny read:hr/", exitUsage, `did you mean "HR/"?`},
		{"role create r --deny read:invoice-ACME-", exitUsage, `did you mean "invoice-acme-"?`},
		{"role create r --deny read:order-{Tenant}/", exitUsage, "no placeholder but {tenant}"},
		{"role create r --deny read:*-secret-", exitUsage, "no wildcards"},
		{"role create r --deny read:bonus- --deny read:invoice-acme2- --deny read:salary-2 --allow read:$audit", exitDone, ""},
		{"user create a --role read --streams settings --deny read:Salary- --force", exitDone, ""},
		{"user update a --streams settings --streams cart- --deny all:Salary-", exitDone, ""},
		{"user update a --streams cart", exitUsage, "add --force"},
		{"user rotate a", exitDone, ""},
		{role("deny: [read:Salary-]") + " --dry-run", exitUsage, `did you mean "salary-"?`},
		{role("allow: [read:settings]") + " --yes", exitUsage, "force: true"},
		{role("allow: [read:settings]\nforce: true"), exitDone, ""},
		{role("allow: [read:settings, read:cart-]"), exitDone, ""},
	} {
		o.want(step.status, step.want, append(words(step.line), "--token", boss)...)
	}
}
