package console

import (
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/firndb/firn/internal/encoding/jsonapi"
)

// sendPulse tells a node that hangs from one that works on a slow page: see assets/pulse.js.
// It does not renew a sign-in. If the token is refused, the head is empty.
func sendPulse(v *visit) (answer, error) {
	if !v.r.Form.Has("head") {
		return file(nil), nil
	}
	v.token = v.keptToken()
	return file(v.readHead()), nil
}

// readHead returns a text that differs after any change to the store, or "" if it cannot be read.
func (v *visit) readHead() string {
	head, err := getOptional[jsonapi.Head](v, "/v1/head", local)
	if err != nil {
		return ""
	}
	return fmt.Sprint(head.History, "@", uint64(head.Position))
}

// mayWait is false if the browser doubts its page, and so needs an answer even if nothing has happened.
func (v *visit) mayWait() bool { return v.param("wait") != "0" }

// undated are the templates that are only a form, or only a part of another page.
var undated = []string{"append", "check", "editor", "tables"}

// date makes a page say when it was read, for as long as it does not follow the store.
func (p *page) date(v *visit) {
	switch {
	case p.Section == "sign-in" || slices.Contains(undated, p.template):
	case v.r.Method == http.MethodGet:
		p.Head = v.head
	case p.Poll != "" || p.template == "erase": // other answers to a form have no address to reload
		p.Head = v.readHead() // after the form's own change
	}
	p.Follows = p.Poll != "" && !strings.HasPrefix(p.Poll, "tables")
}
