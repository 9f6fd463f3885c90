package bench

import (
	"context"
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
func (b *viewBench) tenants(ctx context.Context) error {
	second, err := b.startCluster(ctx)
	if err != nil {
		return err
	}
	few, many := &tenantStore{invoices: invoices(max(1, b.o.Rows/100))}, &tenantStore{invoices: invoices(b.o.Rows)}
	if err := few.setUp(ctx, b.cluster); err != nil {
		return err
	}
	if err := many.setUp(ctx, second); err != nil {
		return err
	}
	for _, q := range tenantQuestions {
		if err := b.compareWorkloads(ctx, b.Plan, b.o.Rows, few.contender(q.workload+"-few-tenants", q.make), many.contender(q.workload+"-many-tenants", q.make)); err != nil {
			return err
		}
	}
	return nil
}

func (s *tenantStore) contender(name string, next func(all invoices, own []int) question) Contender {
	return Contender{name, func(ctx context.Context, t Turn) (Measured, error) {
		return timeCalls(ctx, t.Duration, func(ctx context.Context) error {
			tenant := &s.asking[rand.IntN(len(s.asking))]
			return tenant.ask(ctx, next(s.invoices, tenant.own))
		})
	}}
}

func (s *tenantStore) setUp(ctx context.Context, cluster *Cluster) error {
	if err := s.fill(ctx, cluster); err != nil {
		return err
	}
	source := "view: invoices\ncategory: invoice\nrow_security: true\nsearch: customer\n" + invoiceView
	if _, err := BuildView(ctx, cluster.Client, "invoices", source, buildPoll); err != nil {
		return err
	}
	if err := cluster.CreateAdmin(ctx, firn.NewToken()); err != nil {
		return err
	}
	for tenant := range s.tenants() {
		token := firn.NewToken()
		if err := cluster.CreateUser(ctx, fmt.Sprint("t", tenant), token, firn.UserChange{Role: firn.RoleRead, Streams: &[]string{s.prefix(tenant)}}); err != nil {
			return err
		}
		if tenant%max(1, s.tenants()/tenantsAsking) != 0 {
			continue
		}
		store, err := cluster.Dial(ctx, token)
		if err != nil {
			return err
		}
		s.asking = append(s.asking, askingTenant{table{system: firnViews{store}, name: "invoices"}, s.ofTenant(tenant)})
	}
	return nil
}
