//go:build integration

package console_test

import (
	"html"
	"net/http"
	"net/url"
	"regexp"
)

var (
	postForm  = regexp.MustCompile(`(?s)<main.*?<form[^>]* action="([^"]*)" method="post"(.*?)</form>`)
	formField = regexp.MustCompile(`(?s)<input[^>]* name="([^"]*)" value="([^"]*)"|<textarea[^>]* name="([^"]*)"[^>]*>\n(.*?)</textarea>`)
)

// submit sends the page's form as a browser would, after changing some fields: name, value, name, value ….
func (r reply) submit(changes ...string) reply {
	r.user.Helper()
	form := postForm.FindStringSubmatch(r.html)
	if form == nil {
		r.check(false, "a form").user.FailNow()
	}
	values := url.Values{}
	for _, f := range formField.FindAllStringSubmatch(form[2], -1) {
		values.Add(f[1]+f[3], html.UnescapeString(f[2]+f[4]))
	}
	for i := 0; i < len(changes); i += 2 {
		if changes[i] == "accept" { // one for each checkbox
			values.Add(changes[i], changes[i+1])
		} else {
			values.Set(changes[i], changes[i+1])
		}
	}
	sent := r.user.post(form[1], values)
	if sent.StatusCode == http.StatusSeeOther {
		return r.user.get(sent.Header.Get("Location"))
	}
	return sent
}
