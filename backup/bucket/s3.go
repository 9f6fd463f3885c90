package bucket

import (
	"cmp"
	"context"
	"crypto/md5"
	"encoding/base64"
	"io"
	"net/http"
	"net/url"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"
	"github.com/minio/minio-go/v7/pkg/s3utils"

	"github.com/firndb/firn"
)

const (
	awsEndpoint    = "https://s3.amazonaws.com" // the library chooses the region's host
	objectBytesMax = 5 << 30                    // of one PUT
	s3Attempts     = 2                          // within the library; see Retry for more
	deletedAtOnce  = 1000
	stallTimeout   = 20 * time.Second
)

// s3 is a prefix in a bucket of AWS, or of a provider with the same API.
type s3 struct {
	client      *minio.Client
	credentials *credentials.Credentials
	transport   http.RoundTripper
	bucket      string
	prefix      string // empty, or ends with '/'

	retrier    retrier
	sorter     sorter
	sawTiering atomic.Bool // a listing had an object in tieringClass
}

// openS3 takes "BUCKET/PREFIX".
func openS3(path, endpoint string, stall time.Duration, retry Retry) (Bucket, error) {
	name, prefix, _ := strings.Cut(path, "/")
	if s3utils.CheckValidBucketName(name) != nil || strings.Contains(name, ":") {
		return nil, firn.Errorf(firn.ErrInvalid, "%q is not a valid bucket name (3 to 63 letters, digits, dots and hyphens); use s3://BUCKET/PREFIX, and put the server's address in --bucket-endpoint", name)
	}
	if prefix = strings.TrimRight(prefix, "/"); prefix != "" {
		prefix += "/"
	}
	if err := CheckPrefix(prefix); err != nil {
		return nil, firn.Errorf(firn.ErrInvalid, "s3://%s: no part of the prefix may be empty, begin with a dot, or have a backslash or a control character", path)
	}
	profile, err := readProfile()
	if err != nil {
		return nil, err
	}
	server, err := parseEndpoint(cmp.Or(endpoint, os.Getenv("AWS_ENDPOINT_URL_S3"), os.Getenv("AWS_ENDPOINT_URL"), profile.get("endpoint_url"), awsEndpoint))
	if err != nil {
		return nil, err
	}
	transport, err := newTransport(cmp.Or(os.Getenv("AWS_CA_BUNDLE"), profile.get("ca_bundle")), stall)
	if err != nil {
		return nil, err
	}
	region := cmp.Or(os.Getenv("AWS_REGION"), os.Getenv("AWS_DEFAULT_REGION"), profile.get("region")) // "": the bucket is asked
	creds := credentials.New(&credentialSource{region: region})
	options := &minio.Options{
		Creds: creds, Secure: server.Scheme == "https",
		Transport: &regionRouter{transport, creds}, Region: cmp.Or(s3utils.GetRegionFromURL(*server), region), MaxRetries: s3Attempts,
	}
	client, err := minio.New(server.Host, options)
	if err != nil {
		return nil, firn.Errorf(firn.ErrInvalid, "the bucket's endpoint %s: %v", server, err)
	}
	client.SetS3EnableDualstack(isTrue("AWS_USE_DUALSTACK_ENDPOINT"))
	return &s3{
		client: client, credentials: creds, transport: options.Transport, bucket: name, prefix: prefix,
		retrier: retrier{Retry: retry},
		sorter:  sorter{promised: s3utils.IsAmazonEndpoint(*server) || s3utils.IsGoogleEndpoint(*server)},
	}, nil
}

// call makes a request about an object or a prefix, with retries. action is the permission that it needs.
func (b *s3) call(ctx context.Context, action, name string, attempt func() error) error {
	return b.retrier.do(ctx, func(err error) error { return b.explain(action, name, err) }, attempt)
}

func parseEndpoint(endpoint string) (*url.URL, error) {
	if strings.ContainsAny(endpoint, "@?") {
		return nil, firn.Errorf(firn.ErrInvalid, "the bucket endpoint contains '@' or '?', but must not include credentials or parameters; set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY")
	}
	u, err := url.Parse(strings.TrimRight(endpoint, "/"))
	if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Hostname() == "" || u.Path != "" {
		return nil, firn.Errorf(firn.ErrInvalid, "%q is not a valid endpoint; use https://HOST or http://HOST:PORT, without the bucket name", endpoint)
	}
	return u, nil
}

func (b *s3) String() string { return strings.TrimSuffix("s3://"+b.bucket+"/"+b.prefix, "/") }

// Put sends one plain request with Content-MD5. Every provider checks that header, and buckets
// with Object Lock require it. Some refuse the newer checksums and chunked signatures.
func (b *s3) Put(ctx context.Context, name string, body io.ReaderAt, size int64) error {
	if err := CheckNames(name); err != nil {
		return err
	}
	if size > objectBytesMax {
		return firn.Errorf(firn.ErrInvalid, "%s is %d bytes; the limit for an object in %s is 5 GiB", name, size, b)
	}
	sum := md5.New()
	if _, err := io.CopyN(sum, &contextReader{ctx, io.NewSectionReader(body, 0, size)}, size); err != nil {
		return firn.Errorf(firn.ErrUnavailable, "%s: cannot read the content of %s: %v", b, name, err)
	}
	return b.call(ctx, "s3:PutObject", name, func() error {
		stored, err := minio.Core{Client: b.client}.PutObject(ctx, b.bucket, b.prefix+name, io.NewSectionReader(body, 0, size), size,
			base64.StdEncoding.EncodeToString(sum.Sum(nil)), "", minio.PutObjectOptions{DisableContentSha256: true})
		isUnconfirmed := err == nil && stored.ETag == ""
		if isUnconfirmed || isBareNotFound(err) {
			return errNotS3
		}
		return err
	})
}

func (b *s3) Delete(ctx context.Context, names ...string) error {
	if err := CheckNames(names...); err != nil {
		return err
	}
	for batch := range slices.Chunk(names, deletedAtOnce) {
		var failed string
		explain := func(err error) error { return b.explain("s3:DeleteObject", failed, err) }
		err := b.retrier.do(ctx, explain, func() (err error) {
			failed, err = b.deleteBatch(ctx, batch)
			return err
		})
		if err != nil {
			return err
		}
	}
	return nil
}

func (b *s3) deleteBatch(ctx context.Context, names []string) (failed string, _ error) {
	objects := func(yield func(minio.ObjectInfo) bool) {
		for _, name := range names {
			if !yield(minio.ObjectInfo{Key: b.prefix + name}) {
				return
			}
		}
	}
	results, err := b.client.RemoveObjectsWithIter(ctx, b.bucket, objects, minio.RemoveObjectsOptions{})
	if err != nil {
		return "", err
	}
	for result := range results {
		if result.Err != nil && errorCode(result.Err) != minio.NoSuchKey {
			return strings.TrimPrefix(result.ObjectName, b.prefix), result.Err
		}
	}
	return "", ctx.Err() // the library ends silently with its context
}
