package bucket

import (
	"crypto/tls"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"strconv"
	"strings"

	"github.com/minio/minio-go/v7"

	"github.com/firndb/firn"
)

var errNotS3 = errors.New("the response is not from an S3 API; check --bucket-endpoint and its port")

// keyAction finds the permission on a bucket's own key that a refusal names.
var keyAction = regexp.MustCompile(`\bkms:[A-Z][A-Za-z]+`)

// hasS3Code reports whether the body of an answer was an error of S3. If not, its code is HTTP's status.
func hasS3Code(answer minio.ErrorResponse) bool {
	return !strings.HasPrefix(answer.Code, strconv.Itoa(answer.StatusCode))
}

// isBareNotFound reports a 404 whose body is not an error of S3, as from a proxy that has lost its
// route to the server. The library makes up the code NoSuchKey or NoSuchBucket for it.
func isBareNotFound(err error) bool {
	answer, _ := errors.AsType[minio.ErrorResponse](err)
	return answer.StatusCode == http.StatusNotFound && answer.XMLName.Local == ""
}

func errorCode(err error) string {
	answer, _ := errors.AsType[minio.ErrorResponse](err)
	return answer.Code
}

// explain turns the library's error into one that says what to do. The action is the right that
// the call needs.
func (b *s3) explain(action, name string, err error) error {
	if err == nil {
		return nil
	}
	fail := func(kind firn.Kind, format string, args ...any) error {
		return firn.Errorf(kind, "%s at %s: %s", strings.TrimSuffix(b.String()+"/"+name, "/"), b.client.EndpointURL(), fmt.Sprintf(format, args...))
	}
	if known, ok := errors.AsType[*firn.Error](err); ok {
		return fail(known.Kind, "%s", known.Message)
	}
	if _, ok := errors.AsType[*tls.CertificateVerificationError](err); ok {
		return fail(firn.ErrUnavailable, "%v; if the server has a private CA, set AWS_CA_BUNDLE to the CA's certificate file", withoutURL(err))
	}
	answer, ok := errors.AsType[minio.ErrorResponse](err)
	if !ok {
		return fail(firn.ErrUnavailable, "%v", withoutURL(err))
	}
	// The provider's text is left out wherever it may repeat a key, a token or the whole request.
	switch answer.Code {
	case minio.NoSuchKey:
		if action == "s3:GetObject" {
			return notFound(b, name)
		}
		return fail(firn.ErrUnavailable, "%v", errNotS3)
	case minio.NoSuchBucket:
		return fail(firn.ErrInvalid, "the bucket %s does not exist; create it, or check its name and --bucket-endpoint", b.bucket)
	case "InvalidAccessKeyId", "SignatureDoesNotMatch", "InvalidToken", "ExpiredToken", "TokenRefreshRequired", "InvalidSecurity", "Unauthorized":
		return fail(firn.ErrUnauthenticated, "the credentials were refused (%s); check AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and AWS_SESSION_TOKEN, or the profile or role", answer.Code)
	case "RequestTimeTooSkewed":
		return fail(firn.ErrUnauthenticated, "this machine's clock differs too much from the provider's; correct the clock")
	case "AuthorizationHeaderMalformed", "PermanentRedirect", "InvalidRegion", "IllegalLocationConstraintException":
		if answer.Region != "" {
			return fail(firn.ErrInvalid, "the bucket is in another region; set AWS_REGION=%s", answer.Region)
		}
		return fail(firn.ErrInvalid, "the request was refused (%s); check AWS_REGION and AWS_ACCESS_KEY_ID", answer.Code)
	case "InvalidObjectState":
		return fail(firn.ErrUnavailable, "the object is frozen; restore it with the provider's tools, and remove the lifecycle rule")
	}
	switch {
	case answer.StatusCode == http.StatusUnauthorized:
		return fail(firn.ErrUnauthenticated, "the credentials were refused; check AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or the profile or role")
	case answer.StatusCode == http.StatusForbidden, answer.Code == minio.AccessDenied:
		if named := keyAction.FindString(answer.Message); named != "" {
			action = named + " on the bucket's KMS key"
		}
		return fail(firn.ErrForbidden, "access was denied (%s); check the credentials, and allow them %s", answer.Code, action)
	case !hasS3Code(answer):
		return fail(firn.ErrUnavailable, "the server responded with %s", answer.Code)
	}
	return fail(firn.ErrUnavailable, "the server responded with %s: %.200q", answer.Code, answer.Message)
}

func withoutURL(err error) error {
	if request, ok := errors.AsType[*url.Error](err); ok {
		return request.Err
	}
	return err
}
