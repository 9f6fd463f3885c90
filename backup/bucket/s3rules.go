package bucket

import (
	"cmp"
	"context"
	"encoding/xml"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/lifecycle"

	"github.com/firndb/firn"
)

func (b *s3) Rules(ctx context.Context) (Rules, error) {
	var rules Rules
	versioning, err := b.client.GetBucketVersioning(ctx, b.bucket)
	if err != nil && !b.doesNotTell(err) {
		return Rules{}, b.explain("s3:GetBucketVersioning", "", err)
	}
	rules.Unknown = err != nil
	rules.Versioned = versioning.Enabled() || versioning.Suspended() // suspending keeps the old versions

	config, err := b.client.GetBucketLifecycle(ctx, b.bucket)
	switch {
	case errorCode(err) == "NoSuchLifecycleConfiguration":
	case b.doesNotTell(err):
		rules.Unknown = true
	case err != nil:
		return Rules{}, b.explain("s3:GetLifecycleConfiguration", "", err)
	default:
		for _, rule := range config.Rules {
			addRule(&rules, rule, b.prefix)
		}
	}
	return rules, nil
}

// doesNotTell reports whether the provider lacks a call, or the credentials the right to it.
func (b *s3) doesNotTell(err error) bool {
	_, otherAnswer := errors.AsType[xml.UnmarshalError](err)
	answer, _ := errors.AsType[minio.ErrorResponse](err)
	lacksCall := answer.StatusCode == http.StatusNotImplemented || answer.StatusCode == http.StatusMethodNotAllowed || answer.Code == minio.NotImplemented
	return otherAnswer || lacksCall || errors.Is(b.explain("", "", err), firn.ErrForbidden)
}

// addRule notes what a lifecycle rule does to the objects under a prefix. They have no tags.
func addRule(r *Rules, rule lifecycle.Rule, prefix string) {
	filter := rule.RuleFilter
	rulePrefix := cmp.Or(rule.Prefix, filter.Prefix, filter.And.Prefix)
	coversPrefix := strings.HasPrefix(prefix, rulePrefix)
	overlaps := coversPrefix || strings.HasPrefix(rulePrefix, prefix)
	needsTags := !filter.Tag.IsEmpty() || len(filter.And.Tags) > 0
	if rule.Status != "Enabled" || !overlaps || needsTags {
		return
	}
	old := rule.NoncurrentVersionExpiration
	sparesSizes := cmp.Or(filter.ObjectSizeLessThan, filter.ObjectSizeGreaterThan, filter.And.ObjectSizeLessThan, filter.And.ObjectSizeGreaterThan) != 0
	if coversPrefix && !sparesSizes && old.NoncurrentDays > 0 && old.NewerNoncurrentVersions == 0 {
		r.Versioned = false
	}
	if effect := effectOf(rule); effect != "" && r.Expiry == "" {
		r.Expiry = fmt.Sprintf("the lifecycle rule %q %s", rule.ID, effect)
	}
}

func effectOf(rule lifecycle.Rule) string {
	class := rule.Transition.StorageClass
	switch {
	case rule.Expiration.Days > 0:
		return fmt.Sprintf("deletes objects after %d days", rule.Expiration.Days)
	case rule.AllVersionsExpiration.Days > 0:
		return fmt.Sprintf("deletes objects after %d days", rule.AllVersionsExpiration.Days)
	case !rule.Expiration.IsDateNull():
		return "deletes objects from " + rule.Expiration.Date.Format(time.DateOnly)
	case class == "GLACIER", class == "DEEP_ARCHIVE":
		return "moves objects to " + class + ", where they cannot be read"
	}
	return ""
}
