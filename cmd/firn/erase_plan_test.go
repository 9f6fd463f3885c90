//go:build integration

package main

import (
	"crypto/rand"
	"path/filepath"
	"strings"
	"testing"

	"github.com/firndb/firn/client"
	"github.com/firndb/firn/server/servertest"
)

// erasingNode runs command lines on a node that has a rule for the subject c.
type erasingNode struct{ *overTCP }

func startErasingNode(t *testing.T) erasingNode {
	n := erasingNode{startNodes(t, 1)}
	n.want(exitDone, "", "upcaster", "create", file(t, `{upcaster: p, personal: [{type: T, subject: c, replace: {/name: ""}}]}`))
	return n
}

// prints checks a command's status and output. A part that begins with ! must not be printed.
func (n erasingNode) prints(status int, line string, parts ...string) string {
	n.t.Helper()
	r := n.run("n\n", words(line)...)
	ok := r.status == status
	for _, part := range parts {
		text, absent := strings.CutPrefix(part, "!")
		ok = ok && strings.Contains(r.out+r.err, text) != absent
	}
	if !ok {
		n.t.Errorf("firn %s: exit %d, want %d and %q\n%s%s", line, r.status, status, parts, r.out, r.err)
	}
	return r.out
}

func (n erasingNode) store(subject, name string, streams ...string) {
	n.t.Helper()
	for _, stream := range streams {
		n.want(exitDone, "", "append", stream, "--type", "T", "--tag", subject, "--data", `{"name":"`+name+`"}`)
	}
}

func TestEraseTakesAllValues(t *testing.T) {
	t.Parallel()
	n := startErasingNode(t)
	n.store("c:1", "Ada", "a-1", "b-1")
	n.store("c:1", "Namesake", "z-1")
	n.store("c:2", "Bob", "a-2")
	n.store("c:3", "Cyd", "p-1", "p-2")
	n.prints(exitDone, "append a-4 --type Unruled --tag c:4")
	for flags, status := range map[string]int{
		"--subject c:1 --subject c:9": exitNotFound, "--subject c:1 --prefix a- --prefix y-": exitNotFound, "--stream p-1 --stream p-9": exitNotFound,
		"--subject c:1 --subject c:4": exitUsage, "--subject c:1 --subject=": exitUsage, "--subject c:1 --prefix= --prefix a-": exitUsage,
	} {
		n.prints(status, "erase --yes "+flags)
	}
	n.prints(exitDone, "erase list", "!id")
	n.prints(exitDone, "erase --yes --subject c:1 --subject c:2 --prefix a- --prefix b-", `"c:2" with the prefix "b-" has nothing`)
	n.prints(exitDone, "erase --yes --purge --stream p-1 --stream p-2", "p-1", "p-2", `!"purged":false`)
	n.prints(exitDone, "read --all", "!Ada", "!Bob", "!Cyd", "Namesake")
}

func TestAMistypedSubjectFailsAfterAScavenge(t *testing.T) {
	t.Parallel()
	n := startErasingNode(t)
	n.store("c:1", "Ada", "a-1", "b-1")
	n.prints(exitDone, "delete a-1")
	n.prints(exitDone, "scavenge")
	for _, flag := range []string{"--dry-run", "--yes", "--yes"} {
		n.prints(exitNotFound, "erase --subject c:11 "+flag, "check the spelling")
		n.prints(exitDone, "erase --subject c:1 "+flag)
	}
	n.prints(exitDone, "erase list", "c:11")
}

func TestADryRunCountsUnhandledEvents(t *testing.T) {
	t.Parallel()
	n := startErasingNode(t)
	n.store("c:1", "Ada", "a-1", "a-1", "b-1", "b-2")
	n.store("c:2", "Bob", "b-1")
	for _, line := range []string{
		"delete b-2", "group create parks --category a", "group create lags --category b", "group create other --all --types U",
		"group create done --all", "consume done --until-caught-up",
	} {
		n.prints(exitDone, line)
	}
	parkFirst(t, servertest.Dial(t, n.addr, client.Options{}), "parks", "down")
	n.prints(exitDone, "erase --subject c:1 --dry-run", `the group "parks" has yet to handle 2 events`,
		`"unhandled":[{"group":"lags","events":1,"parked":0},{"group":"parks","events":2,"parked":1}]`)
}

func TestAnErasureListsGroupsWithCopies(t *testing.T) {
	t.Parallel()
	n := startErasingNode(t)
	n.store("c:1", "Ada", "a-1", "a-1", "b-1")
	for _, group := range []string{"mail --category a", "wide --all", "told --all --erasures", "late --all --from end", "other --all --types U"} {
		name, _, _ := strings.Cut(group, " ")
		n.prints(exitDone, "group create "+group)
		n.prints(exitDone, "consume "+name+" --until-caught-up")
	}
	n.prints(exitDone, "group create idle --all")
	const findings = `"findings":[{"kind":"delivered","detail":"mail","events":2},{"kind":"delivered","detail":"wide","events":3}]`
	for _, line := range []string{"erase --subject c:1 --dry-run", "erase --subject c:1 --yes", "erase --subject c:1 --yes", "erase list"} {
		n.prints(exitDone, line, findings)
	}
}

func TestRemoveATenant(t *testing.T) {
	t.Parallel()
	n, secret := startErasingNode(t), rand.Text()
	early, late, audit := t.TempDir(), "file://"+t.TempDir(), filepath.Join(t.TempDir(), "audit")
	n.store("c:1", secret, "a-acme-1", "b-acme-1")
	n.store("c:1", "Other", "a-acme2-1", "c-acme-1")
	n.prints(exitDone, `metadata a-acme-1 --set '{"name":"`+secret+`"}'`)
	n.want(exitDone, "", "backup", "create", early)
	n.want(exitDone, "", "backup", "create", late)
	n.want(exitDone, "", "proof", "create", audit, "--name", "shop")
	n.want(exitDone, "", "proof", "seal", audit)
	n.store("c:1", secret, "a-acme-2")

	for _, slip := range []string{"--prefix a-acme-", "--stream-prefix=", "--stream-prefix '$'", "--stream-prefix a-acme- --subject=", "--stream-prefix a- --stream-prefix a-acme-"} {
		n.prints(exitUsage, "erase --yes --force "+slip)
	}
	const remove = "erase --stream-prefix b-acme- --stream-prefix a-acme-"
	n.prints(exitUsage, "erase --yes --stream-prefix a-acme", `"a-acme-" (2), "a-acme2-" (1)`)
	n.prints(exitUsage, "erase --yes --stream-prefix a-", "whole category (streams: 3)")
	n.prints(exitNotFound, remove+" --yes --stream-prefix c-acne-", "c-acne-")
	n.prints(exitUsage, remove, "needs --yes")
	n.prints(exitDone, remove+" --dry-run", `"stream_count":3`, "a-acme2- (1 stream), c-acme- (1 stream)")
	n.terminal = true
	n.prints(exitOther, remove, "a-acme- (2 streams)", `Permanently erase 3 events and 0 schedules of all streams that begin with "a-acme-" or "b-acme-"`)
	n.terminal = false
	n.prints(exitDone, remove+" --yes", `"events":3`, "!repeated")
	n.prints(exitDone, "read --all --system", "!"+secret, "a-acme2-1", "c-acme-1")
	for range 2 {
		n.want(exitDone, "the metadata of an erased stream", "proof", "check", audit)
		n.want(exitDone, "", "proof", "seal", audit)
	}
	n.prints(exitDone, remove+" --yes --purge", `"repeated":true`)
	n.want(exitDone, "", "backup", "create", late)
	n.want(exitDone, "", "backup", "verify", late)

	list := file(t, n.prints(exitDone, "erase list"))
	for _, args := range [][]string{{early, "--erasures", list}, {late, "--at", "2"}, {late, "--at", "7"}} {
		if n.restoresSecret(secret, `"erased_again":1`, args...) {
			t.Errorf("the restore of %q has the tenant's data", args)
		}
	}
}
