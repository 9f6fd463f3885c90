package console

import (
	"net/http"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/internal/encoding/strictyaml"
)

// personalRule is what the page needs of a rule for personal fields.
type personalRule struct {
	Type, Subject string
	Replace       map[string]any
}

type erasureExample struct{ Subject, Link string }

// exampleSubject returns a subject for which a dry run shows something, or nil. It is only a help,
// so it looks at few events, and an error means that there is none.
func (v *visit) exampleSubject() *erasureExample {
	const rulesMax, eventsMax = 3, 20
	rules := v.replacingRules()
	for _, rule := range rules[:min(len(rules), rulesMax)] {
		query := params{"types": rule.Type, "backwards": true, "limit": eventsMax, "timeout": "200ms"}
		newest, err := call[jsonapi.EventPage](v, http.MethodGet, link("/v1/events", local, query), nil)
		if err != nil {
			return nil
		}
		for _, e := range newest.Events {
			i := slices.IndexFunc(e.Tags, func(tag string) bool { return strings.HasPrefix(tag, rule.Subject+":") })
			if prefix, ok := v.viewer.widestPrefix(firn.RightErase, e.Stream); ok && i >= 0 && !e.Erased {
				return &erasureExample{e.Tags[i], link("erase", params{"name": e.Tags[i], "prefix": prefix})}
			}
		}
	}
	return nil
}

// replacingRules returns the rules that name personal fields, as far as the viewer sees them.
func (v *visit) replacingRules() (all []personalRule) {
	list, err := call[jsonapi.DefinitionList](v, http.MethodGet, link("/v1/definitions/upcasters", local), nil)
	if err != nil {
		return nil
	}
	for _, d := range list.Definitions {
		var source struct{ Personal []personalRule }
		if yaml.Unmarshal(strictyaml.Normalize(d.Source), &source) == nil {
			all = append(all, source.Personal...)
		}
	}
	return slices.DeleteFunc(all, func(r personalRule) bool { return len(r.Replace) == 0 })
}
