//go:build integration

package main

import (
	"testing"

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
