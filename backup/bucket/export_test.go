//go:build integration

package bucket

import (
	"time"

	"github.com/minio/minio-go/v7"
)

// OpenS3 lets tests choose the time after which a server counts as stalled.
var OpenS3 = openS3

var IsGoogle = isGoogle

func init() { minio.DefaultRetryUnit = time.Millisecond } //nolint:reassign // the library has no option for it
