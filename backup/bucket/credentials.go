package bucket

import (
	"cmp"
	"net/http"
	"os"
	"strings"
	"time"

	"github.com/minio/minio-go/v7/pkg/credentials"

	"github.com/firndb/firn"
)

const (
	setKeys         = "set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or AWS_PROFILE"
	rereadAfter     = time.Minute // so that a replaced file of keys needs no restart
	roleTimeout     = 10 * time.Second
	metadataTimeout = 2 * time.Second // outside EC2 nothing answers
)

// credentialSource finds credentials in the order of AWS's own tools. The library's chain is not
// used: it hides why a source failed, continues without credentials, and ignores
// AWS_EC2_METADATA_DISABLED. The library calls these methods under a lock.
type credentialSource struct {
	region  string
	renewAt time.Time
	last    credentials.Value
}

func (s *credentialSource) IsExpired() bool { return !time.Now().Before(s.renewAt) }

func (s *credentialSource) Retrieve() (credentials.Value, error) {
	return s.RetrieveWithCredContext(nil)
}

func (s *credentialSource) RetrieveWithCredContext(*credentials.CredContext) (credentials.Value, error) {
	value, err := s.find()
	if left := time.Until(s.last.Expiration); err != nil && left > 0 { // the renewal was early
		s.renewAt = time.Now().Add(min(rereadAfter, left/2))
		return s.last, nil
	}
	if err != nil {
		return credentials.Value{}, err
	}
	lasts := rereadAfter
	if !value.Expiration.IsZero() {
		lasts = time.Until(value.Expiration) / 2
	}
	s.last, s.renewAt = value, time.Now().Add(lasts)
	return value, nil
}

func (s *credentialSource) find() (credentials.Value, error) {
	if anySet("AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY") {
		return keys("the environment", os.Getenv("AWS_ACCESS_KEY_ID"), os.Getenv("AWS_SECRET_ACCESS_KEY"), os.Getenv("AWS_SESSION_TOKEN"))
	}
	if anySet("AWS_WEB_IDENTITY_TOKEN_FILE") {
		return ask("the role in AWS_ROLE_ARN", &credentials.IAM{Region: s.region, Endpoint: os.Getenv("AWS_ENDPOINT_URL_STS"), Client: &http.Client{Timeout: roleTimeout}})
	}
	p, err := readProfile()
	if err != nil {
		return credentials.Value{}, err
	}
	if cmp.Or(p.get("role_arn"), p.get("sso_session"), p.get("sso_start_url")) != "" {
		return credentials.Value{}, firn.Errorf(firn.ErrUnauthenticated, "the AWS profile assumes a role or uses SSO, which is not supported; use another profile with `credential_process = aws configure export-credentials --profile NAME`")
	}
	if section, ok := p.find("aws_access_key_id"); ok {
		return keys(section.file, section.get("aws_access_key_id"), section.get("aws_secret_access_key"), section.get("aws_session_token"))
	}
	if section, ok := p.find("credential_process"); ok {
		return ask("credential_process in "+section.file, credentialProcess(section.Key("credential_process").String()))
	}
	direct := &http.Transport{DisableKeepAlives: true} // these services are local, so no proxy
	if anySet("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI", "AWS_CONTAINER_CREDENTIALS_FULL_URI") {
		return ask("the container's role", &credentials.IAM{Client: &http.Client{Transport: direct, Timeout: roleTimeout}})
	}
	if isTrue("AWS_EC2_METADATA_DISABLED") {
		return credentials.Value{}, firn.Errorf(firn.ErrUnauthenticated, "no credentials were found; %s", setKeys)
	}
	endpoint := strings.TrimSuffix(os.Getenv("AWS_EC2_METADATA_SERVICE_ENDPOINT"), "/")
	value, err := ask("an EC2 instance's role", &credentials.IAM{Endpoint: endpoint, Client: &http.Client{Transport: direct, Timeout: metadataTimeout}})
	if err != nil {
		return credentials.Value{}, firn.Errorf(firn.ErrUnauthenticated, "no credentials were found; %s (%v)", setKeys, err)
	}
	return value, nil
}

// keys drops the line break that a secret gets when it is made from a file.
func keys(source, id, secret, token string) (credentials.Value, error) {
	value := credentials.Value{
		AccessKeyID: strings.TrimSpace(id), SecretAccessKey: strings.TrimSpace(secret), SessionToken: strings.TrimSpace(token),
		SignerType: credentials.SignatureV4,
	}
	if value.AccessKeyID == "" || value.SecretAccessKey == "" {
		return credentials.Value{}, firn.Errorf(firn.ErrUnauthenticated, "%s must set both AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY", source)
	}
	return value, nil
}

type credentialProvider interface {
	RetrieveWithCredContext(*credentials.CredContext) (credentials.Value, error)
}

func ask(source string, provider credentialProvider) (credentials.Value, error) {
	given, err := provider.RetrieveWithCredContext(&credentials.CredContext{})
	if err != nil {
		return credentials.Value{}, firn.Errorf(firn.ErrUnauthenticated, "%s returned no credentials: %v", source, withoutURL(err))
	}
	value, err := keys(source, given.AccessKeyID, given.SecretAccessKey, given.SessionToken)
	value.Expiration = given.Expiration
	return value, err
}

func anySet(variables ...string) bool {
	for _, variable := range variables {
		if os.Getenv(variable) != "" {
			return true
		}
	}
	return false
}
