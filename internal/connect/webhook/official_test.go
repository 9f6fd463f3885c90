package webhook

import (
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	cloudevents "github.com/cloudevents/sdk-go/v2/protocol/http"
	standardwebhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"

	"github.com/firndb/firn"
)

// TestOfficialLibrariesAccept: what receivers that are written in Go use reads and
// verifies each request.
func TestOfficialLibrariesAccept(t *testing.T) {
	h := newHook(t)
	plain, large, odd := delivery(), delivery(), delivery()
	large.Event.Revision, large.Event.Position, large.Event.Schema = 1<<40, 1<<60, 1<<32-1
	odd.Event.Metadata = []byte(`{"a":"ü","traceparent":"00-1","cloudevents":{"source":"s","id":"x 1","Trace ID":"x","n":1.5,"nested":{"a":[1]},"big":3000000000,"flag":true}}`)
	for _, secret := range []string{"whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw", "MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw"} {
		webhook, err := standardwebhooks.NewWebhook(secret)
		if err != nil {
			t.Fatal(err)
		}
		for i, d := range []firn.Delivery{plain, plain, large, large, odd, odd} {
			p := h.post()
			p.Binary, p.Now = i%2 == 1, time.Now
			if p.Secrets, err = ParseSecrets(secret); err != nil {
				t.Fatal(err)
			}
			if err := p.Handle(t.Context(), d); err != nil {
				t.Errorf("%d: %v", i, err)
				continue
			}
			if err := webhook.Verify([]byte(h.body), h.got.Header); err != nil {
				t.Errorf("%d: the secret %.6s…: %v", i, secret, err)
			}
			e, err := cloudevents.NewEventFromHTTPRequest(&http.Request{Header: h.got.Header, Body: io.NopCloser(strings.NewReader(h.body))})
			if err == nil {
				err = e.Validate()
			}
			if err != nil || e.Subject() != "order-42" || !strings.Contains(string(e.Data()), "100.10") {
				t.Errorf("%d: %v\n%v\n%s", i, err, e, h.body)
			}
		}
	}
}
