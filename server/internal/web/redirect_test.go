//go:build integration

package web_test

import (
	"io"
	"net/http/httptest"
	"testing"
	"testing/synctest"
	"time"

	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/internal/web"
)

func TestAppendOnAFollower(t *testing.T) {
	t.Parallel()
	synctest.Test(t, testAppendOnAFollower)
}

func testAppendOnAFollower(t *testing.T) {
	c := startCluster(t, nil)
	leader, follower, _ := c.roles()
	d := doorTo(t, c.nodes[follower], web.Options{})
	testenv.Await(t, "the leader's address", func() bool { return d.do("POST", "/streams/a?type=T", plainJSON, "1").status == 307 })
	a := d.do("POST", "/streams/a%2Fb?type=T", plainJSON, "1").wants(t, 307, `"kind":"not-leader"`, "-L")
	if to := a.header.Get("Location"); to != "http://"+leader+":3/streams/a%2Fb?type=T" {
		t.Errorf("sent to %s", to)
	}
	for head, scheme := range map[string]string{
		"X-Forwarded-Proto: https":                                     "https",
		"X-Forwarded-Proto: https, http":                               "https",
		"Forwarded: for=10.1.1.1;proto=https, for=10.1.1.2;proto=http": "https",
		"Forwarded: for=10.1.1.1;proto=http, for=10.1.1.2;proto=https": "http",
		`Forwarded: for=a, for=b;proto="https"`:                        "https",
		"Forwarded: for=a\nForwarded: for=b; Proto=HTTPS":              "https",
		`Forwarded: for="_a, proto=https";proto=http`:                  "http",
		"Forwarded: for=a;proto=httpsx":                                "http",
		"X-Forwarded-Proto: http":                                      "http",
	} {
		a := d.do("POST", "/streams/a?type=T", plainJSON+head, "1").wants(t, 307)
		if to := a.header.Get("Location"); to != scheme+"://"+leader+":3/streams/a?type=T" {
			t.Errorf("%s: sent to %s", head, to)
		}
	}
}

// TestLeadershipLostWhileTheBodyArrives: the client is redirected if the new leader has an HTTP
// port, and otherwise told to try again.
func TestLeadershipLostWhileTheBodyArrives(t *testing.T) {
	t.Parallel()
	for _, hasPort := range []bool{true, false} {
		synctest.Test(t, func(t *testing.T) {
			c := startCluster(t, func(config *server.Config) {
				if !hasPort {
					config.Listen.HTTP = ""
				}
			})
			old, follower, other := c.roles()
			body, sender := io.Pipe()
			go func() {
				io.WriteString(sender, "1") // returns once the door has decided to read the body
				c.network.Part(old, follower, other)
				time.Sleep(10 * time.Second)
				c.network.Heal()
				time.Sleep(15 * time.Second)
				sender.Close()
			}()
			w, r := httptest.NewRecorder(), httptest.NewRequest("POST", "/streams/a?type=T", body)
			r.Header.Set("Content-Type", "application/json")
			doorTo(t, c.nodes[old], web.Options{}).handler.ServeHTTP(w, r)

			leader, _, _ := c.roles()
			status, location := 503, ""
			if hasPort {
				status, location = 307, "http://"+leader+":3/streams/a?type=T"
			}
			a := answer{w.Code, w.Header(), w.Body.String()}.wants(t, status, `"kind":"not-leader"`, `"leader":"`+leader+`:1"`)
			if a.header.Get("Location") != location || !hasPort && a.header.Get("Retry-After") != "1" {
				t.Errorf("the header is %v", a.header)
			}
		})
	}
}
