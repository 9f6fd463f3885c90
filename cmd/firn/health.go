package main

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strings"

	"github.com/spf13/cobra"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/contexts"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/cmd/firn/internal/settings"
)

const (
	healthAddrDefault = "127.0.0.1:7420"
	clusterIDHeader   = "Firn-Cluster-Id"
)

var errClusterUnchecked = errors.New("does not check the cluster id")

type healthOptions struct {
	addr  string
	ready bool
}

func newHealthCommand(c *console) *cobra.Command {
	var o healthOptions
	cmd := &cobra.Command{
		Use:   "health [H:P|self]",
		Short: "Check whether a node is running or ready",
		Long: `Check whether a node is running or, with --ready, whether it can serve all requests. The
exit status is 5 if the answer is no. Container engines and scripts can use this command
instead of curl.

H:P is the node's --http address, with or without TLS. The node's certificate is not
verified. With self or no argument, the command uses FIRN_SERVE_HTTP, then the address in
the file that FIRN_SERVE_CONFIG names, then 127.0.0.1:7420. FIRN_ADDR and contexts name a
client port, so they cannot choose the node: if they name another one, pass H:P or self.

See firn docs generated/metrics.`,
		Args: cmdline.Args("[H:P]"),
		RunE: func(cmd *cobra.Command, words []string) (err error) {
			if o.addr, err = c.healthAddr(cmd, strings.Join(words, "")); err != nil {
				return err
			}
			return c.local(cmd, func(s *session) error { return runHealth(s, o) })
		},
	}
	cmd.Flags().BoolVar(&o.ready, "ready", false, "check that the node can serve all requests, not only that it is running")
	return cmd
}

// healthAddr returns the HTTP address to check. It cannot be derived from a client address.
func (c *console) healthAddr(cmd *cobra.Command, given string) (addr string, err error) {
	if cmd.Flags().Changed("addr") {
		return "", usage("--addr %.200q names a client port, but firn health checks a node's --http address; pass that instead, as in firn health %s, or use firn status", c.addr, healthAddrDefault)
	}
	if given != "" && given != "self" {
		return given, nil
	}
	addr = c.env(servePrefix + "HTTP")
	if file := c.env(servePrefix + "CONFIG"); addr == "" && file != "" {
		if addr, err = settings.Value(file, "http"); err != nil {
			return "", err
		}
	}
	isDefault := given == "" && addr == "" && !cmd.Flags().Changed("context") // which is refused later
	if other := c.otherTarget(); isDefault && other != "" {
		return "", usage("this would check %s, not %s; pass a node's --http address, or self for this machine's node, or use firn status", healthAddrDefault, other)
	}
	return cmp.Or(addr, healthAddrDefault), nil
}

// otherTarget describes what other commands connect to, unless that includes this machine's default node.
func (c *console) otherTarget() string {
	addr, source := c.env("FIRN_ADDR"), "FIRN_ADDR"
	if standing, _ := c.standingContext(); addr == "" && standing != nil { // a faulty one reaches no cluster
		addr, source = standing.Values["addr"], "the context "+standing.Name
	}
	target := contexts.Context{Values: map[string]string{"addr": addr}}
	if addr == "" || target.Has(contexts.Addresses(addrDefault)[0]) {
		return ""
	}
	return fmt.Sprintf("%.200s, which %s names", addr, source)
}

func runHealth(s *session, o healthOptions) error {
	_, port, err := net.SplitHostPort(o.addr)
	if number, notPort := net.LookupPort("tcp", port); err != nil || notPort != nil || number == 0 {
		return usage("%.200q is not a valid address; use host:port, such as %s", o.addr, healthAddrDefault)
	}
	if s.timeout <= 0 {
		return usage("--timeout %s is not valid; use a positive duration, such as 10s", s.timeout)
	}
	ctx, cancel := context.WithTimeout(s.ctx, s.timeout)
	defer cancel()
	route := "/health/live"
	if o.ready {
		route = "/health/ready"
	}
	cluster, err := s.expectedCluster()
	if err != nil {
		return err
	}
	status, text, err := askHealth(ctx, "https://"+o.addr+route, cluster)
	if errors.Is(err, http.ErrSchemeMismatch) {
		status, text, err = askHealth(ctx, "http://"+o.addr+route, cluster)
	}
	switch {
	case errors.Is(err, errClusterUnchecked):
		return firn.Errorf(firn.ErrUnsupported, "%s %v; check that it is the --http address of a node", o.addr, err)
	case err != nil:
		return firn.Errorf(firn.ErrUnavailable, "the node at %s does not respond: %v", o.addr, err)
	case status == http.StatusMisdirectedRequest:
		return firn.Errorf(firn.ErrUnavailable, "the node at %s does not belong to cluster %v; check the address", o.addr, cluster)
	case status == http.StatusServiceUnavailable:
		return firn.Errorf(firn.ErrUnavailable, "%s", text)
	case status != http.StatusOK:
		return fmt.Errorf("%s returned status %d for %s; check that it is the --http address of a node", o.addr, status, route)
	}
	lines := strings.Split(text, "\n")
	return s.print.Object(output.Text("health", lines[0]), list("warnings", lines[1:]))
}

// askHealth makes one request. It sends no secret and receives none, so it does not
// check the certificate, as Kubernetes does not for its probes.
func askHealth(ctx context.Context, target string, cluster firn.ID) (status int, text string, err error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, target, nil)
	if err != nil {
		return 0, "", err
	}
	if !cluster.IsZero() {
		request.Header.Set(clusterIDHeader, cluster.String())
	}
	c := http.Client{
		Transport:     &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}, DisableKeepAlives: true},
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
	response, err := c.Do(request)
	if failed, ok := errors.AsType[*url.Error](err); ok {
		err = failed.Err // without the URL, whose scheme is only a guess
	}
	if err != nil {
		return 0, "", err
	}
	defer response.Body.Close()
	if response.StatusCode == http.StatusOK && !cluster.IsZero() && response.Header.Get(clusterIDHeader) != cluster.String() {
		return 0, "", errClusterUnchecked
	}
	body, err := io.ReadAll(io.LimitReader(response.Body, 1<<16))
	return response.StatusCode, strings.TrimSpace(string(body)), err
}
