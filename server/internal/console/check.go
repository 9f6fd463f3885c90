package console

import (
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
)

// checkView is the dry run of an upcaster.
type checkView struct {
	Source  string
	Report  *jsonapi.UpcasterCheck
	Problem error
	Marks   marks
}

const exampleUpcaster = `upcaster: shipping-service
category: order
steps:
  - type: OrderShipped
    from: 1
    to: 2
    default: {/service: standard}
`

func (c checkView) page() page {
	c.Marks = definitionMarks(c.Problem, c.Source, "upcasters")
	return page{template: "check", data: c, Title: "Dry run", Section: "definitions"}
}

// showCheck only fills in the form: following a link must not read the whole history.
func showCheck(v *visit) (answer, error) {
	if v.param("name") == "" {
		return checkView{Source: exampleUpcaster}.page(), nil
	}
	d, err := v.definition("upcasters")
	return checkView{Source: string(d.Source)}.page(), err
}

func runCheck(v *visit) (answer, error) {
	c := checkView{Source: strings.ReplaceAll(v.param("source"), "\r\n", "\n")}
	report, err := post[jsonapi.UpcasterCheck](v, link("/v1/checks/upcaster", params{"timeout": workTimeout}), jsonapi.CheckRequest{Source: c.Source})
	if isAny(err, firn.ErrUnauthenticated, firn.ErrForbidden) {
		return nil, err
	}
	if c.Problem = err; err == nil { // after an error the form stays, with what was typed
		c.Report = &report
	}
	p := c.page()
	p.Address = "check"
	return p, nil
}
