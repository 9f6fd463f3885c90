package isolation

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/bench"
)

// In these floods, one request or one connection causes much work.

// repeatShared keeps requests of many appends in flight. outcome is in the response once for each.
func (n *node) repeatShared(ctx context.Context, requests, appends, events int, timeout time.Duration, stream func(line int) string, outcome string) (bench.Measured, error) {
	var body []byte
	for i := range appends {
		event := fmt.Sprintf(`{"stream":%q,"type":"Credited","data":1}`, stream(i))
		body = fmt.Appendf(body, `{"events":[%s%s]}`+"\n", strings.Repeat(event+",", events-1), event)
	}
	return n.repeat(ctx, requests, appends*events, func(int) error {
		response, err := n.post(ctx, "acme", "/v1/appends?timeout="+timeout.String(), "application/x-ndjson", body)
		if err == nil && bytes.Count(response, []byte(outcome)) != appends {
			err = fmt.Errorf("not every outcome has %s: %.200s", outcome, response)
		}
		return err
	})
}

// sharedAppends has requests of 16 MB.
func sharedAppends(name, prefix, outcome string) flood {
	return flood{name: name, unit: "events", probe: appendOverHTTP, load: func(ctx context.Context, n *node) (bench.Measured, error) {
		return n.repeatShared(ctx, n.scaled(8), n.scaled(1024), 280, 2*time.Minute, func(i int) string { return streamName(prefix, i) }, outcome)
	}}
}

// tallyFold takes long for each event, because its state is large.
const tallyFold = `fold: account
category: account
initial: {numbers: []}
constraints: {positive: .numbers | add > 0}
on: {Credited: '.numbers = [range(%d) + 1]'}
`

// sharedChecks sends more appends than can be checked before their timeout.
func sharedChecks() flood {
	return flood{
		name: "shared-checks", unit: "events", probe: appendOverHTTP,
		prepare: func(ctx context.Context, n *node) error {
			return n.define(ctx, firn.FoldDefinition, "account", fmt.Sprintf(tallyFold, n.scaled(5000)))
		},
		load: func(ctx context.Context, n *node) (bench.Measured, error) {
			return n.repeatShared(ctx, n.scaled(20), n.scaled(1000), 1, 10*time.Second, func(int) string { return "account-acme-0" }, `"index"`)
		},
	}
}

// checksBeside is many-checks beside appends that need no check.
func checksBeside() flood {
	f := checkedAppends("checks-beside", 400, 1, 250)
	f.probe = appendTo("plain-bolt")
	return f
}

func pipelinedReads() flood {
	const events = 20_000
	return flood{
		name: "reads", unit: "events", probe: appendTo("plain-bolt"),
		prepare: func(ctx context.Context, n *node) error {
			return n.fill(ctx, "plain-acme", 1, credits(n.scaled(events))...)
		},
		load: func(ctx context.Context, n *node) (bench.Measured, error) {
			return n.repeat(ctx, n.scaled(2000), n.scaled(events), func(int) error {
				for _, err := range n.acme.Read(ctx, firn.Query{Stream: "plain-acme-0", Types: []string{"Released"}}) {
					return err
				}
				return nil
			})
		},
	}
}

const seatsFold = `fold: account
category: account
initial: {n: 0}
on: {Set: .n = $event.data.n}
unique: {seat: '.n as $n | range($n; $n + 1000)'}
`

// uniqueValues sends appends that claim far more values than an append may.
func uniqueValues() flood {
	return flood{
		name: "unique-values", unit: "refusals", probe: appendTo("plain-bolt"),
		prepare: func(ctx context.Context, n *node) error {
			return n.define(ctx, firn.FoldDefinition, "account", seatsFold)
		},
		load: func(ctx context.Context, n *node) (bench.Measured, error) {
			writes := make([]firn.Write, max(26, n.scaled(4000)))
			for i := range writes {
				writes[i] = firn.To(streamName("account-acme", i), firn.Any, firn.Draft{Type: "Set", Data: fmt.Appendf(nil, `{"n":%d}`, 1000*i)})
			}
			return n.repeat(ctx, 1, 1, func(int) error {
				if _, err := n.acme.Append(ctx, writes...); !errors.Is(err, firn.ErrInvalid) {
					return fmt.Errorf("the append was not refused as invalid: %w", err)
				}
				return nil
			})
		},
	}
}

// dryRuns has a schema whose two unions have 16 million combinations.
func dryRuns() flood {
	return flood{name: "dry-runs", unit: "checks", probe: appendOverHTTP, load: func(ctx context.Context, n *node) (bench.Measured, error) {
		options := strings.Repeat(`{"type":"object"},`, n.scaled(4000)) + "false"
		source := fmt.Sprintf(`{"fold":"x","category":"plain","on":{"*":"ignore"},"state":{"anyOf":[%s],"oneOf":[%[1]s]}}`, options)
		return n.repeat(ctx, 1, 1, func(int) error {
			_, err := n.post(ctx, "acme", "/v1/checks/fold", firn.JSON, fmt.Appendf(nil, `{"source":%q}`, source))
			if errors.Is(err, errRefused) {
				return nil
			}
			return err
		})
	}}
}

// deployments creates one view after another, beside schemas of 50 fields each.
func deployments() flood {
	object := func(count int, field string) string {
		fields := make([]string, count)
		for i := range fields {
			fields[i] = fmt.Sprintf(`"f%d":%s`, i, field)
		}
		return `{"type":"object","properties":{` + strings.Join(fields, ",") + "}}"
	}
	return flood{
		name: "deployments", unit: "views", probe: appendTo("plain-bolt"),
		prepare: func(ctx context.Context, n *node) (err error) {
			for i := 0; i < n.scaled(100) && err == nil; i++ {
				source := fmt.Sprintf(`{"type":"T%d","version":1,"category":"wallet","schema":%s}`, i, object(5, object(10, `{"type":"string"}`)))
				err = n.define(ctx, firn.SchemaDefinition, fmt.Sprint("wallet-t", i), source)
			}
			return err
		},
		load: func(ctx context.Context, n *node) (bench.Measured, error) {
			return bench.Time(func() (views int, err error) {
				for ; views < n.scaled(50) && err == nil; views++ {
					name := fmt.Sprint("v", views)
					err = n.define(ctx, firn.ViewDefinition, name, "view: "+name+"\ncategory: account\ncolumns: {n: integer}\non: {Set: merge}\n")
				}
				return views, err
			})
		},
	}
}
