//go:build integration

package console_test

import (
	"net/http"
	"net/url"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/servertest"
)

func TestSlowQueries(t *testing.T) {
	t.Parallel()
	cluster := servertest.StartWith(t, 1, func(_ int, c *server.Config) { c.SlowQuery = time.Nanosecond })
	u := user{T: t, transport: http.DefaultTransport, db: cluster.Dial(), base: "http://" + cluster.HTTP(0) + "/console/"}
	u.get("slow").has("No slow queries")
	admin := u.addUser("boss", firn.UserChange{Role: firn.RoleAdmin})
	admin.get("sql?q="+url.QueryEscape("SELECT 'Ann' AS [<b>]")).follow("Slow queries").has("SELECT ? AS [<b>]", "1 row", "boss", "n1").lacks("Ann")
}
