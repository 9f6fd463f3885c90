package console

import (
	"bytes"
	"compress/gzip"
	"embed"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/cespare/xxhash/v2"
)

//go:embed assets codemirror/bundle.js codemirror/licenses.txt
var assets embed.FS

const bundlePath = "codemirror/bundle.js"

// generatedAssets are served beside the others, but kept with the script that writes them.
var generatedAssets = map[string]string{
	"codemirror.js":           bundlePath,
	"codemirror-licenses.txt": "codemirror/licenses.txt",
}

// gzippedBundle has a third of the size. The other assets are too small to gain much.
var gzippedBundle = sync.OnceValue(func() []byte {
	var b bytes.Buffer
	content, _ := assets.ReadFile(bundlePath) // it is embedded
	w := gzip.NewWriter(&b)
	_, _ = w.Write(content) // a buffer takes everything
	_ = w.Close()
	return b.Bytes()
})

// serveAsset lets browsers keep a file, and ask whether an upgrade has changed it.
func serveAsset(w http.ResponseWriter, r *http.Request) {
	name := r.PathValue("name")
	path, isGenerated := generatedAssets[name]
	if !isGenerated {
		path = "assets/" + name
	}
	content, err := assets.ReadFile(path)
	if err != nil {
		http.NotFound(w, r)
		return
	}
	if path == bundlePath {
		w.Header().Set("Vary", "Accept-Encoding")
		if acceptsGzip(r) {
			content = gzippedBundle()
			w.Header().Set("Content-Encoding", "gzip")
		}
	}
	w.Header().Set("Cache-Control", "no-cache")
	w.Header().Set("ETag", fmt.Sprintf(`"%x"`, xxhash.Sum64(content)))
	http.ServeContent(w, r, name, time.Time{}, bytes.NewReader(content))
}

// acceptsGzip knows the header as browsers write it, without weights.
func acceptsGzip(r *http.Request) bool {
	for coding := range strings.SplitSeq(r.Header.Get("Accept-Encoding"), ",") {
		if strings.TrimSpace(coding) == "gzip" {
			return true
		}
	}
	return false
}
