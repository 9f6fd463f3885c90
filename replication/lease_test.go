//go:build integration

package replication_test

import (
	"testing"
	"testing/synctest"
	"time"
)

// On a busy machine both followers are silent now and then. If that is too short for
// an election, it must not cost the leader its leadership and the appends their answers.
func TestLeaderOutlastsShortSilence(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, leader, near, far := quietCluster(t)
		c.sim.Part(leader.id, near.id, far.id)
		time.AfterFunc(230*time.Millisecond, c.sim.Heal)
		if err := leader.propose("meanwhile", 10); err != nil {
			t.Error(err)
		}
	})
}
