package webhook

import (
	"net/http"
	"regexp"
	"strings"

	"github.com/firndb/firn"
)

// token is the name of a header (RFC 9110, 5.6.2).
var token = regexp.MustCompile("^[!#$%&'*+.^_`|~0-9A-Za-z-]+$")

// ParseHeaders reads headers for the requests to a webhook, one a line, as HTTP
// writes them: "Authorization: Bearer …". No message contains a value, which may
// be a secret.
func ParseHeaders(text string) (http.Header, error) {
	header := http.Header{}
	number := 0
	for line := range strings.Lines(text) {
		number++
		if line = strings.TrimSpace(line); line == "" {
			continue
		}
		name, value, found := strings.Cut(line, ":")
		if !found || !token.MatchString(name) {
			return nil, firn.Errorf(firn.ErrInvalid, "line %d of the webhook's headers does not have the form NAME: VALUE", number)
		}
		value = strings.TrimSpace(value)
		if strings.ContainsFunc(value, func(r rune) bool { return r < ' ' && r != '\t' || r == 0x7f }) {
			return nil, firn.Errorf(firn.ErrInvalid, "line %d of the webhook's headers: the value of %s has a control character", number, name)
		}
		if ours(name) {
			return nil, firn.Errorf(firn.ErrInvalid, "line %d of the webhook's headers: firn sets %s itself", number, name)
		}
		header.Add(name, value)
	}
	return header, nil
}

// ours reports whether a request has the header anyway.
func ours(name string) bool {
	name = strings.ToLower(name)
	for _, prefix := range []string{"ce-", "firn-", "webhook-"} {
		if strings.HasPrefix(name, prefix) {
			return true
		}
	}
	switch name {
	case "content-type", "content-length", "transfer-encoding", "connection", "idempotency-key":
		return true
	}
	return false
}
