package client

import (
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/wire"
)

// supports returns an error if the node lacks the feature of a kind of request, or one of the
// others. It would skip their fields, and so do something else than was asked.
func (c *conn) supports(k wire.Kind, features []string) error {
	if feature := k.Operation().Feature; feature != "" {
		features = append([]string{feature}, features...)
	}
	for _, feature := range features {
		if !slices.Contains(c.welcome.Features, feature) {
			return firn.Errorf(firn.ErrUnsupported, "node %s at %s runs release %s, which does not support %s; nothing was done. Upgrade all nodes first",
				c.welcome.Node, c.address, c.welcome.Release, feature)
		}
	}
	return nil
}

// needsTags returns the features that a call needs, given whether it uses tags, a match, the
// mark of a read or a condition.
func needsTags(used bool) []string {
	if used {
		return []string{wire.FeatureTags}
	}
	return nil
}

// needsWarnings returns the features that a query needs.
func needsWarnings(q *firn.SQLQuery) []string {
	if q.FailOnWarning {
		return []string{wire.FeatureSQLWarnings}
	}
	return nil
}

func usesTags(writes []firn.Write) bool {
	for i := range writes {
		if writes[i].Condition != nil {
			return true
		}
		for j := range writes[i].Drafts {
			if len(writes[i].Drafts[j].Tags) > 0 {
				return true
			}
		}
	}
	return false
}

// withNarrowed adds the feature of narrowed conditions if the writes have one.
func withNarrowed(features []string, writes []firn.Write) []string {
	if slices.ContainsFunc(writes, isNarrowed) {
		return append(slices.Clip(features), wire.FeatureNarrowed)
	}
	return features
}

func isNarrowed(w firn.Write) bool {
	if w.Schedule != nil {
		return slices.ContainsFunc(w.Schedule.Writes, isNarrowed)
	}
	return w.Condition != nil && w.Condition.Narrowed()
}
