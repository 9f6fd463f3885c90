//go:build integration

package main

import (
	"crypto/rand"
	"testing"
)

func TestRestoreErasesAgainInAPermanentCategory(t *testing.T) {
	t.Parallel()
	o, dir := startNodes(t, 1), t.TempDir()
	ofStream, ofTenant, kept := rand.Text(), rand.Text(), rand.Text()
	o.want(0, "", "fold", "create", file(t, "{fold: account, category: account, permanent: true, on: {'*': merge}}"))
	for stream, secret := range map[string]string{"account-7": ofStream, "account-acme-1": ofTenant, "account-8": kept} {
		o.want(0, "", "append", stream, "--type", "T", "--data", `{"s":"`+secret+`"}`)
	}
	o.want(0, "", "backup", "create", dir)
	o.want(exitUsage, "permanent", "erase", "--stream", "account-8", "--yes")
	o.accepting("fold", "delete", "account")
	o.want(0, "", "erase", "--stream", "account-7", "--yes")
	o.want(0, "", "erase", "--stream-prefix", "account-acme-", "--yes")
	o.want(0, "", "backup", "create", dir)

	for secret, stays := range map[string]bool{ofStream: false, ofTenant: false, kept: true} {
		if found := o.restoresSecret(secret, `"erased_again":2`, dir, "--at", "@4"); found != stays {
			t.Errorf("a value is found: %t, and should be: %t", found, stays)
		}
	}
}

func TestARefusedFoldNamesOnlyStreamsThatItsAuthorMayRead(t *testing.T) {
	t.Parallel()
	o, fold := startNodes(t, 1), file(t, "{fold: account, category: account, permanent: true, on: {'*': merge}}")
	o.want(0, "", "limit", "account-7", "--max-count", "1")
	boss := o.addUser("boss", "--role", "admin")
	deployer := o.addUser("deployer", "--allow", "define", "--token-file", boss)
	for _, command := range [][]string{{"fold", "create", fold}, {"apply", fold, "--dry-run"}} {
		o.want(exitUsage, `the stream "account-7" has`, append(command, "--token-file", boss)...)
		o.want(exitUsage, "one of its streams has", append(command, "--token-file", deployer)...)
	}
}

func TestDryRunsSayWhichProtectionsTheyDoNotCheck(t *testing.T) {
	t.Parallel()
	o := startNodes(t, 1)
	o.want(0, "", "fold", "create", file(t, "{fold: account, category: account, on: {T: .n += $event.data.n}, constraints: {covered: .n >= 0}}"))
	debit := file(t, `{"stream":"account-1","type":"T","data":{"n":-1}}`)
	o.want(0, "did not check the constraints or permanence of the fold account", "import", debit, "--dry-run")

	o.want(0, "", "append", "account-1", "--type", "T", "--tag", "p:1", "--data", `{"n":1}`)
	rules := file(t, "{upcaster: u, personal: [{type: T, subject: p, replace: {/n: 0}}]}")
	o.want(1, "changes numbers", "upcaster", "check", rules)
	o.want(1, "--accept note:erasing-by-rule-u-changes-numbers-states-fold-account\n", "apply", rules)
	o.accepting("apply", rules)
	o.want(exitConflict, "would change the state", "erase", "--subject", "p:1", "--yes")
	o.want(0, "a forced erasure is not checked against the fold account", "erase", "--subject", "p:1", "--dry-run", "--force")
}

func TestAnUpcasterUnderConstraintsNeedsAConfirmation(t *testing.T) {
	t.Parallel()
	o := startNodes(t, 1)
	o.want(0, "", "fold", "create", file(t, "{fold: account, category: account, on: {T: .n += $event.data.n}, constraints: {covered: .n >= 0}}"))
	tenfold := file(t, "{upcaster: u, steps: [{type: T, from: 1, to: 2, jq: .n *= 10}]}")
	for _, command := range [][]string{{"upcaster", "create", tenfold}, {"upcaster", "delete", "u"}, {"apply", tenfold}} {
		o.want(1, "are upcast differently", command...)
		o.accepting(command...)
	}
}
