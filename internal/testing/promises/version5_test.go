//go:build integration

package promises

import (
	"fmt"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/server/servertest"
)

const (
	tenantToken = "firn_of-the-user-tenant-in-testdata-release" // may read the streams offer-acme-…
	pausedGroup = "offered"                                     // followed by the round

	// version5Heading is the first line of [listingVersion5]. Listings of earlier releases lack it.
	version5Heading = "deployed"

	balancesSQL = "SELECT _key, balance FROM balances ORDER BY _key"
	searchSQL   = "SELECT _key, name, total FROM offers WHERE matches(name, 'olm') ORDER BY _key"
)

func transfer(stream string) firn.Write {
	return firn.To(stream, firn.None, firn.Draft{Type: "Transferred", Data: []byte(`{"from":"ann","to":"bob","amount":19.99}`)})
}

func offer(stream, name string) firn.Write {
	return firn.To(stream, firn.None, firn.Draft{Type: "Offered", Data: fmt.Appendf(nil, `{"name":%q,"total":0.10}`, name)})
}

func asTenant(t *testing.T, db *client.Client) *client.Client {
	t.Helper()
	return servertest.Dial(t, db.Connected()[0].Address, client.Options{Token: tenantToken})
}

// listingVersion5 continues [listingVersion4]: with what a deployment has made, the rows of views
// with items, search and row security, and which groups are paused.
func listingVersion5(t *testing.T, db *client.Client) string {
	t.Helper()
	l := &lister{db: db, ctx: t.Context(), t: t}
	l.line(version5Heading)
	for _, class := range []firn.DefinitionClass{firn.FoldDefinition, firn.ViewDefinition} {
		all, err := db.Definitions(l.ctx, class, firn.Point{})
		l.must(err)
		for _, d := range all {
			l.line("%v %s %d @%d, applied: %t, %q", class, d.Name, d.Version, d.Position, d.Applied, d.Source)
		}
	}
	groups, err := db.Groups(l.ctx)
	l.must(err)
	for _, g := range groups {
		l.line("group %s, paused: %t", g.Name, g.Paused)
	}
	tenant := asTenant(t, db)
	l.line("view balances %s", rows(t, db, balancesSQL))
	l.line("view offers, searched %s", rows(t, db, searchSQL))
	l.line("view offers, searched by the tenant %s", rows(t, tenant, searchSQL))
	l.line("view offers, summed by the tenant %s", rows(t, tenant, "SELECT count(*), sum(total) FROM offers"))
	return l.text.String()
}

// usesVersion5 gives the release's views further events, replaces what it has deployed, and resumes
// the group that it has paused.
func usesVersion5(t *testing.T, db *client.Client) {
	t.Helper()
	l := &lister{db: db, ctx: t.Context(), t: t}
	done, err := db.Append(l.ctx, transfer("transfer-after"), offer("offer-acme-after", "Bäckerei"), offer("offer-bolt-after", "Bäckerei"))
	l.must(err)
	const moved = "SELECT balance = 19.99 * (SELECT count(*) FROM events WHERE type = 'Transferred') FROM balances WHERE _key = 'bob'"
	if got := rows(t, db, moved); got != "[[1]]" {
		t.Errorf("bob's balance is not the sum of the transfers: %s", rows(t, db, balancesSQL))
	}
	if got := rows(t, asTenant(t, db), "SELECT _key FROM offers WHERE matches(name, 'back')"); got != "[[offer-acme-after]]" {
		t.Errorf("the tenant finds %s, want only its own new offer", got)
	}

	_, err = db.Deploy(l.ctx, firn.Deployment{Planned: done.Position, Definitions: []firn.Definition{{Class: firn.FoldDefinition, Name: "transfers1"}}})
	l.must(err)

	_, err = db.ResumeGroup(l.ctx, pausedGroup+"1")
	l.must(err)
	consumer, err := db.Consume(l.ctx, pausedGroup+"1", 1)
	l.must(err)
	defer consumer.Close()
	for d, err := range consumer.Deliveries(l.ctx) {
		l.must(err)
		if d.Event.Stream != "offer-acme-1" {
			t.Errorf("the resumed group begins with %s, want offer-acme-1", d.Event.Stream)
		}
		break
	}
}
