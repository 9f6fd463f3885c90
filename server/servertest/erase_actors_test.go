//go:build integration

package servertest_test

import (
	"errors"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/issuers/issuerstest"
)

func TestAnErasureReportsTheAddressInAnActor(t *testing.T) {
	t.Parallel()
	s := startSignOn(t, 1)
	define(t, s.admin, firn.UpcasterDefinition, "u", `{upcaster: u, personal: [{type: Joined, subject: customer, replace: {/mail: ""}}]}`)
	mapTo := func(users string) {
		s.reload(0, string(succeeds(os.ReadFile(issuerstest.File(t, s.provider.Entry(users))))(t)))
	}
	mapTo("[{user: worker, allow-email: true}]")
	ada := as(t, s.Addresses, s.provider.Token(time.Hour, issuerstest.Claims{"sub": "ada/vale@example.com"}))
	joined := firn.Draft{Type: "Joined", Tags: []string{"customer:7"}, Data: []byte(`{"mail":"Ada/Vale@example.com"}`)}
	succeeds(ada.Append(t.Context(), firn.To("customer-7", firn.None, joined)))(t)
	mapTo("[{user: worker}]")

	for _, c := range []struct {
		request firn.EraseRequest
		want    string
	}{
		{firn.EraseRequest{Subject: "customer:7"}, "a replaced value still occurs in the actor of 1 event"},
		{firn.EraseRequest{Stream: "customer-7", DryRun: true}, "an email address remains in the actor of 1 event"},
	} {
		e, err := s.admin.Erase(t.Context(), c.request)
		found := e.Findings
		if !errors.Is(err, firn.ErrIncomplete) || len(found) != 1 || !strings.HasPrefix(found[0].String(), c.want) || !strings.Contains(found[0].String(), "subject in the issuers file") {
			t.Errorf("%s: the findings are %v", c.request.Target(), found)
		}
	}
	if got := streamsOf(t, s.admin, firn.Query{Stream: "customer-7"}); got[0] != "customer-7 by worker::ada%2Fvale@example.com" {
		t.Errorf("the actor has changed: %q", got)
	}

	mapTo("[{user: worker, allow-email: true}]")
	clerk := as(t, s.Addresses, s.provider.Token(time.Hour, issuerstest.Claims{"sub": "clerk@example.com"}))
	succeeds(clerk.Append(t.Context(), firn.To("customer-7", firn.Any, joined)))(t)
	found := succeeds(s.admin.Erase(t.Context(), firn.EraseRequest{Subject: "customer:7", AcceptFindings: true}))(t).Findings
	if len(found) != 1 || found[0].Kind != firn.FindingValueInActor || found[0].Events != 1 {
		t.Errorf("with allow-email, want only the subject's own value: %v", found)
	}
	if found := succeeds(s.admin.Erase(t.Context(), firn.EraseRequest{Stream: "customer-7"}))(t).Findings; len(found) > 0 {
		t.Errorf("with allow-email, the stream has the findings %v", found)
	}
}
