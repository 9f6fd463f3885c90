package bucket

import "github.com/firndb/firn"

func openS3(_, _ string) (Bucket, error) {
	return nil, firn.Errorf(firn.ErrUnsupported, "s3:// is not supported; use file:///DIRECTORY")
}
