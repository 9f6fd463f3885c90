package bucket

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/minio/minio-go/v7"
)

var (
	errReplaced   = errors.New("the object was replaced while it was being read; try again")
	errWrongRange = errors.New("the server did not return the requested byte range")
)

const wholeObject = math.MaxInt64

func (b *s3) Get(ctx context.Context, name string) (io.ReadCloser, error) {
	if err := CheckNames(name); err != nil {
		return nil, err
	}
	return b.download(ctx, name, 0, wholeObject)
}

func (b *s3) GetRange(ctx context.Context, name string, offset, length int64) (io.ReadCloser, error) {
	if err := CheckRange(name, offset, length); err != nil {
		return nil, err
	}
	return b.download(ctx, name, offset, offset+length)
}

func (b *s3) download(ctx context.Context, name string, offset, end int64) (io.ReadCloser, error) {
	d := &download{ctx: ctx, from: b, name: name, offset: offset, end: end}
	if err := d.retry(d.request); err != nil {
		return nil, err
	}
	return d, nil
}

// download reads an object. After a broken answer it asks for the rest.
type download struct {
	ctx         context.Context
	from        *s3
	name        string
	offset, end int64 // of the bytes that are still to be read

	first *minio.ObjectInfo // as the first answer describes the object
	body  io.ReadCloser     // nil: it has broken
	err   error             // of all further reads
}

func (d *download) retry(attempt func() error) error {
	return d.from.call(d.ctx, "s3:GetObject", d.name, attempt)
}

func (d *download) request() error {
	var options minio.GetObjectOptions
	if d.end != wholeObject {
		options.Set("Range", fmt.Sprintf("bytes=%d-%d", d.offset, d.end-1))
	} else if d.offset > 0 {
		options.Set("Range", fmt.Sprintf("bytes=%d-", d.offset))
	}
	body, info, header, err := minio.Core{Client: d.from.client}.GetObject(d.ctx, d.from.bucket, d.from.prefix+d.name, options)
	if isBareNotFound(err) && d.from.retrier.reached.Load() && !d.isUnlisted() {
		return errNotS3
	}
	if errorCode(err) == minio.InvalidRange { // the object ends before the offset
		if d.first != nil && d.first.Size > 0 { // more was announced
			return errReplaced
		}
		d.body = http.NoBody
		return nil
	} else if err != nil {
		return err
	}
	if d.first == nil {
		d.first = &info
	}
	if err := d.align(body, info.ETag, header.Get("Content-Range")); err != nil {
		_ = body.Close()
		return err
	}
	d.body = body
	return nil
}

// isUnlisted reports whether a listing confirms that the object does not exist.
func (d *download) isUnlisted() bool {
	key := d.from.prefix + d.name
	p, err := d.from.readPage(d.ctx, url.Values{"list-type": {"2"}, "encoding-type": {"url"}, "prefix": {key}}, nil)
	return err == nil && !slices.ContainsFunc(p.Contents, func(o listedObject) bool { return o.Key == key })
}

// align makes sure that the next byte of an answer follows those that were read.
func (d *download) align(body io.Reader, etag, contentRange string) error {
	switch {
	case etag != d.first.ETag:
		return errReplaced
	case d.offset == 0, strings.HasPrefix(contentRange, fmt.Sprintf("bytes %d-", d.offset)):
		return nil
	case contentRange == "" && d.end == wholeObject: // a server without ranges starts again
		_, err := io.CopyN(io.Discard, body, d.offset)
		return err
	}
	return errWrongRange
}

func (d *download) Read(p []byte) (n int, _ error) {
	if d.err != nil {
		return 0, d.err
	}
	err := d.retry(func() (err error) {
		n, err = d.readOnce(p)
		return err
	})
	if err != nil {
		d.err = err
	}
	return n, d.err
}

// readOnce returns either bytes or a failure. It notes the end in d.err.
func (d *download) readOnce(p []byte) (int, error) {
	if d.body == nil {
		if err := d.request(); err != nil {
			return 0, err
		}
	}
	n, err := d.body.Read(p[:min(int64(len(p)), d.end-d.offset)])
	d.offset += int64(n)
	if err == io.EOF || d.offset == d.end { //nolint:errorlint // an error that wraps io.EOF is not the end
		d.err = io.EOF
		return n, nil
	}
	if err != nil {
		_ = d.body.Close()
		d.body = nil
	}
	if n > 0 {
		return n, nil
	}
	return 0, err
}

func (d *download) Close() error {
	d.err = http.ErrBodyReadAfterClose
	if d.body == nil {
		return nil
	}
	return d.body.Close()
}
