//go:build integration

package servertest_test

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/server/internal/issuers/issuerstest"
	"github.com/firndb/firn/server/servertest"
)

// BenchmarkProviderToken compares the rate of calls with a provider's token and with Firn's own, in
// turns of 100 ms. The node has a process of its own. Each iteration is one turn of each.
func BenchmarkProviderToken(b *testing.B) {
	must := func(_ any, err error) {
		if err != nil {
			b.Fatal(err)
		}
	}
	provider := issuerstest.Start(b)
	p := servertest.Spawn(b, 1)
	p.Stop(0)
	p.Run(0, "--issuers", issuerstest.File(b, provider.Entry("[{user: customer, tenant: /org}]")), "--admin-token-file", issuerstest.File(b, operatorToken))
	operator, own := servertest.Dial(b, p.Address(0), client.Options{Token: operatorToken}), firn.NewToken()
	jwt := provider.Token(time.Hour, issuerstest.Claims{"org": "acme", "padding": strings.Repeat("x", 700)}) // 1,250 bytes, like Keycloak's
	long := own + strings.Repeat("x", len(jwt)-len(own))                                                     // a token of Firn's own that is as costly to send
	for _, user := range [][2]string{
		{"boss", fmt.Sprintf(`{"role":"admin","token_sha256":"%x"}`, firn.TokenHash(firn.NewToken()))},
		{"acme", fmt.Sprintf(`{"allow":["read,append:order-acme/"],"token_sha256":"%x"}`, firn.TokenHash(own))},
		{"long", fmt.Sprintf(`{"allow":["read,append:order-acme/"],"token_sha256":"%x"}`, firn.TokenHash(long))},
		{"customer", `{"allow":["read,append:order-{tenant}/"]}`},
	} {
		must(operator.Define(b.Context(), firn.UserDefinition, user[0], []byte(user[1]), firn.None))
	}
	draft := firn.Draft{Type: "Put", Data: []byte(`{"n":1}`)}
	must(operator.Append(b.Context(), firn.To("order-acme/1", firn.None, draft)))

	web := &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: benchCallers}}
	request := func(token, method, path, body string) error {
		r, err := http.NewRequestWithContext(b.Context(), method, "http://"+p.HTTP(0)+path, strings.NewReader(body))
		if err != nil {
			return err
		}
		r.Header = http.Header{"Authorization": {"Bearer " + token}, "Content-Type": {"application/json"}}
		answer, err := web.Do(r)
		if err != nil {
			return err
		}
		defer answer.Body.Close()
		if text, err := io.ReadAll(answer.Body); err != nil || answer.StatusCode != http.StatusOK {
			return fmt.Errorf("status %d: %s (%w)", answer.StatusCode, text, err)
		}
		return nil
	}
	clients := map[string]*client.Client{}
	for _, token := range []string{own, long, jwt} {
		clients[token] = servertest.Dial(b, p.Address(0), client.Options{Token: token})
	}
	for _, w := range []struct {
		name string
		call func(token string) error
	}{
		{"tcp-read", func(token string) (err error) {
			for _, err = range clients[token].Read(b.Context(), firn.Query{Stream: "order-acme/1"}) {
				continue
			}
			return err
		}},
		{"tcp-append", func(token string) error {
			_, err := clients[token].Append(b.Context(), firn.To("order-acme/2", firn.Any, draft))
			return err
		}},
		{"http-read", func(token string) error { return request(token, "GET", "/v1/events?stream=order-acme/1", "") }},
		{"http-append", func(token string) error {
			return request(token, "POST", "/v1/append", `{"events":[{"stream":"order-acme/2","type":"Put","data":{"n":1}}]}`)
		}},
	} {
		b.Run(w.name, func(b *testing.B) {
			rates := map[string]float64{}
			for b.Loop() {
				for _, token := range []string{own, long, jwt} {
					rates[token] += rateOf(b, func() error { return w.call(token) })
				}
			}
			b.ReportMetric(rates[own]/float64(b.N), "own/s")
			b.ReportMetric(rates[jwt]/rates[own], "jwt/own")
			b.ReportMetric(rates[jwt]/rates[long], "jwt/long")
		})
	}
}

const benchCallers = 16

// rateOf returns the calls a second of one turn.
func rateOf(b *testing.B, call func() error) float64 {
	var calls atomic.Int64
	var callers sync.WaitGroup
	began := time.Now()
	for range benchCallers {
		callers.Go(func() {
			for ; time.Since(began) < 100*time.Millisecond; calls.Add(1) {
				if err := call(); err != nil {
					b.Error(err)
					return
				}
			}
		})
	}
	callers.Wait()
	return float64(calls.Load()) / time.Since(began).Seconds()
}
