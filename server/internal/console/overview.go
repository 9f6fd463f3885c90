package console

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/internal/encoding/statusjson"
)

type overview struct {
	Cluster  statusjson.Cluster
	Stats    *jsonapi.Stats // nil: the viewer may not see them
	Groups   []jsonapi.GroupInfo
	Concerns []concern
	Remarks  []remark
	Partial  bool           // the viewer's rights may hide concerns
	Activity *activity      // nil: the browser has it already, or the viewer may not read
	Trends   *clusterTrends // nil: the browser has them already, or the viewer may not see them
	Usage    *clusterUsage  // likewise
}

// NodesUp counts the members that answer.
func (o overview) NodesUp() (up int) {
	for _, n := range o.Cluster.Nodes {
		if n.Up {
			up++
		}
	}
	return up
}

// IsWell reports whether the page may say that nothing needs attention.
func (o overview) IsWell() bool {
	return len(o.Concerns) == 0 && !o.Partial && !slices.ContainsFunc(o.Remarks, func(r remark) bool { return r.Pending })
}

// showOverview also works without a leader, when it is needed most.
func showOverview(v *visit) (answer, error) {
	cluster, err := get[statusjson.Cluster](v, "/v1/cluster")
	if err != nil {
		return nil, err
	}
	o := overview{Cluster: cluster, Concerns: clusterConcerns(&cluster), Partial: !v.viewer.seesAllConcerns()}
	o.noteAccess(v.r)
	if cluster.Leader != "" && !v.viewer.NoGroups {
		if list, err := get[jsonapi.GroupList](v, "/v1/groups", params{"timeout": "2s"}); o.loaded("Consumer groups", err) {
			o.Groups = list.Groups
			for _, g := range list.Groups { // groupConcerns says it, with a link
				o.Concerns = slices.DeleteFunc(o.Concerns, func(c concern) bool { return g.Lost != "" && strings.Contains(c.Text, g.Lost) })
			}
			o.Concerns = append(o.Concerns, groupConcerns(list.Groups)...)
			o.Remarks = append(o.Remarks, groupRemarks(list.Groups)...)
		}
	}
	if cluster.Leader != "" {
		if status, err := get[firn.ScheduleStatus](v, "/v1/schedules/status", params{"timeout": "2s"}); o.loaded("Schedules", err) {
			o.Concerns = append(o.Concerns, scheduleConcerns(&status)...)
		}
	}
	if !v.viewer.NoEvents {
		// Views are unavailable on a node that runs without them, so this is not tried again.
		list, err := call[jsonapi.ViewList](v, http.MethodGet, link("/v1/views", local), nil)
		if o.loaded("Views", ignore(err, firn.ErrUnavailable)) {
			o.Concerns = append(o.Concerns, viewConcerns(list.Views)...)
		}
	}
	// An idle store is not read again: the chart of reads would show only the console.
	head, err := get[jsonapi.Head](v, "/v1/head", local)
	if o.loaded("Events", err) && !v.viewer.NoEvents && v.param("seen") != fmt.Sprint(head.Position) {
		if a, err := v.activity(&cluster); o.loaded("Events", err) {
			o.Activity = &a
		}
	}
	sampled := lastSampled(time.Now())
	if v.viewer.SeesFigures {
		if stats, err := get[jsonapi.Stats](v, "/v1/stats"); o.loaded("This node's statistics", err) {
			o.Stats = &stats
		}
		if v.param("sampled") != fmt.Sprint(sampled.Unix()) {
			var asking sync.WaitGroup // so that a sick node is waited for only once
			asking.Go(func() { o.Usage = v.usage(&cluster) })
			o.Trends = v.trends(&cluster, sampled)
			asking.Wait()
		}
	}
	poll := link("./", params{"seen": head.Position, "sampled": sampled.Unix()})
	return page{template: "overview", data: o, Title: "Overview", Section: "overview", Poll: poll}, nil
}

// loaded reports whether a part of the page can be shown. If it cannot, and the
// viewer has the right to see it, that is a concern.
func (o *overview) loaded(part string, err error) bool {
	if ignore(err, firn.ErrForbidden) != nil {
		o.Concerns = append(o.Concerns, concern{Text: fmt.Sprintf("%s cannot be shown: %v.", part, err)})
	}
	return err == nil
}
