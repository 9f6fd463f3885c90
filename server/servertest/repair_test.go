//go:build integration

package servertest_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/firndb/firn/internal/testing/check"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server/servertest"
)

// TestVerifyRepair has the command line look for damage in one node of three that
// nobody has read yet, and the node replace it: a running one, and one that was
// stopped.
func TestVerifyRepair(t *testing.T) {
	t.Parallel()
	testenv.AllowRepairs(t, testenv.RepairStore)
	p := servertest.Spawn(t, 3)
	var ledger check.Ledger
	fill(t, p.Dial(), &ledger)
	p.Stop(2)
	spoilTables(t, p.Dir(2))
	p.Run(2)
	p.AwaitServing(2)
	servertest.Firn(t, "", "verify", "--addr", p.Address(2), "--repair", "--timeout", "1m").Want(t, 0, `"ok":true`)

	p.Stop(2)
	spoilTables(t, p.Dir(2))
	servertest.Firn(t, "", "verify", "--dir", p.Dir(2), "--repair").Want(t, 7)
	p.Run(2)
	p.AwaitServing(2)
	servertest.Firn(t, "", "verify", "--addr", p.Address(2), "--repair", "--timeout", "1m").Want(t, 0, `"ok":true`)
	p.Stop(2)
	servertest.Firn(t, "", "verify", "--dir", p.Dir(2)).Want(t, 0, `"ok":true`)
	p.Run(2)
	p.AwaitServing(2)
	if err := ledger.Check(servertest.Agree(t, p.Dial(), p.Nodes()...)); err != nil {
		t.Error(err)
	}
}

// spoilTables flips a bit in the middle of each of the store's tables.
func spoilTables(t *testing.T, dir string) {
	t.Helper()
	tables, err := filepath.Glob(filepath.Join(dir, "engine", "data", "*.sst"))
	if err != nil || len(tables) == 0 {
		t.Fatalf("there are no tables in %s: %v", dir, err)
	}
	for _, path := range tables {
		b, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		b[len(b)/3] ^= 0x10
		write(t, path, string(b))
	}
}
