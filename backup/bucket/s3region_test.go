//go:build integration

package bucket

import (
	"net/http"
	"testing"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"
)

// lastHost answers every request itself.
type lastHost string

func (h *lastHost) RoundTrip(r *http.Request) (*http.Response, error) {
	*h = lastHost(r.URL.Host)
	return &http.Response{StatusCode: http.StatusOK, Body: http.NoBody}, nil
}

func TestNewRegionsHaveTheirOwnHost(t *testing.T) {
	keys := credentials.NewStaticV4("id", "secret", "")
	for _, region := range []string{"us-east-1", "eu-west-3", "ap-southeast-6", "aq-south-99"} {
		for dualstack, service := range map[bool]string{false: "firn.s3.", true: "firn.s3.dualstack."} {
			var host lastHost
			client, err := minio.New("s3.amazonaws.com", &minio.Options{Creds: keys, Region: region, Transport: &regionRouter{&host, keys}})
			if err != nil {
				t.Fatal(err)
			}
			client.SetS3EnableDualstack(dualstack)
			if _, err := client.BucketExists(t.Context(), "firn"); err != nil || string(host) != service+region+".amazonaws.com" {
				t.Errorf("%s: %s, %v", region, host, err)
			}
		}
	}
}
