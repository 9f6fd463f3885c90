//go:build integration

package bucket_test

import (
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup/bucket"
	"github.com/firndb/firn/backup/bucket/buckettest"
)

func TestCredentials(t *testing.T) {
	const secret = buckettest.SecretKey
	var signature atomic.Value
	var roleRequests atomic.Int32
	fake := buckettest.FakeS3(t)
	endpoint := buckettest.Serve(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		signature.Store(r.Header.Get("Authorization"))
		fake.ServeHTTP(w, r)
	}))
	roles := buckettest.Serve(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		roleRequests.Add(1)
		const role = `{"Code": "Success", "AccessKeyId": %q, "SecretAccessKey": "s", "Expiration": "2999-01-01T00:00:00Z"}`
		switch r.URL.Path {
		case "/latest/api/token", "/latest/meta-data/iam/security-credentials/":
			fmt.Fprint(w, "node")
		case "/latest/meta-data/iam/security-credentials/node":
			fmt.Fprintf(w, role, "instance")
		case "/container":
			fmt.Fprintf(w, role, "container")
		case "/sts":
			fmt.Fprint(w, `<AssumeRoleWithWebIdentityResponse xmlns="https://sts.amazonaws.com/doc/2011-06-15/"><AssumeRoleWithWebIdentityResult><Credentials>
				<AccessKeyId>pod</AccessKeyId><SecretAccessKey>s</SecretAccessKey><Expiration>2999-01-01T00:00:00Z</Expiration>
				</Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>`)
		default:
			http.NotFound(w, r)
		}
	}))
	keys := write(t, "\ufeff[default]\r\naws_access_key_id = usual\r\naws_secret_access_key = s\r\n[shop]\r\naws_access_key_id=shop\r\naws_secret_access_key=s\r\n")
	config := write(t, "[profile shop]\nregion = eu-north-1\n[profile role]\nrole_arn = arn\n"+
		"[profile program]\ncredential_process = cat "+write(t, `{"Version": 1, "AccessKeyId": "program", "SecretAccessKey": "s"}`))
	files := "SHARED_CREDENTIALS_FILE=" + keys + " CONFIG_FILE=" + config

	for _, c := range []struct {
		name, variables string
		kind            firn.Kind // 0: the request is signed with the words
		words           string
		asksRole        bool
	}{
		{"variables", files + " ACCESS_KEY_ID=mine SECRET_ACCESS_KEY=s", 0, "=mine/", false},
		{"region", files + " DEFAULT_REGION=eu-west-3", 0, "/eu-west-3/", false},
		{"file", files, 0, "=usual/", false},
		{"profile", files + " PROFILE=shop", 0, "=shop/", false},
		{"region of a profile", files + " PROFILE=shop", 0, "/eu-north-1/", false},
		{"program", files + " PROFILE=program", 0, "=program/", false},
		{"web identity", "WEB_IDENTITY_TOKEN_FILE=" + write(t, "token") + " ROLE_ARN=arn", 0, "=pod/", true},
		{"container", "CONTAINER_CREDENTIALS_FULL_URI=" + roles + "/container", 0, "=container/", true},
		{"instance", "EC2_METADATA_DISABLED=false", 0, "=instance/", true},
		{"none", "", firn.ErrUnauthenticated, "no credentials were found", false},
		{"half", files + " SECRET_ACCESS_KEY=" + secret, firn.ErrUnauthenticated, "must set both", false},
		{"failing role", "CONTAINER_CREDENTIALS_FULL_URI=" + roles + "/none", firn.ErrUnauthenticated, "404", true},
		{"unknown profile", files + " PROFILE=shpo", firn.ErrInvalid, `"shpo"`, false},
		{"assumed role", files + " PROFILE=role", firn.ErrUnauthenticated, "credential_process", false},
		{"broken file", "SHARED_CREDENTIALS_FILE=" + write(t, "[default]\n"+secret), firn.ErrInvalid, "NAME = VALUE", false},
	} {
		t.Run(c.name, func(t *testing.T) {
			buckettest.UseTestKeys(t)
			// Every service is a mock, so that even a broken switch reaches no real one.
			mocks := "ACCESS_KEY_ID= SECRET_ACCESS_KEY= ENDPOINT_URL=" + endpoint + " ENDPOINT_URL_STS=" + roles + "/sts EC2_METADATA_SERVICE_ENDPOINT=" + roles
			for variable := range strings.FieldsSeq(mocks + " " + c.variables) {
				name, value, _ := strings.Cut(variable, "=")
				t.Setenv("AWS_"+name, value)
			}
			signature.Store("no request")
			roleRequests.Store(0)
			b, err := bucket.Open(bucket.Options{URL: "s3://firn"})
			if err == nil {
				_, err = list(t.Context(), b, "", "")
			}
			want := c.words
			if c.kind != 0 {
				wantError(t, err, c.kind, c.words)
				want, err = "no request", nil
			}
			if got := fmt.Sprint(signature.Load()); err != nil || !strings.Contains(got, want) {
				t.Errorf("signed with %q, %v; want %q", got, err, want)
			}
			if asked := roleRequests.Load() > 0; asked != c.asksRole {
				t.Errorf("a role was asked for: %v", asked)
			}
		})
	}
}
