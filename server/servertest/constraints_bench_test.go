//go:build integration && unix

package servertest_test

import (
	"fmt"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/servertest"
)

// BenchmarkConstraints compares appends with and without constraints, from 64 clients in this process.
// It is for profiles; bench/peers has the published rows.
func BenchmarkConstraints(b *testing.B) {
	for _, accounts := range []int{1, 10_000, 1_000_000} {
		b.Run(fmt.Sprint(accounts, " accounts"), func(b *testing.B) {
			db := servertest.Start(b, 1).Dial()
			categories := []string{"plain", "account"}
			for _, category := range categories {
				var funding []firn.Write
				for n := range accounts {
					if funding = append(funding, creditOf(fmt.Sprint(category, "-", n), 1<<40)); len(funding) < min(accounts, 2000) {
						continue
					}
					if _, err := db.Append(b.Context(), funding...); err != nil {
						b.Fatal(err)
					}
					funding = nil
				}
			}
			if _, err := db.Define(b.Context(), firn.FoldDefinition, "account", []byte(accountFold), firn.Any); err != nil {
				b.Fatal(err)
			}
			for _, category := range categories {
				b.Run(category, func(b *testing.B) { reportCPU(b, func() { debitAtRandom(b, db, category, accounts) }) })
			}
		})
	}
}

// BenchmarkConserved is for profiles of transfers, like [BenchmarkConstraints].
func BenchmarkConserved(b *testing.B) {
	db := servertest.Start(b, 1).Dial()
	if _, err := db.Define(b.Context(), firn.FoldDefinition, "account", []byte(accountRules+"permanent: true\nconserved: {money: .balance}"), firn.Any); err != nil {
		b.Fatal(err)
	}
	reportCPU(b, func() { debitAtRandom(b, db, "account", 10_000) })
}

// BenchmarkSignUps compares new members with and without a unique address, like [BenchmarkConstraints].
func BenchmarkSignUps(b *testing.B) {
	db := servertest.Start(b, 1).Dial()
	if _, err := db.Define(b.Context(), firn.FoldDefinition, "member", []byte(memberFold), firn.Any); err != nil {
		b.Fatal(err)
	}
	for _, category := range []string{"plain", "member"} {
		b.Run(category, func(b *testing.B) {
			reportCPU(b, func() {
				appendFromClients(b, db, func() []firn.Write {
					id := firn.NewID().String()
					return []firn.Write{firn.To(category+"-"+id, firn.None, firn.Draft{Type: "AddressSet", Data: []byte(`{"email":"` + id + `@example.com"}`)})}
				})
			})
		})
	}
}

// debitAtRandom makes b.N transfers, or debits if there is only one account.
func debitAtRandom(b *testing.B, db firn.Store, category string, accounts int) {
	appendFromClients(b, db, func() []firn.Write {
		writes := []firn.Write{debitOf(fmt.Sprint(category, "-", rand.IntN(accounts)), 1)}
		if accounts > 1 {
			writes = append(writes, creditOf(fmt.Sprint(category, "-", rand.IntN(accounts)), 1))
		}
		return writes
	})
}

func appendFromClients(b *testing.B, db firn.Store, next func() []firn.Write) {
	var made atomic.Int64
	var clients sync.WaitGroup
	for range 64 {
		clients.Go(func() {
			for made.Add(1) <= int64(b.N) {
				if _, err := db.Append(b.Context(), next()...); err != nil {
					b.Error(err)
					return
				}
			}
		})
	}
	clients.Wait()
}
