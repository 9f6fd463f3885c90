package console

import (
	"net"
	"net/http"
	"slices"
	"strings"

	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/internal/encoding/statusjson"
)

// remark is a fact that the overview states without asking for attention.
type remark struct {
	Text    string
	Pending bool // it becomes a concern if it lasts
}

const (
	firstUserAdvice = "Create the first one with firn user create NAME --role admin."
	groupsNamedMax  = 5
)

// noteAccess says who has full access while there are no users. That is a concern only if other
// machines can reach the cluster.
func (o *overview) noteAccess(r *http.Request) {
	switch {
	case o.Cluster.Access == "certificates":
		o.Remarks = append(o.Remarks, remark{Text: "There are no users yet, so everyone with a user certificate has full access."})
	case o.Cluster.Access != "open":
	case isOnLoopback(&o.Cluster, r):
		o.Remarks = append(o.Remarks, remark{Text: "There are no users yet, so everyone on this machine has full access."})
	default:
		o.Concerns = append(o.Concerns, concern{Text: "There are no users, so everyone who can reach the cluster's ports has full access. " + firstUserAdvice})
	}
}

func isOnLoopback(c *statusjson.Cluster, r *http.Request) bool {
	var addresses []string
	if local, ok := r.Context().Value(http.LocalAddrContextKey).(net.Addr); ok {
		addresses = append(addresses, local.String())
	}
	for _, n := range c.Nodes {
		addresses = append(addresses, n.Address, n.HTTP)
	}
	return !slices.ContainsFunc(addresses, func(address string) bool {
		host, _, _ := net.SplitHostPort(address) // any other text is not loopback
		return address != "" && host != "localhost" && !net.ParseIP(host).IsLoopback()
	})
}

// groupRemarks names the groups without a consumer that are no concern yet.
func groupRemarks(groups []jsonapi.GroupInfo) (all []remark) {
	var idle, behind []string
	for _, g := range groups {
		switch {
		case g.Consumers > 0 || g.ProgressHidden || g.Lost != "":
		case g.Lag == 0:
			idle = append(idle, g.Group.Name)
		case g.LagTime.Seconds() <= groupLagSecondsMax:
			behind = append(behind, g.Group.Name)
		}
	}
	if len(behind) > 0 {
		all = append(all, remark{Text: groupsHave(behind) + " events to handle, but no consumer.", Pending: true})
	}
	if len(idle) > 0 {
		all = append(all, remark{Text: groupsHave(idle) + " no consumer, and no events to handle."})
	}
	return all
}

// groupsHave writes "Group a has" or "Groups a, b and c have".
func groupsHave(names []string) string {
	if len(names) == 1 {
		return "Group " + names[0] + " has"
	}
	first, last := names[:len(names)-1], names[len(names)-1]
	if len(names) > groupsNamedMax {
		first, last = names[:groupsNamedMax], number(len(names)-groupsNamedMax)+" more"
	}
	return "Groups " + strings.Join(first, ", ") + " and " + last + " have"
}
