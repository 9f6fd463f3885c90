//go:build integration

package web_test

import (
	"bufio"
	"encoding/base64"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/firndb/firn/server/internal/web"
)

func TestPayloadsByteForByte(t *testing.T) {
	t.Parallel()
	d := newDoor(t, web.Options{})
	encode := base64.StdEncoding.EncodeToString
	payloads := fmt.Sprintf(`"data_base64":%q,"metadata_base64":%q`, encode([]byte("{\"a\": 1}\n")), encode([]byte(` {"m" : 2}`)))
	d.send("POST /v1/groups", `{"name":"g","category":"a"}`).wants(t, 200)
	d.send("POST /v1/append", `{"events":[{"stream":"a-1","type":"T","content_type":"application/json",`+payloads+`}]}`).wants(t, 200)
	d.get("/v1/events").wants(t, 200, `"data":{"a":1},"metadata":{"m":2}`)
	for _, path := range []string{"/v1/events?", "/v1/follow?", "/v1/log?stream=a-1&", "/all?", "/streams/a-1?", "/categories/a?"} {
		d.get(path+"base64").wants(t, 200, payloads)
		d.get(path+"base64=yes").wants(t, 400, "neither true nor false")
	}
	d.send("POST /v1/groups/g/take?base64=yes", "").wants(t, 400)
	d.send("POST /v1/groups/g/take?base64", "").wants(t, 200, payloads, `"attempt":1`)

	s := httptest.NewServer(d.handler)
	defer s.Close()
	r, _ := http.NewRequestWithContext(t.Context(), http.MethodPost, s.URL+"/all", strings.NewReader(`{"base64":true}`))
	r.Header = http.Header{"Accept": {"text/event-stream"}, "Content-Type": {"application/json"}}
	response, err := s.Client().Do(r)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	lines := bufio.NewScanner(response.Body)
	for lines.Scan() && !strings.HasPrefix(lines.Text(), "data:") {
		continue
	}
	if !strings.Contains(lines.Text(), payloads) {
		t.Errorf("the first server-sent event is %s", lines.Text())
	}
}
