package console

import (
	"bytes"
	"html"
	"strings"
	"time"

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

const authorityFile = `"${FIRN_TLS_CA:-ca.crt}"`

func (v *visit) commands(route string, firn ...string) commands {
	c := commands{Firn: firn, Curl: "curl", Route: route}
	c.Base = strings.ReplaceAll(proxied.Of(v.r).String(), "'", "%27")
	if v.token != "" {
		c.Curl += ` -H "Authorization: Bearer $FIRN_TOKEN"`
	}
	if v.r.TLS != nil && v.r.Header.Get("X-Forwarded-For") == "" { // a proxy has its own certificate
		c.Curl += " --cacert " + authorityFile
		if v.token == "" {
			c.Curl += ` --cert "$FIRN_TLS_CERT" --key "$FIRN_TLS_KEY"`
		}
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

// nameClusterInCommands works on the finished page, so that no command can go to another cluster.
// Only templates can write its mark: a '<' in data is escaped.
func (v *visit) nameClusterInCommands(page []byte) []byte {
	const start = "<code data-command>firn "
	if !bytes.Contains(page, []byte(start)) {
		return page
	}
	flags := "--addr " + shell.Quote(v.clientAddresses())
	if v.r.TLS != nil {
		flags += " --tls-ca " + authorityFile
	}
	return bytes.ReplaceAll(page, []byte(start), []byte(start+html.EscapeString(flags)+" "))
}

// addressList is the nodes' addresses for clients. All users get the same from the cluster's status.
// It is kept for a while, because the status can wait for a count of the holds.
type addressList struct {
	text  string
	until time.Time
}

func (v *visit) clientAddresses() string {
	if kept := v.addresses.Load(); kept != nil && time.Now().Before(kept.until) {
		return kept.text
	}
	c, _ := getOptional[statusjson.Cluster](v, "/v1/cluster") // after an error, the user fills in the address
	var all []string
	for _, n := range c.Nodes {
		if n.Address != "" {
			all = append(all, n.Address)
		}
	}
	if all == nil {
		return "HOST:PORT"
	}
	v.addresses.Store(&addressList{strings.Join(all, ","), time.Now().Add(10 * time.Second)})
	return strings.Join(all, ",")
}
