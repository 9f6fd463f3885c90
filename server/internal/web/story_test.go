//go:build integration

package web_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"
	"github.com/getkin/kin-openapi/openapi3"

	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/server/internal/web"
	"github.com/firndb/firn/server/internal/web/rest"
)

const upcasterSource = "{upcaster: shape, category: a, steps: [{type: A, from: 1, to: 2, rename: {/n: /m}}]}"

func source(text string) string { return fmt.Sprintf(`{"source":%q}`, text) }

// send sends a request like "POST /v1/append" with a JSON body and further lines of the header.
func (d *door) send(request, body string, head ...string) answer {
	d.t.Helper()
	method, path, _ := strings.Cut(request, " ")
	return d.do(method, path, strings.Join(append(head, plainJSON), "\n"), body)
}

// decoded returns the body of an answer with the status 200.
func decoded[T any](t *testing.T, a answer) (body T) {
	t.Helper()
	if err := jsonapi.Unmarshal([]byte(a.body), &body); err != nil || a.status != 200 {
		t.Fatalf("%d %.300s: %v", a.status, a.body, err)
	}
	return body
}

var (
	tokens   = regexp.MustCompile(`"token":("[^"]+")`)
	varying  = regexp.MustCompile(`"(\w*time|history|pin|token|ids?|lag_seconds|\w+_per_second|\w*bytes|applied|reads|tasks)":(\[[^]]*]|[^,}]+)|"(version|checkpoint|began|plan)":"[^"]*"`)
	preamble = regexp.MustCompile(`"type":"https:[^,]+,"title":[^,]+,"status":\d+,|, but this store is in history [\w-]+|,"elapsed_ms":[\d.]+`)
)

// TestStories runs the requests in testdata/stories, each file on a new node; -rewrite
// records the answers. A request is its first line, lines of the header, and the body, in
// which TOKEN is that of the last delivery. Every answer must be as openapi.yaml says.
func TestStories(t *testing.T) {
	routes := http.NewServeMux()
	for _, to := range rest.Routes {
		routes.Handle(to.Pattern, http.NotFoundHandler())
	}
	datadriven.Walk(t, "testdata/stories", func(t *testing.T, path string) {
		d, token := newDoor(t, web.Options{}), ""
		datadriven.RunTest(t, path, func(t *testing.T, step *datadriven.TestData) string {
			head, body, _ := strings.Cut(step.Input, "\n{")
			if body != "" {
				body = "{" + strings.ReplaceAll(body, "TOKEN", token)
			}
			lines := strings.Split(head, "\n")
			if step.Cmd == "await" { // until the answer holds the second line
				d.awaitAnswer(lines[0], lines[1])
				return ""
			}
			a := d.send(lines[0], body, lines[1:]...)
			if found := tokens.FindStringSubmatch(a.body); found != nil {
				token = found[1]
			}
			method, target, _ := strings.Cut(lines[0], " ")
			if _, pattern := routes.Handler(httptest.NewRequest(method, target, nil)); pattern != "" {
				a.isAsDescribed(t, pattern)
			}
			return fmt.Sprintln(a.status, strings.TrimSpace(varying.ReplaceAllString(preamble.ReplaceAllString(a.body, ""), `"$1$3":_`)))
		})
	})
}

func operation(pattern string) *openapi3.Operation {
	method, path, _ := strings.Cut(pattern, " ")
	return description().Paths.Value(path).GetOperation(method)
}

func (a answer) isAsDescribed(t *testing.T, pattern string) {
	t.Helper()
	responses := operation(pattern).Responses
	content := cmp.Or(responses.Status(a.status), responses.Default()).Value.Content[a.header.Get("Content-Type")]
	var value any
	if err := json.Unmarshal([]byte(a.body), &value); err != nil || content == nil {
		t.Fatalf("%s: %v %s: %v", pattern, a.header, a.body, err)
	}
	if err := content.Schema.Value.VisitJSON(withoutNulls(t, value, content.Schema.Value)); err != nil {
		t.Errorf("%s: %s: %v", pattern, a.body, err)
	}
}

// withoutNulls reports members that a schema lacks. Where the schema allows any value, it
// replaces it, because the validator does not count null as one.
func withoutNulls(t *testing.T, value any, schema *openapi3.Schema) any {
	if schema.Type == nil {
		return true
	}
	switch v := value.(type) {
	case []any:
		for i := range v {
			v[i] = withoutNulls(t, v[i], schema.Items.Value)
		}
	case map[string]any:
		for name := range v {
			member := cmp.Or(schema.Properties[name], schema.AdditionalProperties.Schema)
			if member == nil {
				t.Errorf("the member %s of %v is not described", name, v)
				continue
			}
			v[name] = withoutNulls(t, v[name], member.Value)
		}
	}
	return value
}
