//go:build integration

package servertest_test

import (
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/internal/issuers/issuerstest"
	"github.com/firndb/firn/server/servertest"
)

const (
	operatorToken = "the-operator's-token-of-32-bytes-or-more"
	providerUsers = "[{when: {/groups: dba}, user: dba}, {when: {/azp: shop}, user: customer, tenant: /org}, {user: worker}]"
)

// signOn is a cluster that trusts a provider, with the users of providerUsers.
type signOn struct {
	*servertest.Cluster
	t        *testing.T
	provider *issuerstest.Provider
	files    []string // of issuers, by node
	log      servertest.Log
	clock    issuerstest.Clock
	admin    *client.Client
}

func startSignOn(t *testing.T, nodes int, set ...func(*server.Config)) *signOn {
	t.Helper()
	s := &signOn{t: t, provider: issuerstest.Start(t)}
	for range nodes {
		s.files = append(s.files, issuerstest.File(t, s.provider.Entry(providerUsers)))
	}
	s.Cluster = servertest.StartIn(t, nodes, server.Surroundings{Now: s.clock.Now, Elapsed: s.clock.Elapsed}, func(i int, c *server.Config) {
		c.Issuers, c.AdminToken = s.files[i], operatorToken
		c.Logger = slog.New(slog.NewTextHandler(&s.log, &slog.HandlerOptions{Level: slog.LevelDebug}))
		for _, change := range set {
			change(c)
		}
	})
	s.admin = as(t, s.Addresses, defineUser(t, as(t, s.Addresses, operatorToken), "boss", firn.RoleAdmin))
	define(t, s.admin, firn.RoleDefinition, "tenants", `{"allow":["read,append:order-{tenant}/"],"deny":["read:order-{tenant}/secret"]}`)
	define(t, s.admin, firn.UserDefinition, "customer", `{"roles":["tenants"]}`)
	define(t, s.admin, firn.UserDefinition, "worker", `{"role":"write"}`)
	define(t, s.admin, firn.UserDefinition, "dba", `{"role":"admin"}`)
	return s
}

func (s *signOn) tenantToken(tenant string) string {
	return s.provider.Token(time.Hour, issuerstest.Claims{"azp": "shop", "org": tenant})
}

func (s *signOn) reload(node int, file string) {
	s.t.Helper()
	if err := errors.Join(os.WriteFile(s.files[node], []byte(file), 0o600), s.Node(node).ReloadIssuers()); err != nil {
		s.t.Fatal(err)
	}
}

func (s *signOn) awaitWarning(part string) {
	s.t.Helper()
	testenv.Await(s.t, "a warning with "+part, func() bool {
		status, _ := s.admin.Status(s.t.Context(), s.Address(0))
		return strings.Contains(strings.Join(status.Warnings, "\n"), part)
	})
}

func wantRefusal(t *testing.T, err error, kind firn.Kind, cause string) {
	t.Helper()
	if !errors.Is(err, kind) || !strings.Contains(err.Error(), cause) {
		t.Errorf("got %v, want %v with %s", err, kind, cause)
	}
}

func streamsOf(t *testing.T, db *client.Client, q firn.Query) (all []string) {
	t.Helper()
	for e, err := range db.Read(t.Context(), q) {
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, e.Stream+" by "+e.Actor)
	}
	return all
}

func TestTenantsOfAProvider(t *testing.T) {
	t.Parallel()
	s := startSignOn(t, 3, func(c *server.Config) { c.Audit = true })
	token := s.tenantToken("acme")
	acme, europe := as(t, s.Addresses, token), as(t, s.Addresses, s.tenantToken("acme-eu"))
	put(t, acme, "order-acme/1", "order-acme/secret")
	put(t, europe, "order-acme-eu/1")
	who := succeeds(acme.WhoAmI(t.Context()))(t)
	if got := fmt.Sprint(who.Name, who.Rules, who.Proof); got != "customer:acme:ann{[read,append:order-acme/] [read:order-acme/secret]}oidc" || who.Until.IsZero() {
		t.Errorf("whoami: %+v", who)
	}
	if got := streamsOf(t, acme, firn.Query{All: true}); !slices.Equal(got, []string{"order-acme/1 by customer:acme:ann"}) {
		t.Errorf("acme reads %q", got)
	}
	define(t, s.admin, firn.ViewDefinition, "orders", "{view: orders, category: order, row_security: true, on: {Put: merge}, columns: {n: integer}}")
	for db, want := range map[*client.Client]string{acme: "[[order-acme/1] [order-acme/1]]", europe: "[[order-acme-eu/1] [order-acme-eu/1]]"} {
		var result firn.SQLResult
		testenv.AwaitSuccess(t, "the view is built", func() (err error) {
			result, err = db.SQL(t.Context(), firn.SQLQuery{SQL: "SELECT stream FROM events UNION ALL SELECT _key FROM orders"})
			return err
		})
		if got := fmt.Sprint(result.Rows); got != want {
			t.Errorf("SQL gives %s, want %s", got, want)
		}
	}
	for node := range 3 { // followers pass an append on to the leader, which verifies the token again
		for stream, want := range map[string]int{"order-acme/2": http.StatusOK, "order-acme-eu/1": http.StatusForbidden} {
			status := http.StatusServiceUnavailable
			for status == http.StatusServiceUnavailable {
				answer, _ := ask(t, "POST", "http://"+s.HTTP(node)+"/v1/append", "Content-Type: application/json\nAuthorization: Bearer "+token, `{"events":[{"stream":"`+stream+`","type":"Put"}]}`)
				status = answer.StatusCode
			}
			if status != want {
				t.Errorf("node %d, %s: status %d, want %d", node, stream, status, want)
			}
		}
	}

	wrong := s.provider.Token(time.Hour, issuerstest.Claims{"aud": "account"})
	wantRefusal(t, knock(t, s.Addresses, client.Options{Token: wrong}), firn.ErrUnauthenticated, `audience is ["account"]`)
	wantRefusal(t, knock(t, s.Addresses, client.Options{}), firn.ErrUnauthenticated, "requires authentication")
	own := firn.NewToken()
	changeUser(t, s.admin, "customer", firn.UserChange{Token: new(firn.TokenHash(own))})
	wantRefusal(t, knock(t, s.Addresses, client.Options{Token: own}), firn.ErrUnauthenticated, "has per-tenant rules")
	dba := as(t, s.Addresses, s.provider.Token(time.Hour, issuerstest.Claims{"groups": []string{"dba"}}))
	for name, db := range map[string]*client.Client{"customer": acme, "dba": dba} {
		_, err := db.Define(t.Context(), firn.UserDefinition, name, (&firn.UserChange{Token: new(firn.TokenHash(name))}).Source(), firn.Any)
		wantRefusal(t, err, firn.ErrForbidden, "cannot be exchanged")
	}
	_, err := dba.Define(t.Context(), firn.RoleDefinition, "loose", []byte(`{"allow":["read:order-{tenant}"]}`), firn.Any)
	wantRefusal(t, err, firn.ErrInvalid, "fixed text before and after")
	for _, change := range []string{`{"deny":["read:{tenant}-"]}`, `{"role":"read","streams":["order-{tenant}"]}`} {
		_, err = dba.Define(t.Context(), firn.UserDefinition, "worker", []byte(change), firn.Any)
		wantRefusal(t, err, firn.ErrInvalid, "fixed text before and after")
	}

	following := follow(t, acme, firn.Query{All: true})
	changeUser(t, dba, "customer", firn.UserChange{Suspended: new(true)})
	wantRefusal(t, <-following.ended, firn.ErrUnauthenticated, "firn user resume customer)")

	var audit string
	testenv.Await(t, "the audit has the refusal", func() bool {
		audit = ""
		for e := range s.admin.Read(t.Context(), firn.Query{Stream: firn.AuditStream}) { //nolint:errcheck // Await tries again
			audit += string(e.Data)
		}
		return strings.Contains(audit, "audience is") && strings.Contains(audit, `"customer:acme:ann"`)
	})
	for _, part := range slices.Concat(strings.Split(token, ".")[1:], strings.Split(wrong, ".")[1:]) {
		if strings.Contains(s.log.String()+audit, part) {
			t.Errorf("a token is in the log or the audit: %s", part)
		}
	}
}

func TestSchedulesOutliveTheToken(t *testing.T) {
	t.Parallel()
	s := startSignOn(t, 1)
	acme := as(t, s.Addresses, s.tenantToken("acme"))
	for _, key := range []string{"first", "second"} {
		succeeds(acme.Append(t.Context(), firn.ScheduleIn(key, 24*time.Hour, firn.To("order-acme/"+key, firn.Any, firn.Draft{Type: "Due"}))))(t)
	}
	concluded := func(key string) (info firn.ScheduleInfo) {
		testenv.Await(t, "the schedule is concluded", func() bool {
			info, _ = s.admin.Schedule(t.Context(), key)
			return info.State > firn.SchedulePending
		})
		return info
	}
	succeeds(acme.Append(t.Context(), firn.RescheduleIn("first", 2*time.Hour)))(t)
	s.reload(0, "[]") // the actor alone says whose permissions apply
	s.Stop(0)
	s.clock.Advance(3 * time.Hour)
	s.Run(0)
	if info := concluded("first"); info.State != firn.ScheduleFired || info.Actor != "customer:acme:ann" {
		t.Errorf("%+v", info)
	}

	define(t, s.admin, firn.RoleDefinition, "tenants", `{"allow":["read,append:order-"],"deny":["append:order-{tenant}/"]}`)
	s.Stop(0)
	s.clock.Advance(22 * time.Hour)
	s.Run(0)
	if info := concluded("second"); info.State != firn.ScheduleFailed {
		t.Errorf("against a denying rule: %+v", info)
	}
}

func TestIssuersChange(t *testing.T) {
	t.Parallel()
	s := startSignOn(t, 3)
	token := s.provider.Token(time.Hour, nil)
	following := follow(t, servertest.Dial(t, s.Address(1), client.Options{Token: token}), firn.Query{All: true, Consistency: firn.Consistency{Local: true}})
	s.reload(1, s.provider.Entry("[{when: {/azp: new}, user: nobody}, {user: worker}]"))
	put(t, s.admin, "a-1")
	following.event(t) // its own entry is as before
	s.awaitWarning("the issuers of n2 differ from those of n1")

	s.reload(1, "[]")
	wantRefusal(t, <-following.ended, firn.ErrUnauthenticated, "the token's issuer")
	s.reload(0, s.provider.Entry("[{when: {/azp: new}, user: nobody}, {user: worker, tenant: /org}]"))
	s.awaitWarning("names the user nobody, who does not exist")
	s.awaitWarning("gives the user worker a tenant, but none of its rules has {tenant}")
	tenant := as(t, s.Address(0), s.provider.Token(time.Hour, issuerstest.Claims{"org": "acme"}))
	if warnings := fmt.Sprint(succeeds(tenant.Status(t.Context(), s.Address(0)))(t).Warnings); strings.Contains(warnings, "nobody") {
		t.Errorf("a tenant learns the names of users: %s", warnings)
	}
}

func TestStartWithoutTheProvider(t *testing.T) {
	t.Parallel()
	s := startSignOn(t, 1)
	s.provider.Down.Store(true)
	s.Stop(0)
	s.Run(0)
	put(t, s.admin, "a-1")
	token := s.provider.Token(time.Hour, nil)
	if answer, text := ask(t, "GET", "http://"+s.HTTP(0)+"/v1/whoami", "Authorization: Bearer "+token, ""); answer.StatusCode != http.StatusServiceUnavailable || !strings.Contains(text, "cannot fetch the keys") {
		t.Errorf("status %d: %s", answer.StatusCode, text)
	}
	// A user's own token may have the form of a JWT.
	changeUser(t, s.admin, "dba", firn.UserChange{Token: new(firn.TokenHash(token))})
	if who := succeeds(as(t, s.Addresses, token).WhoAmI(t.Context()))(t); who.Name != "dba" || who.Proof != "token" {
		t.Errorf("%+v", who)
	}
	s.provider.Down.Store(false)
	put(t, as(t, s.Addresses, s.provider.Token(time.Hour, nil)), "a-1")
}
