//go:build integration

package main

import (
	"fmt"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/server/servertest"
)

func TestAnErasureThatLeavesAValueFails(t *testing.T) {
	t.Parallel()
	n := startErasingNode(t)
	n.prints(exitDone, `append a-1 --type T --tag c:1 --data '{"name":"Bo Lund","note":"for Bo Lund"}'`)
	n.prints(exitOther, "erase --subject c:1 --dry-run", "would change 1 event", `"/note"`)
	for _, flags := range []string{"", "--force", "--purge"} {
		n.prints(exitOther, "erase --subject c:1 --yes "+flags, "has changed 1 event", `"/note"`, "--accept-findings", "!Lund", "!already erased")
	}
	n.prints(exitDone, "erase list -o table", "incomplete")
	n.want(exitDone, "", "upcaster", "create", file(t, `{upcaster: q, personal: [{type: T, subject: c, replace: {/note: ""}}]}`))
	n.prints(exitDone, "erase --subject c:1 --yes")
	n.prints(exitDone, "read a-1", "!Lund")

	n.store("c:2", "Ada", "a-2") // it has no note, which is optional
	n.prints(exitDone, "erase --subject c:2 --yes")
	n.prints(exitDone, `append a-3 --type T --tag c:3 --data '{"name":"Cyd","Note":"a secret"}'`)
	n.prints(exitOther, "erase --subject c:3 --yes", "almost the same name")
	n.prints(exitDone, "erase --subject c:3 --yes --accept-findings", `"accepted":true`)
	n.prints(exitDone, "erase --subject c:3 --yes")
}

func TestAnErasureIsOfOnePerson(t *testing.T) {
	t.Parallel()
	n := startErasingNode(t)
	n.prints(exitDone, `append a-1 --type T --tag c:5 --tag c:6 --data '{"name":"Eve"}'`)
	n.prints(exitConflict, "erase --subject c:5 --dry-run", `"shared_events":1`)
	n.prints(exitConflict, "erase --subject c:5 --yes", "item: /guests/*/id")

	n.store("c:7", "Ada", "order-acme-1", "order-acme-2", "note-1")
	n.store("c:80", "Cyd", "order-acme-3", "order-bolt-1")
	n.want(exitDone, "", "view", "create", file(t, `{view: v, category: order, tenant: "order-{tenant}-", key: $event.type, columns: {name: text}}`))
	n.prints(exitDone, "erase --subject c:7 --yes")
	n.prints(exitConflict, "erase --subject c:80 --yes", `"order-acme-" and "order-bolt-"`)
	n.prints(exitDone, "erase --subject c:80 --prefix order-acme- --yes")
	n.prints(exitConflict, "erase --subject c:80 --yes")
	n.prints(exitDone, "read --all", "Eve", "Cyd")
	n.prints(exitDone, "erase --subject c:80 --subject c:5 --yes --force")
	n.prints(exitDone, "read --all", "!Eve", "!Cyd")
}

func TestAnErasureRemovesReasons(t *testing.T) {
	t.Parallel()
	n := startErasingNode(t)
	n.want(exitDone, "", "upcaster", "create", file(t, `{upcaster: q, personal: [{type: Paid, subject: c}]}`))
	n.store("c:5", "Ada Vale", "order-42")
	for group, c := range map[string]struct{ stream, tag, reason string }{
		"tagged":   {"payment-1", "--tag c:5", "no address for Mrs Vale"},
		"untagged": {"order-42", "", "no address for Mrs Vale"},
		"quotes":   {"mail-1", "", "no address for Ada Vale"},
		"other":    {"order-43", "--tag c:6", "no address for Bo"},
	} {
		n.prints(exitDone, "append "+c.stream+" --type Paid "+c.tag)
		n.prints(exitDone, "group create "+group+" --types Paid --stream "+c.stream)
		parkFirst(t, servertest.Dial(t, n.addr, client.Options{}), group, c.reason)
	}
	n.prints(exitDone, "erase --subject c:5 --yes --purge")
	for _, group := range []string{"tagged", "untagged", "quotes"} {
		n.prints(exitDone, "group parked "+group, "Paid", "!Vale")
	}
	n.prints(exitDone, "group parked other", "for Bo")
}

func TestAnErasureSparesUntaggedPeopleInAList(t *testing.T) {
	t.Parallel()
	n := startErasingNode(t)
	const rules = `{upcaster: q, personal: [{type: Booked, subject: guest, %s replace: {/guests/*/name: ""}}, {type: Moved, subject: guest, replace: {/homes/*/street: ""}}]}`
	n.want(exitDone, "", "upcaster", "create", file(t, fmt.Sprintf(rules, "")))
	n.prints(exitDone, `append a-1 --type Moved --tag guest:1 --data '{"homes":[{"id":7,"street":"Elm"},{"id":8,"street":"Oak"}]}'`)
	n.prints(exitDone, `append a-2 --type Booked --tag guest:1 --data '{"guests":[{"id":1,"name":"Ada"}]}'`)
	n.prints(exitDone, "erase --subject guest:1 --yes")
	n.prints(exitDone, `append a-3 --type Booked --tag guest:5 --data '{"guests":[{"id":5,"name":"Eve"},{"id":6,"name":"Flo"}]}'`)
	n.prints(exitConflict, "erase --subject guest:5 --yes", "item: /guests/*/id")
	n.accepting("apply", file(t, fmt.Sprintf(rules, "item: /guests/*/id,")))
	n.prints(exitDone, "erase --subject guest:5 --yes")
	n.prints(exitDone, "read --all", "Flo", "!Eve", "!Ada", "!Oak")
}

func TestAnErasureKnowsOtherPeopleByTheirIDs(t *testing.T) {
	t.Parallel()
	n := startErasingNode(t)
	n.want(exitDone, "", "upcaster", "create", file(t, `{upcaster: q, personal: [{type: Booked, subject: guest, replace: {/guests/*/name: ""}}, {type: Met, subject: guest, replace: {/people/*/name: ""}}]}`))
	for id, event := range map[int]string{
		10: `Booked --data '{"guests":[{"id":11,"name":"Eve"},{"id":12,"name":"Flo"}]}'`,
		20: `Booked --data '{"guests":[{"id":21,"name":"Gus"}]}'`,
		30: `Met --data '{"people":[{"id":30,"name":"Hal"},{"id":31,"name":"Ivy"}]}'`,
	} {
		n.prints(exitDone, fmt.Sprintf("append a-%d --tag guest:%[1]d --type %s", id, event))
		n.prints(exitConflict, fmt.Sprintf("erase --subject guest:%d --yes", id), "Force the erasure")
	}
	n.prints(exitDone, "read --all", "Eve", "Flo", "Gus", "Ivy")
}

func TestAnErasureTellsTenantsFromServices(t *testing.T) {
	t.Parallel()
	n := startErasingNode(t)
	n.want(exitDone, "", "upcaster", "create", file(t, `{upcaster: q, personal: [{type: Billed, subject: c, replace: {/name: ""}}]}`))
	for _, category := range []string{"acme", "bolt", "bill"} {
		n.prints(exitDone, "role create "+category+" --allow all:"+category+"-")
	}
	n.store("c:1", "Ada", "acme-1")
	n.prints(exitDone, `append bill-1 --type Billed --tag c:1 --data '{"name":"Ada"}'`)
	n.prints(exitDone, "erase --subject c:1 --yes")
	n.store("c:2", "Cyd", "acme-2", "bolt-2")
	n.prints(exitConflict, "erase --subject c:2 --yes", `"acme-" and "bolt-"`)
	n.prints(exitDone, "erase --subject c:2 --prefix acme- --yes")
	n.prints(exitConflict, "erase --subject c:2 --yes")
}

func TestAnErasureCancelsAStoppedDeadlineWithoutForce(t *testing.T) {
	t.Parallel()
	n := startErasingNode(t)
	db, due := servertest.Dial(t, n.addr, client.Options{}), firn.Draft{Type: "Due"}
	n.prints(exitDone, "append order-1 --type Placed")
	deadline := firn.ScheduleIn("pay", time.Hour, firn.To("order-1", firn.Any, due), firn.To("stock-1", firn.Any, due), firn.UnlessHas("order-1", "Paid"))
	if _, err := db.Append(t.Context(), deadline); err != nil {
		t.Fatal(err)
	}
	n.prints(exitDone, "append order-2 --type Paid")
	n.prints(exitDone, "append order-1 --type Packed")
	n.prints(exitConflict, "erase --stream order-1 --yes", "1 event for other streams")
	n.prints(exitDone, "append order-1 --type Paid")
	n.prints(exitDone, "erase --stream order-1 --yes")
}
