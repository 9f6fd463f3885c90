//go:build integration

package kurrent_test

import (
	"fmt"
	"testing"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/metadata"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/connect/kurrentdb/pb/persistentpb"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/internal/issuers/issuerstest"
	"github.com/firndb/firn/server/servertest"
)

func TestTokenOfAProvider(t *testing.T) {
	t.Parallel()
	address, provider := servertest.FreeAddress(t), issuerstest.Start(t)
	file := issuerstest.File(t, provider.Entry("[{user: customer, tenant: /org}]"))
	var clock issuerstest.Clock
	store := servertest.StartIn(t, 1, server.Surroundings{Now: clock.Now, Elapsed: clock.Elapsed}, func(_ int, c *server.Config) { c.Listen.KurrentDB, c.Issuers = address, file }).Node(0).Store()
	must(store.Define(t.Context(), firn.UserDefinition, "boss", fmt.Appendf(nil, `{"role":"admin","token_sha256":"%x"}`, firn.TokenHash("boss")), firn.None))
	must(store.Define(t.Context(), firn.UserDefinition, "customer", []byte(`{"allow":["all:order-{tenant}/"]}`), firn.None))
	s := connect(t, address, insecure.NewCredentials())
	boss, token := s.as("boss", "boss"), provider.Token(10*time.Minute, issuerstest.Claims{"org": "acme"})
	acme, bearer := s.as("customer", token), *s
	bearer.ctx = metadata.AppendToOutgoingContext(s.ctx, "authorization", "Bearer "+token)

	acme.write("order-acme/1", "Before")
	boss.write("order-acme-eu/1", "Other")
	s.equal(bearer.read(whole("order-acme/1")), boss.read(whole("order-acme/1")))
	s.equal(acme.read(whole("order-acme-eu/1")), codes.PermissionDenied)
	s.equal(s.as("boss", token).read(whole("order-acme/1")), codes.Unauthenticated)

	group := acme.create("order-acme/1", &persistentpb.Settings{MessageTimeoutMs: new(int32(3_600_000))})
	consumer := group.join(9)
	s.equal(consumer.next(), "Before0")
	clock.Advance(10 * time.Minute)
	boss.write("order-acme/1", "After")
	consumer.ack()
	s.equal(consumer.next(), codes.Unauthenticated)
	s.equal(acme.read(whole("order-acme/1")), codes.Unauthenticated)
	group.session = s.as("customer", provider.Token(time.Hour, issuerstest.Claims{"org": "acme"}))
	s.equal(group.join(9).next(), "After0")
}
