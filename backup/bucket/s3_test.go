//go:build integration

package bucket_test

import (
	"encoding/pem"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup/bucket"
	"github.com/firndb/firn/backup/bucket/buckettest"
)

// mock returns the options of a bucket that a function serves.
func mock(t *testing.T, handler http.HandlerFunc) bucket.Options {
	buckettest.UseTestKeys(t)
	t.Setenv("AWS_REGION", "eu-central-1")
	return bucket.Options{URL: "s3://firn/shop", Endpoint: buckettest.Serve(t, handler)}
}

func TestRefusals(t *testing.T) {
	s3Error := func(code string) string {
		return "<Error><Code>" + code + "</Code><Message>" + buckettest.SecretKey + "</Message><Region>eu-west-3</Region></Error>"
	}
	for _, c := range []struct {
		status int
		body   string
		kind   firn.Kind
		words  string
	}{
		{403, s3Error("SignatureDoesNotMatch"), firn.ErrUnauthenticated, "AWS_SECRET_ACCESS_KEY"},
		{403, s3Error("RequestTimeTooSkewed"), firn.ErrUnauthenticated, "clock"},
		{403, s3Error("AccessDenied"), firn.ErrForbidden, "allow them s3:"},
		{403, tag("Error", tag("Code", "AccessDenied"), tag("Message", buckettest.SecretKey+" may not perform: kms:GenerateDataKey on arn:aws:kms:eu")), firn.ErrForbidden, "allow them kms:GenerateDataKey on"},
		{404, s3Error("NoSuchBucket"), firn.ErrInvalid, "create it"},
		{400, s3Error("AuthorizationHeaderMalformed"), firn.ErrInvalid, "AWS_REGION=eu-west-3"},
		{503, "a proxy repeats " + buckettest.SecretKey, firn.ErrUnavailable, "503"},
		{200, "<html><body>Sign in</body></html>", firn.ErrUnavailable, "--bucket-endpoint"},
	} {
		b := open(t, mock(t, func(w http.ResponseWriter, _ *http.Request) {
			w.WriteHeader(c.status)
			fmt.Fprint(w, c.body)
		}))
		errs := everyCall(t.Context(), b)
		if c.kind == firn.ErrForbidden { // the right to read the rules is optional
			must(t, errs[5])
			errs = errs[:5]
		}
		for _, err := range errs {
			wantError(t, err, c.kind, c.words)
		}
	}
}

func TestUploadIsOnePlainRequest(t *testing.T) {
	var attempts atomic.Int32
	b := open(t, mock(t, func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		if r.URL.String() != "/firn/shop/a" || string(body) != "hello" || r.Header.Get("Content-Md5") != "XUFAKrxLKna5cZ2REBfFkg==" {
			t.Errorf("%s %s: %v, %q", r.Method, r.URL, r.Header, body)
		}
		w.Header().Set("ETag", `"1"`)
		w.Header().Set("Content-Type", "text/html") // as some servers do for an empty body
		if attempts.Add(1) == 1 {
			w.WriteHeader(http.StatusServiceUnavailable)
		}
	}))
	put(t, b, "a", []byte("hello"))
	if attempts.Load() != 2 {
		t.Errorf("%d attempts", attempts.Load())
	}
}

func TestStallsEnd(t *testing.T) {
	o := mock(t, func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/firn/half" {
			w.Header().Set("Last-Modified", time.Now().UTC().Format(http.TimeFormat))
			_, _ = w.Write(random(100000))
		}
		<-t.Context().Done()
	})
	b, err := bucket.OpenS3("firn", o.Endpoint, 30*time.Millisecond, bucket.Retry{})
	must(t, err)
	_, err = get(t.Context(), b, "half")
	for _, err := range append(everyCall(t.Context(), b), err) {
		wantError(t, err, firn.ErrUnavailable, "no progress")
	}
}

func TestLostConnectionIsNeitherTheEndNorDamage(t *testing.T) {
	for _, keyFile := range []string{"", buckettest.KeyFile(t)} {
		stored := buckettest.NewMemory(time.Now)
		put(t, withKey(t, stored, keyFile), "a", random(200000))
		object, err := get(t.Context(), stored, "a")
		must(t, err)
		for _, sent := range []int{0, 10, 100, 100000} {
			o := mock(t, func(w http.ResponseWriter, _ *http.Request) {
				w.Header().Set("Last-Modified", time.Now().UTC().Format(http.TimeFormat))
				w.Header().Set("Content-Length", fmt.Sprint(len(object)))
				_, _ = w.Write(object[:sent])
			})
			o.KeyFile = keyFile
			_, err := get(t.Context(), open(t, o), "a")
			wantError(t, err, firn.ErrUnavailable)
		}
	}
}

func TestOwnAuthority(t *testing.T) {
	buckettest.UseTestKeys(t)
	server := httptest.NewTLSServer(buckettest.FakeS3(t))
	defer server.Close()
	o := bucket.Options{URL: "s3://firn", Endpoint: server.URL}
	_, err := list(t.Context(), open(t, o), "", "")
	wantError(t, err, firn.ErrUnavailable, "AWS_CA_BUNDLE")
	t.Setenv("AWS_CA_BUNDLE", write(t, string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}))))
	wantNames(t, open(t, o), "", "")
}
