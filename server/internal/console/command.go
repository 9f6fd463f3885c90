package console

import (
	"slices"
	"strings"

	"github.com/firndb/firn/internal/encoding/statusjson"
	"github.com/firndb/firn/internal/shell"
	"github.com/firndb/firn/server/internal/proxied"
)

// commands get at the shell what a page shows. They never contain the token.
type commands struct {
	Firn []string

	// The curl command is Curl 'Base+Route'. The script corrects Base behind a
	// proxy that the node does not know of.
	Curl, Base, Route string
	Body              string // of a POST, quoted for the shell
}

func (v *visit) commands(route string, firn ...string) commands {
	c := commands{Firn: firn, Curl: "curl", Route: route}
	c.Base = strings.ReplaceAll(proxied.Of(v.r).String(), "'", "%27")
	if v.token != "" {
		c.Curl += ` -H "Authorization: Bearer $FIRN_TOKEN"`
	}
	return c
}

// streamCommand ends a firn command with a stream's name or a query, which must not be read as a flag.
func streamCommand(stream string, words ...string) string {
	if strings.HasPrefix(stream, "-") {
		words = append(words, "--")
	}
	return shell.Command(append(words, stream))
}

// addrFlag returns the flag that leads a command to this cluster, or "" if the
// default does.
func addrFlag(c *statusjson.Cluster) string {
	var addresses []string
	for _, n := range c.Nodes {
		addresses = append(addresses, n.Address)
	}
	if slices.Contains(addresses, "127.0.0.1:7400") {
		return ""
	}
	return " --addr " + shell.Quote(strings.Join(addresses, ","))
}
