package bucket

import (
	"cmp"
	"context"
	"crypto/md5"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"iter"
	"net/http"
	"net/url"
	"os"
	"strings"
	"time"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"
	"github.com/minio/minio-go/v7/pkg/s3utils"

	"github.com/firndb/firn"
)

const (
	awsEndpoint    = "https://s3.amazonaws.com" // the library chooses the region's host
	objectBytesMax = 5 << 30                    // of one PUT
	s3Attempts     = 2                          // callers retry, and report meanwhile
	stallTimeout   = 20 * time.Second
)

// s3 is a prefix in a bucket of AWS, or of a provider with the same API.
type s3 struct {
	client *minio.Client
	bucket string
	prefix string // empty, or ends with '/'
}

// openS3 takes "BUCKET/PREFIX".
func openS3(path, endpoint string, stall time.Duration) (Bucket, error) {
	name, prefix, _ := strings.Cut(path, "/")
	if s3utils.CheckValidBucketName(name) != nil || strings.Contains(name, ":") {
		return nil, firn.Errorf(firn.ErrInvalid, "%q is not a bucket's name (3 to 63 letters, digits, dots and hyphens); write s3://BUCKET/PREFIX, and a server's address in --bucket-endpoint", name)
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
	options := &minio.Options{
		Creds: credentials.New(&credentialSource{region: region}), Secure: server.Scheme == "https",
		Transport: transport, Region: cmp.Or(s3utils.GetRegionFromURL(*server), region), MaxRetries: s3Attempts,
	}
	client, err := minio.New(server.Host, options)
	if err != nil {
		return nil, firn.Errorf(firn.ErrInvalid, "the bucket's endpoint %s: %v", server, err)
	}
	client.SetS3EnableDualstack(isTrue("AWS_USE_DUALSTACK_ENDPOINT"))
	return &s3{client: client, bucket: name, prefix: prefix}, nil
}

func parseEndpoint(endpoint string) (*url.URL, error) {
	if strings.ContainsAny(endpoint, "@?") {
		return nil, firn.Errorf(firn.ErrInvalid, "the bucket's endpoint has an '@' or a '?'; it takes no user, password or parameters: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY")
	}
	u, err := url.Parse(strings.TrimRight(endpoint, "/"))
	if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Hostname() == "" || u.Path != "" {
		return nil, firn.Errorf(firn.ErrInvalid, "%q is not an endpoint; write https://HOST or http://HOST:PORT, without the bucket's name", endpoint)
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
		return firn.Errorf(firn.ErrInvalid, "%s has %d bytes; an object of %s takes at most 5 GiB", name, size, b)
	}
	sum := md5.New()
	if _, err := io.CopyN(sum, &contextReader{ctx, io.NewSectionReader(body, 0, size)}, size); err != nil {
		return firn.Errorf(firn.ErrUnavailable, "%s: cannot read the content of %s: %v", b, name, err)
	}
	stored, err := minio.Core{Client: b.client}.PutObject(ctx, b.bucket, b.prefix+name, io.NewSectionReader(body, 0, size), size,
		base64.StdEncoding.EncodeToString(sum.Sum(nil)), "", minio.PutObjectOptions{DisableContentSha256: true})
	if err == nil && stored.ETag == "" {
		err = errNotS3
	}
	return b.explain("s3:PutObject", name, err)
}

func (b *s3) Get(ctx context.Context, name string) (io.ReadCloser, error) {
	if err := CheckNames(name); err != nil {
		return nil, err
	}
	explain := func(err error) error { return b.explain("s3:GetObject", name, err) }
	body, _, _, err := minio.Core{Client: b.client}.GetObject(ctx, b.bucket, b.prefix+name, minio.GetObjectOptions{})
	if err != nil {
		return nil, explain(err)
	}
	return &objectReader{body, body, explain}, nil
}

func (b *s3) GetRange(ctx context.Context, name string, offset, length int64) (io.ReadCloser, error) {
	if err := CheckRange(name, offset, length); err != nil {
		return nil, err
	}
	explain := func(err error) error { return b.explain("s3:GetObject", name, err) }
	var options minio.GetObjectOptions
	options.Set("Range", fmt.Sprintf("bytes=%d-%d", offset, offset+length-1))
	body, _, header, err := minio.Core{Client: b.client}.GetObject(ctx, b.bucket, b.prefix+name, options)
	if errorCode(err) == minio.InvalidRange { // the object ends before it
		return http.NoBody, nil
	} else if err != nil {
		return nil, explain(err)
	}
	if offset > 0 && !strings.HasPrefix(header.Get("Content-Range"), fmt.Sprintf("bytes %d-", offset)) {
		_ = body.Close()
		return nil, explain(errors.New("the server has not answered with the range of bytes that was asked for"))
	}
	return &objectReader{io.LimitReader(body, length), body, explain}, nil
}

func (b *s3) List(ctx context.Context, prefix, after string) iter.Seq2[Object, error] {
	return func(yield func(Object, error) bool) {
		if err := CheckPrefix(prefix); err != nil {
			yield(Object{}, err)
			return
		}
		options := minio.ListObjectsOptions{Prefix: b.prefix + prefix, Recursive: true}
		if after > prefix {
			if !strings.HasPrefix(after, prefix) {
				return
			}
			options.StartAfter = b.prefix + after
		}
		var err error
		previous := ""
		for o := range b.client.ListObjectsIter(ctx, b.bucket, options) {
			if err = o.Err; err != nil {
				break
			}
			name := strings.TrimPrefix(o.Key, b.prefix)
			if name <= after || !validName(name) { // such as a console's marker of a folder
				continue
			}
			if name <= previous {
				err = errors.New("the provider does not list objects in the order of their names, which Firn needs")
				break
			}
			if previous = name; !yield(Object{Name: name, Bytes: o.Size, Modified: o.LastModified}, nil) {
				return
			}
		}
		if err = cmp.Or(err, ctx.Err()); err != nil { // the library ends silently with its context
			yield(Object{}, b.explain("s3:ListBucket", prefix, err))
		}
	}
}

func (b *s3) Delete(ctx context.Context, names ...string) error {
	if err := CheckNames(names...); err != nil {
		return err
	}
	objects := func(yield func(minio.ObjectInfo) bool) {
		for _, name := range names {
			if !yield(minio.ObjectInfo{Key: b.prefix + name}) {
				return
			}
		}
	}
	results, err := b.client.RemoveObjectsWithIter(ctx, b.bucket, objects, minio.RemoveObjectsOptions{})
	if err != nil {
		return b.explain("s3:DeleteObject", "", err)
	}
	for result := range results {
		if result.Err != nil && errorCode(result.Err) != minio.NoSuchKey {
			return b.explain("s3:DeleteObject", strings.TrimPrefix(result.ObjectName, b.prefix), result.Err)
		}
	}
	return b.explain("s3:DeleteObject", "", ctx.Err()) // as in List
}
