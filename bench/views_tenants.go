package bench

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"

	"github.com/firndb/firn"
)

// tenantsAsking is how many tenants of a store are connected, and ask in random order.
const tenantsAsking = 100

// tenantStore is a store in which each tenant has a user, and all share one view.
type tenantStore struct {
	invoices
	asking []askingTenant
}

type askingTenant struct {
	table
	own []int
}

// tenants compares the queries of a tenant among many with those among a hundredth as many.
func (b *viewBench) tenants(ctx context.Context) (err error) {
	second, err := b.o.Start(ctx)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, second.Stop()) }()
	stores := []tenantStore{{invoices: invoices(max(1, b.o.Rows/100))}, {invoices: invoices(b.o.Rows)}}
	for i, cluster := range []ViewCluster{b.ViewCluster, second} {
		if err := stores[i].setUp(ctx, cluster); err != nil {
			return err
		}
	}
	for _, q := range tenantQuestions {
		err := b.compare(ctx, b.o.Rows, []string{q.workload + "-few-tenants", q.workload + "-many-tenants"}, func(ctx context.Context, i int) error {
			tenant := &stores[i].asking[rand.IntN(len(stores[i].asking))]
			return tenant.ask(ctx, q.make(stores[i].invoices, tenant.own))
		})
		if err != nil {
			return err
		}
	}
	return nil
}

func (s *tenantStore) setUp(ctx context.Context, cluster ViewCluster) error {
	if cluster.SignIn == nil {
		return firn.Errorf(firn.ErrUnsupported, "the part tenants needs a cluster to which users can sign in")
	}
	if err := s.fill(ctx, cluster.Store); err != nil {
		return err
	}
	source := "view: invoices\ncategory: invoice\nrow_security: true\nsearch: customer\n" + invoiceView
	if _, _, err := (firnViews{cluster.Store}).define(ctx, "invoices", []byte(source), 0); err != nil {
		return err
	}
	token, err := createUser(ctx, cluster.Store, "admin", firn.UserChange{Role: firn.RoleAdmin})
	if err != nil {
		return err
	}
	admin, err := cluster.SignIn(ctx, token)
	if err != nil {
		return err
	}
	for tenant := range s.tenants() {
		token, err := createUser(ctx, admin, fmt.Sprint("t", tenant), firn.UserChange{Role: firn.RoleRead, Streams: &[]string{s.prefix(tenant)}})
		if err != nil {
			return err
		}
		if tenant%max(1, s.tenants()/tenantsAsking) != 0 {
			continue
		}
		store, err := cluster.SignIn(ctx, token)
		if err != nil {
			return err
		}
		s.asking = append(s.asking, askingTenant{table{firnViews{store}, "invoices"}, s.ofTenant(tenant)})
	}
	return nil
}

func createUser(ctx context.Context, store ViewStore, name string, user firn.UserChange) (token string, err error) {
	token = firn.NewToken()
	user.Token = new(firn.TokenHash(token))
	_, err = store.Define(ctx, firn.UserDefinition, name, user.Source(), firn.None)
	return token, err
}
