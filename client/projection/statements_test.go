//go:build integration

package projection

import (
	"encoding/json"
	"os"
	"strings"
	"testing"
)

// A runner of one language can take over from another only if both have the same statements.
func TestStatementsAreShared(t *testing.T) {
	text, err := os.ReadFile("../scenarios/vectors/projections.json")
	if err != nil {
		t.Fatal(err)
	}
	var shared struct{ Statements map[string]string }
	if err := json.Unmarshal(text, &shared); err != nil {
		t.Fatal(err)
	}
	for name, own := range map[string]string{
		"createSets": createSets, "createOneServes": createOneServes, "createFailed": createFailed, "createStamps": createStamps,
		"selectSets": selectSets, "insertSet": insertSet, "claimSet": claimSet, "advanceSet": advanceSet, "beatSet": beatSet,
		"releaseSet": releaseSet, "retireSet": retireSet, "serveSet": serveSet, "deleteSet": deleteSet, "deleteFailed": deleteFailed,
		"markLost": markLost, "selectStamp": selectStamp, "upsertStamp": upsertStamp, "deleteStamp": deleteStamp,
		"selectUsed": selectUsed, "restrictTables": restrictTables, "replaceView": replaceView, "obeyPolicies": obeyPolicies,
		"checkPolicies": checkPolicies,
	} {
		if got := strings.Join(strings.Fields(own), " "); got != shared.Statements[name] {
			t.Errorf("%s is\n%s\nbut the other languages have\n%s", name, got, shared.Statements[name])
		}
	}
}
