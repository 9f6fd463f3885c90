//go:build integration

package bucket

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/minio/minio-go/v7/pkg/credentials"
)

func TestSplitWords(t *testing.T) {
	for line, want := range map[string][]string{
		`keys`:                                  {"keys"},
		` "/my tools/keys"  --for='a "b' "" $c`: {"/my tools/keys", `--for=a "b`, "", "$c"},
		`my\ keys "a\"b\c"`:                     {"my keys", `a"b\c`},
		`"keys`:                                 nil,
		` `:                                     nil,
	} {
		if got, err := splitWords(line); !slices.Equal(got, want) || (err == nil) != (want != nil) {
			t.Errorf("%s: %q, %v", line, got, err)
		}
	}
}

func TestCredentialsOutlastAFailedRenewal(t *testing.T) {
	program, config := filepath.Join(t.TempDir(), "my keys"), filepath.Join(t.TempDir(), "config")
	for name, value := range map[string]string{
		"ACCESS_KEY_ID": "", "SECRET_ACCESS_KEY": "", "WEB_IDENTITY_TOKEN_FILE": "", "PROFILE": "",
		"CONTAINER_CREDENTIALS_RELATIVE_URI": "", "CONTAINER_CREDENTIALS_FULL_URI": "",
		"EC2_METADATA_DISABLED": "true", "SHARED_CREDENTIALS_FILE": config, "CONFIG_FILE": config,
	} {
		t.Setenv("AWS_"+name, value)
	}
	synctest.Test(t, func(t *testing.T) {
		write := func(file, format string, args ...any) {
			if err := os.WriteFile(file, fmt.Appendf(nil, format, args...), 0o700); err != nil {
				t.Fatal(err)
			}
		}
		write(config, "[default]\ncredential_process = %q\n", program)
		write(program, "#!/bin/sh\n"+`echo '{"AccessKeyId": "id", "SecretAccessKey": "s", "Expiration": %q}'`, time.Now().Add(time.Hour).Format(time.RFC3339))
		source := credentials.New(&credentialSource{})
		for i, want := range []string{"id", "id", ""} {
			if got, err := source.GetWithContext(nil); got.AccessKeyID != want {
				t.Errorf("after %d minutes: %q, %v", 40*i, got.AccessKeyID, err)
			}
			write(program, "#!/bin/sh\nexit 1")
			time.Sleep(40 * time.Minute)
		}
	})
}
