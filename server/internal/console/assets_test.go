//go:build integration

package console_test

import (
	"compress/gzip"
	"io"
	"net/http"
	"strings"
)

func testBundle(u user) {
	plain := u.send("GET", "assets/codemirror.js", nil, map[string]string{"Accept-Encoding": "identity"}).is(http.StatusOK)
	packed := u.send("GET", "assets/codemirror.js", nil, map[string]string{"Accept-Encoding": "br, gzip"})
	reader, err := gzip.NewReader(strings.NewReader(packed.html))
	u.must(nil, err)
	unpacked, err := io.ReadAll(reader)
	u.must(nil, err)
	packed.check(string(unpacked) == plain.html && packed.Header.Get("ETag") != plain.Header.Get("ETag"), "the same script under another ETag")
	u.get("assets/codemirror-licenses.txt").has("@codemirror/view", "Permission is hereby granted")
}
