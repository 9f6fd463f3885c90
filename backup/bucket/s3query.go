package bucket

import (
	"context"
	"crypto/sha256"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"time"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"
	"github.com/minio/minio-go/v7/pkg/s3utils"
	"github.com/minio/minio-go/v7/pkg/signer"

	"github.com/firndb/firn/internal/sleep"
)

// answerBytesMax leaves room for a server that lists a day's log on one page.
const answerBytesMax = 256 << 20

// query sends a GET to the bucket itself, and returns the body. The library's calls do not serve
// here: they drop the parts of a setting that they do not know, and cannot cancel a single page of
// a listing. Like them, query makes a second attempt.
func (b *s3) query(ctx context.Context, values url.Values, header http.Header) ([]byte, error) {
	region, err := b.client.GetBucketLocation(ctx, b.bucket) // from the settings or a cache
	if err != nil {
		return nil, err
	}
	body, err := b.queryOnce(ctx, values, header)
	answer, _ := errors.AsType[minio.ErrorResponse](err)
	switch {
	case answer.Region != "" && answer.Region != region:
		// If the region was a guess, the library corrects it when a call of its own gets this answer.
		_, _ = b.client.GetBucketVersioning(ctx, b.bucket)
	case err != nil && mayPass(err, false):
		if err := sleep.For(ctx, minio.DefaultRetryUnit); err != nil {
			return nil, err
		}
	default:
		return body, err
	}
	return b.queryOnce(ctx, values, header)
}

func (b *s3) queryOnce(ctx context.Context, values url.Values, header http.Header) ([]byte, error) {
	request, err := b.newQuery(ctx, values, header)
	if err != nil {
		return nil, err
	}
	response, err := b.transport.RoundTrip(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(io.LimitReader(response.Body, answerBytesMax))
	if err != nil {
		return nil, err
	}
	var refusal minio.ErrorResponse
	isRefusal := xml.Unmarshal(body, &refusal) == nil // also some answers with status 200
	if response.StatusCode == http.StatusOK && !isRefusal {
		return body, nil
	}
	refusal.StatusCode = response.StatusCode
	setOnce(&refusal.Code, response.Status)
	setOnce(&refusal.Region, response.Header.Get("X-Amz-Bucket-Region"))
	return nil, refusal
}

func (b *s3) newQuery(ctx context.Context, values url.Values, header http.Header) (*http.Request, error) {
	region, err := b.client.GetBucketLocation(ctx, b.bucket)
	if err != nil {
		return nil, err
	}
	// This only gets the bucket's host and path. A policy may forbid signatures in URLs.
	address, err := b.client.Presign(ctx, http.MethodGet, b.bucket, "", time.Minute, nil)
	if err != nil {
		return nil, err
	}
	address.RawQuery = s3utils.QueryEncode(values)
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, address.String(), nil)
	if err != nil {
		return nil, err
	}
	maps.Copy(request.Header, header)
	request.Header.Set("X-Amz-Content-Sha256", fmt.Sprintf("%x", sha256.Sum256(nil)))
	return sign(request, b.credentials, region)
}

func sign(request *http.Request, source *credentials.Credentials, region string) (*http.Request, error) {
	keys, err := source.GetWithContext(nil)
	if err != nil {
		return nil, err
	}
	signV4 := signer.SignV4
	if s3utils.IsAmazonOutpostsEndpoint(*request.URL) {
		signV4 = signer.SignV4Outposts
	}
	return signV4(*request, keys.AccessKeyID, keys.SecretAccessKey, keys.SessionToken, region), nil
}
