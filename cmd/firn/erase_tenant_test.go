//go:build integration

package main

import (
	"strings"
	"testing"
)

func TestEraseForOneTenant(t *testing.T) {
	t.Parallel()
	o := startNodes(t, 1)
	tokens := map[string]string{"boss": tokenOf(t, o.run("", "user", "create", "boss", "--role", "admin"))}
	// says runs a command as a user. A part that begins with ! must not be printed.
	says := func(user string, status int, stdin, line string, parts ...string) result {
		t.Helper()
		r := o.run(stdin, append(words(line), "--token", tokens[user])...)
		ok := r.status == status
		for _, part := range parts {
			text, absent := strings.CutPrefix(part, "!")
			ok = ok && strings.Contains(r.out+r.err, text) != absent
		}
		if !ok {
			t.Errorf("%s: firn %s: exit %d, want %d and %q\n%s%s", user, line, r.status, status, parts, r.out, r.err)
		}
		return r
	}
	for user, rules := range map[string]string{
		"north": "--allow erase:north-", "app": "--allow all:north-", "most": "--allow erase --deny erase:south-",
		"some": "--allow erase:s --force --deny all:south-", "clerk": "--allow erase --deny all:south-",
	} {
		tokens[user] = tokenOf(t, says("boss", exitDone, "", "user create "+user+" "+rules))
	}
	for _, tenant := range []string{"north", "south"} {
		says("boss", exitDone, "{upcaster: "+tenant+", category: "+tenant+`, personal: [{type: T, subject: c, replace: {/name: "", /mail: ""}}]}`, "upcaster create -")
		says("boss", exitDone, "", "append "+tenant+`-7 --type T --tag c:7 --tag c:6 --data '{"name":"Rosalind","Mail":"m"}'`)
		says("boss", exitDone, "", "append "+tenant+`-8 --type T --tag c:8 --data '{"name":"Sam","mail":"m"}'`)
	}
	says("boss", exitUsage, "", "erase --subject c:7 --prefix= --yes", "--prefix is empty")
	says("boss", exitConflict, "", "erase --subject c:7 --dry-run -o table", "2 streams: north-7, south-7", "would lose data in 2 events")
	says("boss", exitDone, "", "erase --subject c:8 --yes")
	says("clerk", exitDone, "", "erase --stream south-8 --yes")

	for _, user := range []string{"north", "app", "most", "some"} {
		for _, what := range []string{"--subject c:7", "--subject c:7 --dry-run", "--subject c:7 --prefix s", "--subject c:7 --prefix south-", "--stream south-7", "--stream-prefix north- --stream-prefix south-"} {
			says(user, exitForbidden, "", "erase --yes "+what)
		}
	}
	says("app", exitForbidden, "", "erase --subject c:7 --prefix north- --yes")
	says("north", exitForbidden, "", "erase --subject c:7 --prefix north --yes", "only on streams that begin with north-")
	says("north", exitForbidden, "", "scavenge --purge --drop-backups")
	says("north", exitConflict, "", "erase --subject c:7 --prefix north- --dry-run", "north-7", "!south")
	o.terminal = true
	says("north", exitOther, "y\n", "erase --subject c:7 --prefix north- --force", "in 1 stream: north-7", `with the prefix "north-"?`, "Permanently erase", "unmatched_path T /mail", "personal data remains")
	says("boss", exitDone, "", "erase list", "subject c:7, prefix north-", "unmatched_path T /mail", "south-8", "!only the erasures")
	o.terminal = false
	says("north", exitDone, "", "erase --stream north-8 --yes --purge")
	says("north", exitDone, "", "erase list", "c:7", "north-8", "only the erasures", "!south", "!c:8")
	says("boss", exitDone, "", "read north-7", "!Rosalind")
	says("boss", exitDone, "", "read south-7", "Rosalind")

	says("boss", exitDone, `{upcaster: stay, personal: [{type: B, subject: c, item: /*/id, replace: {/*/name: ""}}]}`, "upcaster create -")
	says("boss", exitDone, "", `append north-9 --type B --tag c:1 --tag c:2 --data '[{"id":1,"name":"Eve"},{"id":2,"name":"Flo"}]'`)
	says("boss", exitDone, "", "erase --subject c:1 --dry-run", "!shared_events", "!warning")

	// Only the schedule that appends for both tenants keeps a value of this one.
	const unless = " --due 1d --stdin --unless-tag nick:eve"
	says("boss", exitDone, `{"stream":"south-9","type":"Own"}`, "schedule create south"+unless)
	says("boss", exitDone, `{"stream":"south-9","type":"Own"}`+"\n"+`{"stream":"north-9","type":"Due"}`, "schedule create both"+unless)
	for _, flag := range []string{"--dry-run", "--yes", "--yes"} {
		says("north", exitOther, "", "erase --subject c:1 --prefix north- "+flag, `"type":"Due","path":"condition of its schedule"`, "!Own")
	}

	says("boss", exitDone, "", "append south-north-1 --type T")
	says("boss", exitDone, "", "group create everything --all")
	says("boss", exitDone, "", "erase --force --stream-prefix north- --dry-run", "south-north-", `"everything"`, "whole category", "1 event of other subjects or streams")
	says("north", exitDone, "", "erase --force --stream-prefix north- --yes", "a group that you may not see", "!south", "!everything")
	says("boss", exitDone, "", "erase --force --stream-prefix south- --yes")
	says("north", exitDone, "", "erase list -o table", "stream prefixes north-", "!south")
}
