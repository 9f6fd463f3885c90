//go:build integration

package servertest_test

import (
	"errors"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/replication/peer/peertest"
	"github.com/firndb/firn/server"
)

// An older node cannot parse a rule with the right, and would give its user no rights at all.
func TestTheRightToEraseWaitsForTheUpgrade(t *testing.T) {
	refusesDefinitions(t, command.Version3, "the erase permission needs cluster version 4", map[firn.DefinitionClass]string{
		firn.RoleDefinition: `{"deny":["erase"]}`, firn.UserDefinition: `{"allow":["erase"]}`,
	})
}

func TestPrefixedRightAndOwnItemWaitForTheUpgrade(t *testing.T) {
	refusesDefinitions(t, command.Version4, "needs cluster version 5", map[firn.DefinitionClass]string{
		firn.RoleDefinition:     `{"allow":["erase"],"deny":["erase:a-"]}`,
		firn.UserDefinition:     `{"allow":["read,erase:a-"]}`,
		firn.UpcasterDefinition: `{upcaster: dpo, personal: [{type: T, subject: p, item: /*/id, replace: {/*/name: ""}}]}`,
	})
}

// An older node cannot parse the type, and would have no rows.
func TestZonedColumnWaitsForTheUpgrade(t *testing.T) {
	refusesDefinitions(t, command.Version4, "time(ZONE) needs cluster version 5", map[firn.DefinitionClass]string{
		firn.ViewDefinition: `{view: dpo, category: task, columns: {due: time(Europe/Berlin)}}`,
	})
}

// refusesDefinitions checks that a cluster of a version refuses each source with a message.
func refusesDefinitions(t *testing.T, version uint64, message string, sources map[firn.DefinitionClass]string) {
	synctest.Test(t, func(t *testing.T) {
		u := &upgraded{t: t, net: peertest.NewSim(), disks: map[string]*vfs.MemFS{}, nodes: map[string]*server.Node{}}
		for _, id := range upgradedNames {
			if _, err := u.start(id, "", version); err != nil {
				t.Fatal(err)
			}
			defer u.stop(id)
		}
		u.awaitReady()
		dial := func(token string) *client.Client {
			return succeeds(client.Dial(t.Context(), "n1:7400", client.Options{Dial: u.net.Host("operator").Dial, Token: token}))(t)
		}
		open := dial("")
		defer open.Close()
		boss := dial(userWith(t, open, "boss", `{"role":"admin"}`))
		defer boss.Close()
		for class, source := range sources {
			_, err := boss.Define(t.Context(), class, "dpo", []byte(source), firn.Any)
			if !errors.Is(err, firn.ErrUnsupported) || !strings.Contains(err.Error(), message) {
				t.Errorf("%s: %v", source, err)
			}
		}
	})
}

// An older node that became the leader could not finish the erasure.
func TestAnErasureWithAPrefixWaitsForTheUpgrade(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		u := &upgraded{t: t, net: peertest.NewSim(), disks: map[string]*vfs.MemFS{}, nodes: map[string]*server.Node{}}
		for _, id := range upgradedNames {
			if _, err := u.start(id, "", command.Version4); err != nil {
				t.Fatal(err)
			}
			defer u.stop(id)
		}
		u.awaitReady()
		db := succeeds(client.Dial(t.Context(), "n1:7400", client.Options{Dial: u.net.Host("operator").Dial}))(t)
		defer db.Close()
		_, err := db.Erase(t.Context(), firn.EraseRequest{Subject: "customer:1", Prefix: "north-"})
		if !errors.Is(err, firn.ErrUnsupported) || !strings.Contains(err.Error(), "prefix needs cluster version 5") {
			t.Error(err)
		}
	})
}
