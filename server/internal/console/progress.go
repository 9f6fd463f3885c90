package console

import (
	"bytes"
	"net/http"
)

var progressEvery = "1s"

// showProgress begins the page before its content is known, and adds a line that replaces the last one.
// It is called only if a plan takes over a second, so a quick answer keeps its status.
func (v *visit) showProgress(text string) {
	var b bytes.Buffer
	if !v.began {
		_ = v.templates().ExecuteTemplate(&b, "top", page{Title: "Plan", Section: "definitions", Viewer: v.viewer}) // the page would fail too
	}
	_ = v.templates().ExecuteTemplate(&b, "working", text)
	v.write(http.StatusOK, htmlText, nameActorInForms(b.Bytes(), v.viewer.Name))
	v.allow(workTimeout + writeTimeout)
	_ = http.NewResponseController(v.w).Flush() // fails only if the browser has gone
}
