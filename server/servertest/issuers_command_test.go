//go:build integration && unix

package servertest_test

import (
	"os"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/firndb/firn/server/internal/issuers/issuerstest"
	"github.com/firndb/firn/server/servertest"
)

func TestIssuersOnTheCommandLine(t *testing.T) {
	t.Parallel()
	provider := issuerstest.Start(t)
	file, operator := issuerstest.File(t, "[]"), issuerstest.File(t, operatorToken)
	p := servertest.Spawn(t, 1)
	p.Stop(0)
	p.Run(0, "--issuers", file, "--admin-token-file", operator)
	as(t, p.Address(0), operatorToken)
	firn := func(tokenFile string, args ...string) servertest.Ran {
		return servertest.Firn(t, "", append(args, "--addr", p.Address(0), "--token-file", tokenFile, "--timeout", "1m")...)
	}
	firn(operator, "user", "create", "boss", "--role", "admin").Want(t, 0)
	firn(operator, "user", "create", "customer", "--no-token", "--allow", "read,append:order-{tenant}/").Want(t, 0)
	acme := issuerstest.File(t, provider.Token(time.Hour, issuerstest.Claims{"org": "acme"}))
	firn(acme, "whoami").Want(t, 8, "the token's issuer")

	for _, reload := range []struct{ text, logged string }{
		{provider.Entry("[{user: customer, tenant: /org}]"), "the issuers were reloaded"},
		{provider.Entry("[{user: customer, tennant: /org}]"), "the previous ones stay in force"},
	} {
		if err := os.WriteFile(file, []byte(reload.text), 0o600); err != nil {
			t.Fatal(err)
		}
		p.Signal(0, syscall.SIGHUP)
		p.AwaitLog(0, reload.logged, func(log string) bool { return strings.Contains(log, reload.logged) })
		firn(acme, "whoami").Want(t, 0, `"user":"customer:acme:ann","proof":"oidc"`, "read,append:order-acme/")
	}
	servertest.Firn(t, "", "serve", "--check", "--id", "n1", "--dir", p.Dir(0), "--listen", p.Address(0), "--peer", p.Peer(0), "--issuers", file).Want(t, 2, `line 3: unknown key "tennant"`)

	// Commands that look at a user's schedules find those of its callers, with their tenants.
	firn(acme, "schedule", "create", "pay", "--stream", "order-acme/1", "--type", "Due", "--due", "1h").Want(t, 0)
	if ran := firn(operator, "user", "update", "customer", "--allow", "append:order-{tenant}/"); strings.Contains(ran.Err, "will fail") {
		t.Errorf("a change that keeps the right to append: %s", ran.Err)
	}
	firn(operator, "user", "suspend", "customer").Want(t, 0, "of customer that will fail")
	firn(operator, "schedule", "take-over", "--user", "customer").Want(t, 0)
	firn(operator, "schedule", "show", "pay").Want(t, 0, `"actor":"$operator"`)
}
