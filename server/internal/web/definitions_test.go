//go:build integration

package web_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httptrace"
	"net/textproto"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/deploy"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/server/internal/security"
	"github.com/firndb/firn/server/internal/service"
	"github.com/firndb/firn/server/internal/web"
)

const (
	putPay  = "PUT /v1/definitions/views/pay"
	payView = "{view: pay, category: pay, on: {Paid: .cents += $event.data.cents}, columns: {cents: integer}}"
	payment = `{"events":[{"stream":"pay-secret","type":"Paid","data":{"cents":70707}}]}`
)

var doubledPayView = strings.Replace(payView, "data.cents", "data.cents * 2", 1)

// unaccepted returns the names for which a change was refused.
func (a answer) unaccepted(t *testing.T) (names []string) {
	t.Helper()
	var p jsonapi.Problem
	if err := json.Unmarshal([]byte(a.wants(t, 400).body), &p); err != nil || len(p.Unaccepted) == 0 {
		t.Fatalf("nothing to accept: %s", a.body)
	}
	for _, u := range p.Unaccepted {
		if names = append(names, u.Name); u.Text == "" || !strings.Contains(p.Detail, u.Name) {
			t.Errorf("%s has no text, or is not in the message: %s", u.Name, a.body)
		}
	}
	return names
}

func accepting(text string, names ...string) string {
	body, _ := json.Marshal(map[string]any{"source": text, "accept": names})
	return string(body)
}

func TestAChangeStopsUntilItIsAccepted(t *testing.T) {
	t.Parallel()
	d := newDoor(t, web.Options{})
	d.send("POST /v1/append", payment).wants(t, 200)

	misspelt := strings.Replace(payView, "Paid", "Paidd", 1)
	if names := d.send(putPay, source(misspelt)).wants(t, 400, "did you mean").unaccepted(t); !strings.HasPrefix(names[0], "note:view/pay:") {
		t.Errorf("the names are %q", names)
	}
	d.send(putPay, accepting(payView, "rows:view/of-another-store")).wants(t, 200, `"version":1`)

	if names := d.send(putPay, source(doubledPayView)).unaccepted(t); !slices.Equal(names, []string{"rows:view/pay"}) {
		t.Errorf("the names are %q", names)
	}
	d.send(putPay, accepting(doubledPayView, "rows:view/other")).unaccepted(t)
	d.send(putPay, fmt.Sprintf(`{"source":%q,"expect":7}`, doubledPayView)).wants(t, 409, "at version 1, not 7")
	d.send(putPay, accepting(doubledPayView, "rows:view/pay"), "Idempotency-Key: a").wants(t, 200, `"version":2`)

	d.send(putPay, source(payView)).unaccepted(t)
	plan := decoded[deploy.Report](t, d.send("POST /v1/checks/plan", source(payView)))
	reviewed := func(text string) string { return fmt.Sprintf(`{"source":%q,"plan":%q}`, text, plan.Fingerprint) }
	d.send(putPay, reviewed(payView+" # unseen")).wants(t, 409, "review the new plan")
	d.send(putPay, reviewed(payView)).wants(t, 200, `"version":3`)

	d.send(putPay, source(doubledPayView), "Idempotency-Key: a").wants(t, 200, `"version":2`)
	for range 2 {
		d.send("DELETE /v1/definitions/views/pay", "", "Idempotency-Key: b").wants(t, 200, `"version":4`)
	}
	d.send("DELETE /v1/definitions/views/pay", "").wants(t, 404)
}

func TestThePlanOfAChangeReadsEveryEvent(t *testing.T) {
	t.Parallel()
	d := newDoor(t, web.Options{})
	for page := range 24 {
		events := make([]string, 1000)
		for i := range events {
			cents := 1
			if page == 13 && i == 577 {
				cents = 900000
			}
			events[i] = fmt.Sprintf(`{"stream":"pay-%d-%d","type":"Paid","data":{"cents":%d}}`, page, i/4, cents)
		}
		d.send("POST /v1/append", `{"events":[`+strings.Join(events, ",")+`]}`).wants(t, 200)
	}
	if _, err := d.store.Define(t.Context(), firn.ViewDefinition, "pay", []byte(payView), firn.None); err != nil {
		t.Fatal(err)
	}
	node := httptest.NewServer(d.handler)
	defer node.Close()
	var progress []string
	ctx := httptrace.WithClientTrace(t.Context(), &httptrace.ClientTrace{Got1xxResponse: func(_ int, h textproto.MIMEHeader) error {
		progress = append(progress, h.Get(jsonapi.ProgressHeader))
		return nil
	}})
	capped := strings.Replace(payView, ".cents += $event.data.cents", `'.cents += ([$event.data.cents, 1000] | min)'`, 1)
	r, _ := http.NewRequestWithContext(ctx, http.MethodPut, node.URL+"/v1/definitions/views/pay", strings.NewReader(source(capped)))
	r.Header = http.Header{"Content-Type": {firn.JSON}, jsonapi.ProgressHeader: {"1ms"}}
	response, err := node.Client().Do(r)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	var p jsonapi.Problem
	if err := json.NewDecoder(response.Body).Decode(&p); err != nil || !strings.Contains(p.Detail, "1 of 6000 rows changes") {
		t.Errorf("%v: %+v", err, p)
	}
	if !slices.ContainsFunc(progress, func(text string) bool { return strings.HasPrefix(text, "view pay: ") }) {
		t.Errorf("the progress is %q", slices.Compact(progress))
	}
}

func TestAChangeIsPlannedThroughAFollower(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startCluster(t, nil)
		_, follower, _ := c.roles()
		d := c.client(follower, nil, time.Minute)
		d.send("POST /v1/append", payment).wants(t, 200)
		d.send(putPay, source(payView), "Firn-Progress: 1s").wants(t, 200)
		d.send(putPay, accepting(doubledPayView, d.send(putPay, source(doubledPayView)).unaccepted(t)...)).wants(t, 200)
	})
}

func TestAPlanHasTheCallersPermissions(t *testing.T) {
	t.Parallel()
	d := newDoor(t, web.Options{})
	d.send("POST /v1/append", payment).wants(t, 200)
	addUser(t, d.store, "root", firn.UserChange{Role: firn.RoleAdmin})
	user := func(name, prefix string) string {
		return addUser(t, d.store, name, firn.UserChange{Allow: &[]firn.Rule{{Rights: firn.RightDefine}, {Rights: firn.RightRead, Prefix: prefix}}})
	}
	owner, stranger := user("owner", "pay-"), user("stranger", "other-")
	d.send(putPay, source(payView), owner).wants(t, 200)
	d.send("PUT /v1/definitions/folds/pay", source("{fold: pay, category: pay, on: {Paid: .n += 1}}"), owner).wants(t, 200)
	d.send("PUT /v1/definitions/schemas/paid", source(`{"type":"Paid","version":1,"category":"pay","schema":true}`), owner).wants(t, 200)
	d.send("PUT /v1/definitions/upcasters/pay", source("{upcaster: pay, category: pay, steps: [{type: Paid, from: 1, to: 2, jq: .paid = true}]}"), owner).wants(t, 200)

	d.send(putPay, source(payView), stranger).wants(t, 200)
	refusal := d.send(putPay, source(doubledPayView), stranger).wants(t, 400, "may not read")
	if strings.Contains(refusal.body, "secret") || strings.Contains(refusal.body, "70707") {
		t.Errorf("the refusal shows an event: %s", refusal.body)
	}
	d.send(putPay, accepting(doubledPayView, refusal.unaccepted(t)...), stranger).wants(t, 200)
}

// An application logs the error of its declare, and a pipeline the answer.
func TestARefusalShowsNoStoredValue(t *testing.T) {
	t.Parallel()
	d := newDoor(t, web.Options{})
	d.send("POST /v1/append", payment).wants(t, 200)
	d.send(putPay, source(payView)).wants(t, 200)
	for text, want := range map[string]string{
		doubledPayView: "1 of 1 row changes, in cents",
		strings.Replace(payView, "integer", "text", 1):              "the column cents is of type text",
		strings.Replace(payView, ".cents +=", ".cents.sum +=", 1):   "the column cents is of type integer",
		strings.Replace(payView, "data.cents", "data.cents.sum", 1): "only POST /v1/checks/plan shows why",
	} {
		if refusal := d.send(putPay, source(text)).wants(t, 400, want); strings.Contains(refusal.body, "secret") || strings.Contains(refusal.body, "70707") {
			t.Errorf("the refusal shows an event: %s", refusal.body)
		}
		d.send("POST /v1/checks/plan", source(text)).wants(t, 200, "70707")
	}
}

func TestAChangeIsPlannedAgainIfAnotherOvertakesIt(t *testing.T) {
	t.Parallel()
	d := newDoor(t, web.Options{})
	d.send("POST /v1/append", payment).wants(t, 200)
	ctx := guardOf(d.node).WithCaller(t.Context(), security.Presented{})
	errHarmful, plans := errors.New("harmful"), 0
	planning := service.Planning{
		Begin: func(context.Context) (deploy.Options, func(), error) { return deploy.Options{}, func() {}, nil },
		Review: func(p *deploy.Plan) error {
			if plans++; p.Harms() > 0 {
				return errHarmful
			}
			_, err := d.store.Define(t.Context(), firn.ViewDefinition, "pay", []byte(payView), firn.None)
			return err
		},
	}
	define := func(class firn.DefinitionClass, text string) error {
		next := firn.Definition{Class: class, Name: "pay", Source: []byte(text)}
		_, err := guardOf(d.node).DefinePlanned(ctx, firn.NewID(), next, firn.Any, firn.DefineOptions{}, planning)
		return err
	}
	err := define(firn.UpcasterDefinition, "{upcaster: pay, category: pay, steps: [{type: Paid, from: 1, to: 2, jq: .cents = 0}]}")
	if !errors.Is(err, errHarmful) || plans != 2 {
		t.Errorf("after %d plans: %v", plans, err)
	}
	if err := define(firn.ViewDefinition, payView); err != nil || plans != 2 {
		t.Errorf("an unchanged source, after %d plans: %v", plans, err)
	}
}
