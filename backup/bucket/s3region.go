package bucket

import (
	"net/http"
	"regexp"
	"strings"

	"github.com/minio/minio-go/v7/pkg/credentials"
)

const fallbackRegion = "us-east-1"

var signedRegion = regexp.MustCompile(`/\d{8}/([a-z]+(?:-[a-z]+)+-\d+)/s3/aws4_request`)

// regionRouter sends a request to the region of AWS for which it is signed. The library has a table
// of hosts, and takes that of us-east-1 for every region that is newer than itself.
type regionRouter struct {
	next        http.RoundTripper
	credentials *credentials.Credentials
}

func (r *regionRouter) RoundTrip(request *http.Request) (*http.Response, error) {
	service, isFallback := strings.CutSuffix(request.URL.Host, "."+fallbackRegion+".amazonaws.com")
	if !isFallback || !strings.HasSuffix("."+strings.TrimSuffix(service, ".dualstack"), ".s3") {
		return r.next.RoundTrip(request)
	}
	match := signedRegion.FindStringSubmatch(request.Header.Get("Authorization"))
	if match == nil || match[1] == fallbackRegion {
		return r.next.RoundTrip(request)
	}
	region := match[1]
	request = request.Clone(request.Context())
	request.Host = service + "." + region + ".amazonaws.com"
	request.URL.Host = request.Host
	request, err := sign(request, r.credentials, region)
	if err != nil {
		return nil, err
	}
	return r.next.RoundTrip(request)
}
