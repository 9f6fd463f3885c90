package check

import (
	"slices"
	"strings"
	"testing"

	core "k8s.io/api/core/v1"
)

const withBucket = "--values=testdata/bucket.yaml"

func TestNodesAndRestoreReachTheBucket(t *testing.T) {
	for _, test := range []struct {
		pod  core.PodSpec
		args []string
	}{
		{render(t, "firn", withBucket).nodes.Spec.Template.Spec, []string{"--bucket=s3://firn/shop", "--bucket-every=500ms", "--bucket-keep=7d"}},
		{render(t, "firn", withBucket, "--set=restore.enabled=true").restore.Spec.Template.Spec, []string{"s3://firn/shop"}},
	} {
		c := test.pod.Containers[0]
		for _, arg := range append(test.args, "--bucket-endpoint=https://s3.example.com", "--bucket-key="+secretFile(test.pod, "age")) {
			if !slices.Contains(c.Args, arg) {
				t.Errorf("%s is not in %q", arg, c.Args)
			}
		}
		hasCredentials := slices.ContainsFunc(c.EnvFrom, func(e core.EnvFromSource) bool { return e.SecretRef != nil && e.SecretRef.Name == "123" })
		if !hasCredentials || test.pod.ServiceAccountName != "firn" {
			t.Errorf("%s has the variables %v and the service account %q", c.Name, c.EnvFrom, test.pod.ServiceAccountName)
		}
	}
}

// secretFile returns where the pod's container finds the first item of a Secret, or "".
func secretFile(pod core.PodSpec, secret string) string {
	for _, mount := range pod.Containers[0].VolumeMounts {
		for _, volume := range pod.Volumes {
			if volume.Name != mount.Name || volume.Projected == nil {
				continue
			}
			for _, source := range volume.Projected.Sources {
				if source.Secret.Name == secret {
					return mount.MountPath + "/" + source.Secret.Items[0].Path
				}
			}
		}
	}
	return ""
}

func TestRestoreFromBucket(t *testing.T) {
	const restore = "--set=restore.enabled=true,restore.from=bucket"
	if _, err := helmTemplate("firn", restore); err == nil || !strings.Contains(err.Error(), "needs bucket.url") {
		t.Errorf("without a URL: %v", err)
	}
	if volumes := render(t, "firn", restore, "--set=bucket.url=s3://firn").restore.Spec.Template.Spec.Volumes; len(volumes) != 1 {
		t.Errorf("the job waits for more than the node's volume: %v", volumes)
	}
}

// helm upgrade --reuse-values has no values that the earlier chart lacked.
func TestValuesWithoutBucket(t *testing.T) {
	const earlier = "--set=bucket=null,serviceAccountName=null,restore.from=null"
	render(t, "firn", earlier)
	render(t, "firn", earlier, "--set=restore.enabled=true")
}
