package bucket

import (
	"context"
	"encoding/xml"
	"errors"
	"fmt"
	"iter"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/minio/minio-go/v7"

	"github.com/firndb/firn"
)

// tokenRepeatsMax ends a listing that runs in a circle. One repeat is no circle: rclone starts
// again if the last object of a page is deleted.
const tokenRepeatsMax = 3

var errEndlessListing = errors.New("the server does not continue its listing; Firn needs ListObjectsV2 with continuation tokens")

// page is an answer to ListObjectsV2.
type page struct {
	XMLName               xml.Name
	Contents              []listedObject
	EncodingType          string
	IsTruncated           bool
	NextContinuationToken string
}

type listedObject struct {
	Key          string
	Size         int64
	LastModified time.Time
	StorageClass string
	ThawedUntil  string `xml:"RestoreStatus>RestoreExpiryDate"`
}

func (o listedObject) isFrozen() bool { return isFrozenClass(o.StorageClass) && o.ThawedUntil == "" }

func (b *s3) List(ctx context.Context, prefix, after string) iter.Seq2[Object, error] {
	return func(yield func(Object, error) bool) {
		if err := CheckPrefix(prefix); err != nil {
			yield(Object{}, err)
			return
		}
		if after > prefix && !strings.HasPrefix(after, prefix) {
			return
		}
		source := func(after string) iter.Seq2[Object, error] { return b.listUnsorted(ctx, prefix, after) }
		err := b.sorter.list(prefix, after, source, func(o Object) bool { return yield(o, nil) })
		if _, explained := errors.AsType[*firn.Error](err); !explained {
			err = b.explain("s3:ListBucket", prefix, err)
		}
		if err != nil {
			yield(Object{}, err)
		}
	}
}

func (b *s3) listUnsorted(ctx context.Context, prefix, after string) iter.Seq2[Object, error] {
	return func(yield func(Object, error) bool) {
		query := url.Values{"list-type": {"2"}, "encoding-type": {"url"}, "prefix": {b.prefix + prefix}}
		if after > prefix {
			// No name of Firn's ends with a blank. Given a name that exists, a server with an order
			// of its own would continue from there, and so leave out objects that sort after it.
			query.Set("start-after", b.prefix+after+" ")
		}
		tokens := map[string]int{}
		for {
			var p *page
			err := b.call(ctx, "s3:ListBucket", prefix, func() (err error) {
				p, err = b.nextPage(ctx, query)
				return err
			})
			if err != nil {
				yield(Object{}, err)
				return
			}
			for _, o := range p.Contents {
				name := strings.TrimPrefix(o.Key, b.prefix)
				isWanted := strings.HasPrefix(o.Key, b.prefix+prefix) && name > after && validName(name) // not a console's marker of a folder
				if isWanted && !yield(Object{Name: name, Bytes: o.Size, Modified: o.LastModified, Frozen: o.isFrozen()}, nil) {
					return
				}
			}
			if !p.IsTruncated {
				return
			}
			token := p.NextContinuationToken
			tokens[token]++
			if token == "" || tokens[token] > tokenRepeatsMax {
				yield(Object{}, errEndlessListing)
				return
			}
			query.Del("start-after") // beside a token, some servers refuse it, and some prefer it
			query.Set("continuation-token", token)
		}
	}
}

// nextPage does without the optional parts of a request that the server refuses.
func (b *s3) nextPage(ctx context.Context, query url.Values) (*page, error) {
	p, err := b.readPage(ctx, query, nil)
	if isUnsupported(err) && query.Has("start-after") {
		query.Del("start-after")
		p, err = b.readPage(ctx, query, nil)
	}
	if err != nil || !slices.ContainsFunc(p.Contents, listedObject.isFrozen) {
		return p, err
	}
	// A thawed object keeps its storage class.
	detailed, err := b.readPage(ctx, query, http.Header{"X-Amz-Optional-Object-Attributes": {"RestoreStatus"}})
	if isUnsupported(err) {
		return p, nil
	}
	return detailed, err
}

func isUnsupported(err error) bool {
	answer, _ := errors.AsType[minio.ErrorResponse](err)
	return answer.StatusCode == http.StatusNotImplemented || answer.StatusCode == http.StatusBadRequest && !mayPass(err, true)
}

func (b *s3) readPage(ctx context.Context, query url.Values, header http.Header) (*page, error) {
	body, err := b.query(ctx, query, header)
	if answer, _ := errors.AsType[minio.ErrorResponse](err); answer.StatusCode == http.StatusNotFound && !hasS3Code(answer) {
		if b.retrier.reached.Load() {
			return nil, errNotS3
		}
		answer.Code = minio.NoSuchBucket
		return nil, answer
	} else if err != nil {
		return nil, err
	}
	var p page
	if err := xml.Unmarshal(body, &p); err != nil {
		return nil, fmt.Errorf("the listing cannot be read: %w", err)
	}
	if !isListing(p.XMLName) {
		return nil, errNotS3
	}
	for i, o := range p.Contents {
		if o.StorageClass == tieringClass {
			b.sawTiering.Store(true)
		}
		if p.EncodingType != "url" {
			continue
		}
		if p.Contents[i].Key, err = url.QueryUnescape(o.Key); err != nil {
			return nil, fmt.Errorf("the listing cannot be read: %w", err)
		}
	}
	return &p, nil
}

// isListing accepts ListBucketResult, and the names that other servers have for it.
func isListing(root xml.Name) bool {
	name, ok := strings.CutPrefix(root.Local, "ListBucket")
	return ok && !strings.HasPrefix(name, "IntelligentTiering") || strings.HasPrefix(root.Local, "ListObjects")
}
