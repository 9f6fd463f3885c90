// Package smoke has the quick tier's one test of a whole cluster.
package smoke

import (
	"bufio"
	"context"
	"errors"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server/servertest"
)

func TestMain(m *testing.M) { servertest.Main(m) }

const (
	balanceFold = `
fold: balance
category: account
initial: {balance: 0}
on:
  Credited: .balance += $event.data.amount
`
	currencyUpcaster = `
upcaster: orders
category: order
steps:
  - {type: OrderPlaced, from: 1, to: 2, default: {/currency: EUR}}
`
	ordersView = `
view: orders
category: order
on:
  OrderPlaced: .total = $event.data.total | .currency = $event.data.currency
columns: {total: decimal, currency: text}
`
	revenueQuery = "SELECT currency, sum(total) AS total FROM orders GROUP BY currency"
)

// TestSmoke uses the firn command on three processes, as the README's tour does.
func TestSmoke(t *testing.T) {
	cluster := servertest.Spawn(t, 3)
	firn := cli{t: t, addresses: cluster.Addresses}

	t.Log("append, with a conflict, and read")
	firn.run("append", "order-1", "--type", "OrderPlaced", "--data", `{"total":100.10}`, "--expect", "none")
	firn.run("append", "order-1", "--type", "OrderPaid", "--expect", "0")
	firn.run("append", "order-2", "--type", "OrderPlaced", "--data", `{"total":0.20}`)
	firn.expectConflict("append", "order-1", "--type", "OrderCancelled", "--expect", "0")
	expectLines(t, firn.run("read", "order-1"), `{"total":100.10}`, "OrderPaid")

	t.Log("subscribe")
	receive := firn.follow("subscribe", "--category", "order")
	expectLines(t, receive(3), "order-1", "OrderPaid", "order-2")

	t.Log("get a past state from a snapshot")
	firn.pipe(balanceFold, "fold", "create", "-")
	firn.pipe(strings.Repeat(`{"type":"Credited","data":{"amount":0.10}}`+"\n", 150), "append", "account-1", "--stdin")
	testenv.Await(t, "the snapshot at revision 99", func() bool {
		return strings.Contains(firn.run("snapshot", "list", "account-1"), `"revision":99`)
	})
	firn.run("truncate", "account-1", "--before", "100", "--yes") // only the snapshot still has the first 10.00
	expectLines(t, firn.run("state", "account-1", "--at", "119"), `{"balance":12}`)

	t.Log("upcast")
	firn.pipe(currencyUpcaster, "upcaster", "create", "-")
	expectLines(t, firn.run("read", "order-2"), `{"total":0.20,"currency":"EUR"}`)
	expectLines(t, firn.run("read", "order-2", "--raw"), `{"total":0.20}`)

	t.Log("query a view")
	firn.pipe(ordersView, "view", "create", "-", "--wait")
	expectLines(t, firn.run("sql", revenueQuery), `{"currency":"EUR","total":100.30}`)

	t.Log("kill the leader")
	cluster.Kill(cluster.Leader(t.Context(), cluster.Dial()))
	firn.run("append", "order-1", "--type", "OrderShipped", "--expect", "1")
	expectLines(t, receive(1), "OrderShipped")
	orders := firn.run("read", "--category", "order")
	expectLines(t, orders, "order-1", "OrderPaid", "order-2", "OrderShipped")

	t.Log("back up, lose every disk, and restore")
	backups := t.TempDir()
	firn.run("backup", "create", backups)
	cluster.KillAll()
	for node := range 3 {
		if err := os.RemoveAll(cluster.Dir(node)); err != nil {
			t.Fatal(err)
		}
	}
	firn.run("restore", backups, "--to", cluster.Dir(0))
	cluster.RunAlone(0)
	cluster.Dial()
	if restored := firn.run("read", "--category", "order"); restored != orders {
		t.Fatalf("the restored orders are\n%s\nwant\n%s", restored, orders)
	}
	expectLines(t, firn.run("state", "account-1"), `{"balance":15}`)
	firn.run("append", "order-3", "--type", "OrderPlaced", "--data", `{"total":1}`, "--expect", "none")
	expectLines(t, firn.run("sql", revenueQuery), `{"currency":"EUR","total":101.30}`)
}

// expectLines checks that the output has one line for each wanted text, and that the line contains it.
func expectLines(t *testing.T, output string, want ...string) {
	t.Helper()
	if !slices.EqualFunc(slices.Collect(strings.Lines(output)), want, strings.Contains) {
		t.Fatalf("want one line for each of %q, got:\n%s", want, output)
	}
}

// cli runs the firn command as a client of a cluster.
type cli struct {
	t         *testing.T
	addresses string
}

// hangTimeout ends a command that hangs. It leaves room for a busy machine.
const hangTimeout = 3 * time.Minute

func (c cli) command(args ...string) *exec.Cmd {
	ctx, cancel := context.WithTimeout(c.t.Context(), hangTimeout)
	c.t.Cleanup(cancel)
	flags := []string{"--addr", c.addresses, "--timeout", hangTimeout.String()}
	cmd := exec.CommandContext(ctx, servertest.Binary(c.t), slices.Concat(args, flags)...)
	cmd.Stderr = c.t.Output()
	return cmd
}

func (c cli) run(args ...string) (output string) {
	c.t.Helper()
	return c.pipe("", args...)
}

func (c cli) pipe(input string, args ...string) (output string) {
	c.t.Helper()
	cmd := c.command(args...)
	cmd.Stdin = strings.NewReader(input)
	stdout, err := cmd.Output()
	if err != nil {
		c.t.Fatalf("firn %q: %v", args, err)
	}
	return string(stdout)
}

func (c cli) expectConflict(args ...string) {
	c.t.Helper()
	const exitConflict = 3
	err := c.command(args...).Run()
	if exit, ok := errors.AsType[*exec.ExitError](err); !ok || exit.ExitCode() != exitConflict {
		c.t.Fatalf("firn %q: got %v, want exit status %d", args, err, exitConflict)
	}
}

// follow starts a command that runs until the test ends. receive returns its next lines.
func (c cli) follow(args ...string) (receive func(lines int) string) {
	c.t.Helper()
	cmd := c.command(args...)
	stdout, err := cmd.StdoutPipe()
	if err != nil {
		c.t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		c.t.Fatal(err)
	}
	c.t.Cleanup(func() { _ = cmd.Wait() }) // the test's context has killed it
	reader := bufio.NewReader(stdout)
	return func(lines int) (output string) {
		c.t.Helper()
		for range lines {
			line, err := reader.ReadString('\n')
			if err != nil {
				c.t.Fatalf("firn %q ended after %q: %v", args, output, err)
			}
			output += line
		}
		return output
	}
}
