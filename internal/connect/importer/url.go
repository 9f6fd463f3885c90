package importer

import (
	"net/url"
	"strings"
)

// ShownURL returns a source's URL for messages, or the word URL if it may hold a password.
func ShownURL(address string) string {
	if u, err := url.Parse(address); err == nil && !strings.Contains(strings.ToLower(address), "password") {
		if _, hasPassword := u.User.Password(); !hasPassword {
			return address
		}
	}
	return "URL"
}
