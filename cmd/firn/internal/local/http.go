package local

import (
	"github.com/spf13/pflag"

	"github.com/firndb/firn/cmd/firn/internal/flags"
	"github.com/firndb/firn/server"
)

// AddHTTPFlags adds the flags of a node's HTTP port.
func AddHTTPFlags(f *pflag.FlagSet, c *server.HTTPConfig) {
	flags.AddList(f, &c.Hosts, "http-host", "host names that clients use to reach the HTTP port; requests for other hosts are rejected")
	flags.AddList(f, &c.CORSOrigins, "cors-origin", "origins, such as https://shop.example, whose web pages may call the HTTP API with an Authorization header")
	f.BoolVar(&c.TrustProxy, "trust-proxy", false, "build links from the X-Forwarded-Proto, X-Forwarded-Host and X-Forwarded-Prefix headers set by a proxy")
}

// WithHTTP is a launcher that gives each node the same settings for HTTP.
type WithHTTP struct {
	Launcher
	HTTP server.HTTPConfig
}

func (w WithHTTP) Start(c server.Config) (Node, error) {
	c.HTTP = w.HTTP
	return w.Launcher.Start(c)
}
