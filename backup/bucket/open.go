package bucket

import (
	"path/filepath"
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/firndb/firn"
)

const urlForms = "use s3://BUCKET/PREFIX or file:///DIRECTORY"

var scheme = regexp.MustCompile(`^[A-Za-z][A-Za-z0-9+.-]+://|^(?i:s3|file):/`)

// IsURL reports whether s is meant as a URL, not as a path. It is true also for the URLs that
// [Open] refuses, so that gs://x or s3:/x never becomes a local directory.
func IsURL(s string) bool { return scheme.MatchString(s) }

// Open checks the options and reads the key file. It does not use the network.
func Open(o Options) (Bucket, error) {
	b, err := openProvider(o)
	if err != nil {
		return nil, err
	}
	return WithKey(b, o.KeyFile)
}

// OpenDirectory returns the bucket in a directory. Unlike a URL, its path may have any character.
func OpenDirectory(path string) (Bucket, error) {
	root, err := filepath.Abs(path)
	if err != nil {
		return nil, err
	}
	return WithKey(&directory{root: root}, "")
}

// openProvider takes the URL as it is written, as the aws command does: '%' escapes nothing.
func openProvider(o Options) (Bucket, error) {
	kind, rest, _ := strings.Cut(o.URL, "://")
	kind = strings.ToLower(kind)
	isDirectory := kind == "file" && strings.HasPrefix(rest, "/")
	switch {
	case !isDirectory && strings.Contains(o.URL, "@"):
		return nil, firn.Errorf(firn.ErrInvalid, "the bucket URL contains '@', but must not include credentials; set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY")
	case strings.Contains(o.URL, "?"):
		return nil, firn.Errorf(firn.ErrInvalid, "the bucket URL contains '?', but must not have parameters; use --bucket-endpoint, AWS_REGION and the other AWS variables")
	case isDirectory && o.Endpoint != "":
		return nil, firn.Errorf(firn.ErrInvalid, "%s is a directory and has no endpoint; leave out --bucket-endpoint", o.URL)
	case isDirectory:
		if filepath.VolumeName(rest[1:]) != "" { // file:///C:/backups
			rest = rest[1:]
		}
		return &directory{root: filepath.Clean(rest)}, nil
	case kind == "file":
		return nil, firn.Errorf(firn.ErrInvalid, "%q does not have an absolute path; use file:///DIRECTORY, with three slashes", o.URL)
	case kind == "s3":
		return openS3(rest, o.Endpoint, stallTimeout, o.Retry)
	}
	return nil, firn.Errorf(firn.ErrInvalid, "%q is not a valid bucket URL; %s. For other providers, use their S3 API with --bucket-endpoint", o.URL, urlForms)
}

// validName reports whether every provider takes a name as it is. Parts that begin with a dot are
// left to temporary files.
func validName(name string) bool {
	for part := range strings.SplitSeq(name, "/") {
		if part == "" || part[0] == '.' {
			return false
		}
	}
	return utf8.ValidString(name) && !strings.ContainsFunc(name, func(r rune) bool { return r == '\\' || unicode.IsControl(r) })
}

// CheckNames refuses names that are not those of objects, such as one that leaves the prefix.
func CheckNames(names ...string) error {
	for _, name := range names {
		if !validName(name) {
			return firn.Errorf(firn.ErrInvalid, "%q is not a valid object name: no part may be empty, begin with a dot, or have a backslash or a control character", name)
		}
	}
	return nil
}

// rangeBytesMax limits offsets and lengths, so that no sum overflows.
const rangeBytesMax = 1 << 60

// CheckRange refuses what are not arguments for [Bucket.GetRange].
func CheckRange(name string, offset, length int64) error {
	if offset < 0 || length < 1 || max(offset, length) > rangeBytesMax {
		return firn.Errorf(firn.ErrInvalid, "%d bytes from offset %d are not a range of %s", length, offset, name)
	}
	return CheckNames(name)
}

// CheckPrefix refuses what is not a prefix for [Bucket.List].
func CheckPrefix(prefix string) error {
	if name, ok := strings.CutSuffix(prefix, "/"); prefix != "" && (!ok || !validName(name)) {
		return firn.Errorf(firn.ErrInvalid, "%q is not a prefix: it must be empty, or a name followed by '/'", prefix)
	}
	return nil
}

func notFound(b Bucket, name string) error {
	return firn.Errorf(firn.ErrNotFound, "%s has no object %s", b, name)
}
