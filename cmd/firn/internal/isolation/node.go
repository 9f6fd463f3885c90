package isolation

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/cmd/firn/internal/local"
)

const (
	memoryBytes = 1 << 30
	memoryPoll  = 10 * time.Millisecond

	// floodTimeMax ends a flood that is stuck.
	floodTimeMax = 10 * time.Minute
)

// Streams are named CATEGORY-USER-NUMBER.
var categories = []string{"plain", "account", "wallet"}

// node is the store of one flood, with a connection for each user.
type node struct {
	Options
	dir    string
	tokens map[string]string

	process           *local.Processes
	admin, acme, bolt *client.Client
}

// create starts the node on an empty directory.
func (n *node) create(ctx context.Context) error {
	if err := n.start(ctx); err != nil {
		return err
	}
	n.tokens = map[string]string{}
	for _, name := range []string{"admin", "acme", "bolt"} {
		n.tokens[name] = firn.NewToken()
		user := firn.UserChange{Role: firn.RoleAdmin}
		if name != "admin" {
			var rules []firn.Rule
			for _, category := range categories {
				rules = append(rules, firn.Rule{Rights: firn.StreamRights, Prefix: category + "-" + name + "-"})
			}
			user = firn.UserChange{Allow: &rules}
		}
		user.Token = new(firn.TokenHash(n.tokens[name]))
		if _, err := n.admin.Define(ctx, firn.UserDefinition, name, user.Source(), firn.None); err != nil {
			return err
		}
		var err error
		if n.admin, err = n.process.Client.WithToken(n.tokens["admin"]); err != nil {
			return err
		}
	}
	return n.connect(ctx)
}

func (n *node) start(ctx context.Context) error {
	self, err := os.Executable()
	if err != nil {
		return err
	}
	o := client.Options{Name: "firn bench", Token: n.tokens["admin"], Timeout: floodTimeMax}
	process, err := local.StartProcesses(ctx, cmp.Or(n.Program, self), []string{n.dir}, o, "--memory", "1GiB")
	if err != nil {
		return err
	}
	n.process, n.admin = process, process.Client
	return nil
}

// connect opens the tenants' connections, so that no measured call includes a handshake.
func (n *node) connect(ctx context.Context) (err error) {
	if n.acme, err = n.process.Client.WithToken(n.tokens["acme"]); err != nil {
		return err
	}
	if n.bolt, err = n.process.Client.WithToken(n.tokens["bolt"]); err != nil {
		return err
	}
	_, acmeErr := n.acme.WhoAmI(ctx)
	_, boltErr := n.bolt.WhoAmI(ctx)
	return errors.Join(acmeErr, boltErr)
}

func (n *node) restart(ctx context.Context) error {
	if err := n.process.Stop(); err != nil {
		return err
	}
	if err := n.start(ctx); err != nil {
		return err
	}
	return n.connect(ctx)
}

// peakMemory samples the node's resident memory until done is closed. The kernel's own peak would
// include the set-up. It returns 0 on a system without proc_pid_statm(5).
func (n *node) peakMemory(done <-chan struct{}) (peak uint64) {
	for {
		statm, err := os.ReadFile(fmt.Sprintf("/proc/%d/statm", n.process.PID(0)))
		if err != nil {
			return peak
		}
		var total, resident uint64 // pages
		if _, err := fmt.Sscan(string(statm), &total, &resident); err != nil {
			return peak
		}
		peak = max(peak, resident*uint64(os.Getpagesize()))
		select {
		case <-done:
			return peak
		case <-time.After(memoryPoll):
		}
	}
}

// scaled applies --scale to a size.
func (n *node) scaled(size int) int { return max(1, int(float64(size)*n.Scale)) }

func streamName(prefix string, i int) string { return fmt.Sprint(prefix, "-", i) }
