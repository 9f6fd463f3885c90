package query

import (
	"cmp"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/tagjson"
)

// Match returns the query of the parameters tag and query; nil if there is none.
func (p *Params) Match() firn.Match {
	o := tagjson.Options{Tags: p.Values["tag"], Queries: p.Values["query"]}
	match, err := o.Match()
	p.Err = cmp.Or(p.Err, err)
	return match
}

// ConditionParams are the parameters that [Params.Condition] reads. They are not headers, because
// an older node refuses an unknown parameter but ignores an unknown header.
var ConditionParams = []string{"unless-type", "unless-tag", "unless", "unless-has", "unless-stream", "unless-category", "unless-prefix", "after", "history"}

// Condition returns the condition of an append to a stream; nil if there is none.
func (p *Params) Condition(stream string) *firn.Condition {
	o := tagjson.Options{
		Types: p.List("unless-type"), Tags: p.Values["unless-tag"], Queries: p.Values["unless"],
		After: p.Text("after"), History: p.Text("history"), Has: p.List("unless-has"),
		Stream: p.Text("unless-stream"), Category: p.Text("unless-category"), Prefix: p.Text("unless-prefix"),
	}
	c, err := o.Condition()
	p.Err = cmp.Or(p.Err, err)
	if c != nil && len(o.Has) > 0 {
		c.Stream = stream
	}
	return c
}
