package isolation

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"path/filepath"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/bench"
	"github.com/firndb/firn/client"
)

const (
	memoryBytes = 1 << 30

	// floodTimeMax ends a flood that is stuck.
	floodTimeMax = 10 * time.Minute
)

// Streams are named CATEGORY-USER-NUMBER.
var categories = []string{"plain", "account", "wallet"}

// node is the store of one flood, with a connection for each user.
type node struct {
	*Options
	*bench.Runner
	tokens map[string]string

	admin      *bench.Cluster
	acme, bolt *client.Client
	http       http.Client
}

// create starts the node on an empty directory.
func create(ctx context.Context, n *node) error {
	if err := n.start(ctx); err != nil {
		return err
	}
	n.http.Transport = &http.Transport{MaxIdleConnsPerHost: 32}
	n.tokens = map[string]string{"admin": firn.NewToken(), "acme": firn.NewToken(), "bolt": firn.NewToken()}
	if err := n.admin.CreateAdmin(ctx, n.tokens["admin"]); err != nil {
		return err
	}
	for _, name := range []string{"acme", "bolt"} {
		var rules []firn.Rule
		for _, category := range categories {
			rules = append(rules, firn.Rule{Rights: firn.StreamRights, Prefix: category + "-" + name + "-"})
		}
		if err := n.admin.CreateUser(ctx, name, n.tokens[name], firn.UserChange{Allow: &rules}); err != nil {
			return err
		}
	}
	return n.connect(ctx)
}

func (n *node) start(ctx context.Context) (err error) {
	n.admin, err = n.StartFirn(ctx, bench.ClusterOptions{
		Dir: filepath.Join(n.Dir, "node"), Token: n.tokens["admin"], Timeout: floodTimeMax, Flags: []string{"--memory", "1GiB"},
	})
	return err
}

// connect opens the tenants' connections, so that no measured call includes a handshake.
func (n *node) connect(ctx context.Context) (err error) {
	if n.acme, err = n.admin.Dial(ctx, n.tokens["acme"]); err != nil {
		return err
	}
	n.bolt, err = n.admin.Dial(ctx, n.tokens["bolt"])
	return err
}

var errRefused = errors.New("the request is invalid")

// post makes an HTTP request as a user, and returns the body of the response.
func (n *node) post(ctx context.Context, user, path, contentType string, body []byte) ([]byte, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://"+n.admin.HTTP[0]+path, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	request.Header.Set("Authorization", "Bearer "+n.tokens[user])
	request.Header.Set("Content-Type", contentType)
	response, err := n.http.Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	body, err = io.ReadAll(response.Body)
	switch {
	case err != nil || response.StatusCode == http.StatusOK:
		return body, err
	case response.StatusCode == http.StatusBadRequest:
		return nil, fmt.Errorf("%w: %s", errRefused, body)
	}
	return nil, fmt.Errorf("%s: %s", response.Status, body)
}

func (n *node) restart(ctx context.Context) error {
	if err := n.admin.Stop(); err != nil {
		return err
	}
	if err := n.start(ctx); err != nil {
		return err
	}
	return n.connect(ctx)
}

// scaled applies --scale to a size.
func (n *node) scaled(size int) int { return max(1, int(float64(size)*n.Scale)) }

func streamName(prefix string, i int) string { return fmt.Sprint(prefix, "-", i) }
