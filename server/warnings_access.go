package server

import (
	"fmt"
	"slices"
	"strings"

	"github.com/firndb/firn/internal/fixedtext"
	"github.com/firndb/firn/replication"
)

const (
	reportedWarningsMax = 10  // about issuers, which the members tell each other every second
	ownWarningsMax      = 200 // about issuers, in the node's own status
	warningBytesMax     = 1000
)

// accessReport takes no lock that is held while a file is read, because replication calls it.
func (n *Node) accessReport(warningsMax int) (a replication.Access) {
	a.Required = n.config.RequireUsers
	if n.issuers == nil {
		return a
	}
	if failure := n.issuersFailure.Load(); failure != nil {
		a.ReloadError = shortWarning(*failure)
	}
	all := n.issuers.Warnings()
	for _, w := range all[:min(len(all), warningsMax)] {
		a.Warnings = append(a.Warnings, shortWarning(w))
	}
	a.WarningsOmitted = len(all) - len(a.Warnings)
	return a
}

// shortWarning returns one line of limited length.
func shortWarning(text string) string {
	if len(text) > warningBytesMax {
		text = strings.ToValidUTF8(text[:warningBytesMax], "") + "…"
	}
	return strings.ReplaceAll(text, "\n", " ")
}

// AccessWarnings says what is wrong with who can use the members. Only the details name issuers
// and users.
func (h host) AccessWarnings(withDetails bool) []string {
	r, err := h.current()
	if err != nil {
		return nil // which every call is told
	}
	members := r.raft.Status().Nodes
	for i := range members {
		if members[i].ID == h.config.ID {
			members[i].Access = h.accessReport(ownWarningsMax)
		}
	}
	return reportedIssuersWarnings(members, withDetails)
}

// reportedIssuersWarnings has each text once, with the members that report it. Failed reloads come first.
func reportedIssuersWarnings(members []replication.NodeStatus, withDetails bool) (all []string) {
	var failures []string
	reporters := map[string][]string{}
	for _, m := range members {
		if !m.Up {
			continue
		}
		for _, text := range issuersTexts(m.Access, withDetails) {
			switch {
			case reporters[text] != nil:
			case strings.HasPrefix(text, fixedtext.IssuersNotReloaded):
				failures = append(failures, text)
			default:
				all = append(all, text)
			}
			reporters[text] = append(reporters[text], m.ID)
		}
	}
	all = slices.Concat(failures, all)
	for i, text := range all {
		noun, ids := "node", slices.Compact(reporters[text])
		if len(ids) > 1 {
			noun = "nodes"
		}
		all[i] = fmt.Sprintf("%s %s: %s", noun, strings.Join(ids, ", "), text)
	}
	return all
}

func issuersTexts(a replication.Access, withDetails bool) (all []string) {
	if cause := a.ReloadError; cause != "" {
		if !withDetails {
			cause = "the details need the operate permission"
		}
		all = append(all, fixedtext.IssuersNotReloaded+", so the previous ones stay in force until the file is corrected and reloaded: "+cause)
	}
	if !withDetails {
		return all
	}
	all = append(all, a.Warnings...)
	if a.WarningsOmitted > 0 {
		all = append(all, fmt.Sprintf("more warnings about the issuers are left out (%d); the node's log has all of them", a.WarningsOmitted))
	}
	return all
}
