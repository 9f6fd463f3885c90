//go:build integration

package bucket_test

import (
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"testing"

	"github.com/firndb/firn/backup/bucket"
)

// tag nests elements, whose names are separated by '/'.
func tag(path string, content ...string) string {
	name, rest, nested := strings.Cut(path, "/")
	if nested {
		return tag(name, tag(rest, content...))
	}
	return "<" + name + ">" + strings.Join(content, "") + "</" + name + ">"
}

// settings are a server's answers by parameter: a body, or a status.
type settings map[string]string

// wantRules takes the texts in want as parts of those that are expected.
func (s settings) wantRules(t *testing.T, want bucket.Rules) {
	t.Helper()
	got, err := open(t, mock(t, func(w http.ResponseWriter, r *http.Request) {
		answer, isSet := s[strings.TrimSuffix(r.URL.RawQuery, "=")]
		if status, err := strconv.Atoi(answer); err == nil {
			w.WriteHeader(status)
		} else if !isSet {
			w.WriteHeader(http.StatusNotFound)
			answer = tag("Error/Code", "NoSuchConfiguration")
		}
		fmt.Fprint(w, answer)
	})).Rules(t.Context())
	for text, part := range map[*string]string{&got.Expiry: want.Expiry, &got.Unclear: want.Unclear, &got.Refused: want.Refused} {
		if part != "" && strings.Contains(*text, part) {
			*text = part
		}
	}
	if err != nil || got != want {
		t.Errorf("%v:\n got %+v, %v\nwant %+v", s, got, err, want)
	}
}

var (
	enabled     = tag("Status", "Enabled")
	versioned   = tag("VersioningConfiguration", enabled)
	oldVersions = tag("NoncurrentVersionExpiration/NoncurrentDays", "365")
)

func awsRule(parts ...string) string {
	return tag("Rule", tag("ID", "r"), enabled, strings.Join(parts, ""))
}

func googleRule(action string, conditions ...string) string {
	return tag("Rule", tag("Action", action), tag("Condition", conditions...))
}

func moveTo(class string) string { return tag("Transition/StorageClass", class) }

func TestRulesThatHarm(t *testing.T) {
	expire, age := tag("Expiration/Days", "7"), tag("Age", "7")
	deletes, freezes := bucket.Rules{Expiry: "deletes objects after 7 days"}, bucket.Rules{Expiry: `rule "r" moves objects to GLACIER`}
	for _, c := range []struct {
		rules string
		want  bucket.Rules
	}{
		{awsRule(expire), deletes},
		{awsRule(expire, tag("Prefix", "sh")), deletes},
		{awsRule(expire, tag("Filter/Prefix", "shop/h/")), deletes},
		{awsRule(expire, tag("Filter/And", tag("Prefix", "shop/"), tag("ObjectSizeGreaterThan", "9"))), deletes},
		{awsRule(expire, tag("Filter/Not/Prefix", "other/")), deletes},
		{tag("Rule", expire), deletes},
		{awsRule(tag("Expiration/Date", "2030-01-01T00:00:00Z")), bucket.Rules{Expiry: "from 2030-01-01"}},
		{awsRule(moveTo("GLACIER"), moveTo("STANDARD_IA")), freezes},
		{awsRule(moveTo("STANDARD_IA"), moveTo("GLACIER")), freezes},
		{googleRule("<Delete/>", age), deletes},
		{googleRule("<Delete/>", age, tag("MatchesPrefix", tag("Prefix", "a/"), tag("Prefix", "shop/"))), deletes},

		{tag("Rule", tag("Status", "Disabled"), expire), bucket.Rules{}},
		{awsRule(expire, "<Shred/>", tag("Filter/Prefix", "shop2/")), bucket.Rules{}},
		{awsRule(expire, tag("Filter/Tag/Key", "k")), bucket.Rules{}},
		{awsRule(moveTo("GLACIER_IR"), oldVersions, tag("Expiration/ExpiredObjectDeleteMarker", "true")), bucket.Rules{}},
		{googleRule("<Delete/>", age, tag("MatchesPrefix", "a/")), bucket.Rules{}},
		{googleRule(tag("SetStorageClass", "ARCHIVE"), age), bucket.Rules{}},

		{awsRule("<Shred/>"), bucket.Rules{Unclear: "<Shred>"}},
		{awsRule(tag("Expiration/Hours", "7")), bucket.Rules{Unclear: "<Hours>7"}},
		{awsRule(tag("Expiration/Days", "soon")), bucket.Rules{Unclear: "<Days>soon"}},
		{awsRule(moveTo("TAPE")), bucket.Rules{Unclear: `"TAPE"`}},
		{awsRule() + googleRule("<Shred/>"), bucket.Rules{Unclear: "number 2 has <Shred>"}},
		{"<Policy/>", bucket.Rules{Unclear: "<Policy>"}},
		{"<Rule>", bucket.Rules{Unclear: "response about lifecycle rules"}},
	} {
		settings{"lifecycle": tag("LifecycleConfiguration", c.rules)}.wantRules(t, c.want)
	}
}

func TestRulesForOldVersions(t *testing.T) {
	forEver := bucket.Rules{Versioned: true}
	for _, c := range []struct {
		rules string
		want  bucket.Rules
	}{
		{"", forEver},
		{awsRule(oldVersions), bucket.Rules{VersionDays: 365}},
		{awsRule(tag("NoncurrentVersionExpiration/NoncurrentDays", "3")) + awsRule(oldVersions), bucket.Rules{VersionDays: 3}},
		{awsRule(oldVersions, tag("Filter/Prefix", "shop/h/")), forEver},
		{awsRule(oldVersions, tag("Filter/ObjectSizeLessThan", "9")), forEver},
		{awsRule(tag("NoncurrentVersionExpiration", tag("NoncurrentDays", "3"), tag("NewerNoncurrentVersions", "1"))), forEver},
		{awsRule(oldVersions, tag("Filter/Suffix", "x")), bucket.Rules{Unclear: "Suffix", KeepsUnknown: true}},
		{googleRule("<Delete/>", tag("DaysSinceNoncurrentTime", "9")), bucket.Rules{VersionDays: 9}},
		{googleRule("<Delete/>", tag("Age", "9"), tag("IsLive", "false")), bucket.Rules{VersionDays: 9}},
		{googleRule("<Delete/>", tag("NumberOfNewerVersions", "2")), forEver},
	} {
		settings{"versioning": versioned, "lifecycle": tag("LifecycleConfiguration", c.rules)}.wantRules(t, c.want)
	}
}

func TestObjectLock(t *testing.T) {
	const retention = "ObjectLockConfiguration/Rule/DefaultRetention/"
	for answer, want := range map[string]bucket.Rules{
		tag(retention+"Days", "30"): {LockDays: 30},
		tag(retention+"Years", "4"): {LockDays: 1461},
		tag(retention+"Weeks", "4"): {Unknown: true, KeepsUnknown: true, Refused: "not understood"},
		"403":                       {Unknown: true, KeepsUnknown: true, Refused: "s3:GetBucketObjectLockConfiguration"},
		"501":                       {},
	} {
		want.VersionDays = 365
		settings{"versioning": versioned, "lifecycle": tag("LifecycleConfiguration", awsRule(oldVersions)), "object-lock": answer}.wantRules(t, want)
	}
}

func TestArchiveTiers(t *testing.T) {
	const root = "ListBucketIntelligentTieringConfigurationsOutput"
	s := settings{"lifecycle": tag("LifecycleConfiguration", awsRule(moveTo("INTELLIGENT_TIERING")))}
	s.wantRules(t, bucket.Rules{})
	s["intelligent-tiering"] = tag(root, tag("IsTruncated", "true"), tag("NextContinuationToken", "2"))
	s["continuation-token=2&intelligent-tiering"] = tag(root+"/IntelligentTieringConfiguration", tag("Id", "cold"), enabled, tag("Tiering/AccessTier", "ARCHIVE_ACCESS"))
	s.wantRules(t, bucket.Rules{Expiry: `"cold" moves objects to ARCHIVE_ACCESS`})
}

func TestRulesThatAreNotShown(t *testing.T) {
	settings{"lifecycle": "501", "versioning": "501"}.wantRules(t, bucket.Rules{Unknown: true})
	settings{"lifecycle": tag("ListBucketResult/Name", "firn")}.wantRules(t, bucket.Rules{Unknown: true})
	settings{"lifecycle": "404"}.wantRules(t, bucket.Rules{})
	settings{"lifecycle": "400"}.wantRules(t, bucket.Rules{Unknown: true, Refused: "400"})
	settings{"lifecycle": "403", "versioning": versioned}.wantRules(t, bucket.Rules{Unknown: true, KeepsUnknown: true, Refused: "allow s3:GetLifecycleConfiguration"})
	settings{"versioning": "403"}.wantRules(t, bucket.Rules{Unknown: true, KeepsUnknown: true, Refused: "allow s3:GetBucketVersioning"})
}

func TestEndpointsWithSoftDelete(t *testing.T) {
	for host, want := range map[string]bool{
		"storage.googleapis.com": true, "Storage.GoogleAPIs.com.:443": true, "storage.europe-west3.rep.googleapis.com": true, "s3.amazonaws.com": false,
	} {
		if got := bucket.IsGoogle(&url.URL{Host: host}); got != want {
			t.Errorf("%s: %v", host, got)
		}
	}
}
