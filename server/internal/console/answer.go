package console

import (
	"bytes"
	"cmp"
	"embed"
	"html/template"
	"net/http"
	"sync"
	"time"

	"github.com/firndb/firn/internal/testclock"
)

// answer is a page, a redirect or a file.
type answer interface{ send(*visit) }

//go:embed templates
var templateFiles embed.FS

// templatesFor parses the templates at the first visit, not at the start of every node.
func templatesFor(clock *testclock.Clock) func() *template.Template {
	return sync.OnceValue(func() *template.Template {
		return template.Must(template.New("").Funcs(templateFuncs).Funcs(clockFuncs(clock)).ParseFS(templateFiles, "templates/*.html"))
	})
}

// page is a template with its data, inside the layout.
type page struct {
	template string
	data     any
	status   int    // 0: 200
	actor    string // for whom its forms are; "": the viewer

	Title   string
	Section string // the entry of the navigation that is marked
	Poll    string // the address from which the script refreshes the page; "": it does not
	Search  string // the text in the search box
	Viewer  viewer // set by send
	Local   bool   // set by send: the data may be stale
	Head    string // set by date; "": the page has no date
	Follows bool   // set by date: Poll refreshes all of the page

	Outdated error // set by confirm: why the page asks again

	// Address takes the place of the visit's in the browser's history, so that Back and a reload
	// neither send a form again nor repeat its outcome. "": the visit's stays.
	Address string
}

func (p page) send(v *visit) {
	p.Viewer, p.Local, p.Address = v.viewer, v.leaderless, cmp.Or(p.Address, v.absolute)
	if v.outcome() != "" {
		p.Address = v.addressWithoutOutcome()
	}
	p.date(v)
	var b bytes.Buffer
	t := v.templates()
	var err error
	if !v.began {
		err = t.ExecuteTemplate(&b, "top", p)
	}
	if err == nil {
		err = t.ExecuteTemplate(&b, "preface", p)
	}
	if err == nil {
		err = t.ExecuteTemplate(&b, p.template+".html", p.data)
	}
	if err == nil {
		err = t.ExecuteTemplate(&b, "bottom", p)
	}
	if err != nil {
		http.Error(v.w, err.Error(), http.StatusInternalServerError)
		return
	}
	v.write(cmp.Or(p.status, http.StatusOK), htmlText, nameActorInForms(v.nameClusterInCommands(v.unlinkDeadEnds(b.Bytes())), cmp.Or(p.actor, v.viewer.Name)))
}

// redirect is a relative address. http.Redirect would make it absolute, and
// lose the prefix of a proxy.
type redirect string

func (to redirect) send(v *visit) {
	if v.began {
		page{template: "moved", data: string(to)}.send(v)
		return
	}
	v.w.Header().Set("Location", string(to))
	v.write(http.StatusSeeOther, plainText, nil)
}

// file is what a user has stored. It is sent as text whatever its content type
// says, so that no browser runs it.
type file []byte

func (f file) send(v *visit) { v.write(http.StatusOK, plainText, f) }

const plainText, htmlText = "text/plain; charset=utf-8", "text/html; charset=utf-8"

const (
	workTimeout  = 5 * time.Minute // of a dry run, the longest that the API allows
	writeTimeout = time.Minute
)

func (v *visit) write(status int, contentType string, body []byte) {
	v.allow(writeTimeout)
	if !v.began {
		v.w.Header().Set("Content-Type", contentType)
		v.w.WriteHeader(status)
		v.began = true
	}
	v.w.Write(body) // fails only if the browser has gone
}

// allow replaces the server's deadlines, which are too short for a long poll or
// a dry run.
func (v *visit) allow(d time.Duration) {
	c, deadline := http.NewResponseController(v.w), time.Now().Add(d)
	c.SetReadDeadline(deadline)
	c.SetWriteDeadline(deadline)
}
