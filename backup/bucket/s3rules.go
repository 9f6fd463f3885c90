package bucket

import (
	"bytes"
	"cmp"
	"context"
	"encoding/xml"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"github.com/minio/minio-go/v7"

	"github.com/firndb/firn"
)

// setting is a part of a bucket's configuration.
type setting struct {
	title, parameter, permission string
}

var (
	versioningSetting = setting{"versioning", "versioning", "s3:GetBucketVersioning"}
	lifecycleSetting  = setting{"lifecycle rules", "lifecycle", "s3:GetLifecycleConfiguration"}
	lockSetting       = setting{"Object Lock", "object-lock", "s3:GetBucketObjectLockConfiguration"}
	tieringSetting    = setting{"Intelligent-Tiering", "intelligent-tiering", "s3:GetIntelligentTieringConfiguration"}
)

// rulesReader collects the rules from a bucket's settings.
type rulesReader struct {
	Rules
	from        *s3
	hasVersions bool
	hasTiers    bool
}

func (b *s3) Rules(ctx context.Context) (Rules, error) {
	r := &rulesReader{from: b, hasTiers: b.sawTiering.Load()}
	if isGoogle(b.client.EndpointURL()) {
		r.SoftDeleteDays = googleSoftDeleteDays
	}
	for _, read := range []func(context.Context) error{r.readVersioning, r.readLifecycle, r.readLock, r.readTiering} {
		if err := read(ctx); err != nil {
			return Rules{}, err
		}
	}
	return r.Rules, nil
}

// https://cloud.google.com/storage/docs/soft-delete
const googleSoftDeleteDays = 7

// isGoogle also knows the regional and private endpoints, unlike the library.
func isGoogle(endpoint *url.URL) bool {
	return strings.HasSuffix(strings.TrimSuffix(strings.ToLower(endpoint.Hostname()), "."), ".googleapis.com")
}

// get returns a setting, which is empty if it is not set or the server has no such feature. If it
// is refused or is no XML, get notes that in the rules, and known is false.
func (r *rulesReader) get(ctx context.Context, s setting, token string) (root element, known bool, _ error) {
	query := url.Values{s.parameter: {""}}
	if token != "" {
		query.Set("continuation-token", token)
	}
	var body []byte
	var failure error
	err := r.from.call(ctx, s.permission, "", func() error {
		body, failure = r.from.query(ctx, query, nil)
		return failure
	})
	answer, isAnswer := errors.AsType[minio.ErrorResponse](failure)
	switch {
	case err == nil:
		root, known = r.parse(s, body)
		return root, known, nil
	case isNotSet(s, answer):
		return element{}, true, nil
	case !isAnswer, mayPass(failure, false), errors.Is(err, firn.ErrUnauthenticated), errors.Is(err, firn.ErrInvalid):
		return element{}, false, err
	case lacksCall(answer):
		r.noteLack(s)
		return element{}, true, nil
	}
	reason := fmt.Sprintf("the server responded with %.60s", answer.Code)
	if errors.Is(err, firn.ErrForbidden) {
		reason = "access was denied; allow " + s.permission
	}
	r.noteRefusal(s, reason)
	return element{}, false, nil
}

func isNotSet(s setting, answer minio.ErrorResponse) bool {
	switch answer.Code {
	case "NoSuchLifecycleConfiguration", "NoSuchLifecycle", "NoSuchConfiguration", "ObjectLockConfigurationNotFoundError", "NoSuchObjectLockConfiguration":
		return true
	}
	isBare := answer.StatusCode == http.StatusNotFound && !hasS3Code(answer) // from Garage
	return s == lifecycleSetting && (isBare || answer.StatusCode == http.StatusNoContent)
}

func lacksCall(answer minio.ErrorResponse) bool {
	return answer.StatusCode == http.StatusNotImplemented || answer.StatusCode == http.StatusMethodNotAllowed || answer.Code == minio.NotImplemented
}

func (r *rulesReader) parse(s setting, body []byte) (root element, known bool) {
	err := xml.Unmarshal(body, &root)
	switch {
	case len(bytes.TrimSpace(body)) == 0, isListing(root.XMLName): // the server has ignored the parameter
		r.noteLack(s)
		return element{}, true
	case err == nil && root.text() == "":
		return root, true
	case s == lifecycleSetting, s == tieringSetting:
		setOnce(&r.Unclear, "the server's response about "+s.title+" is not understood")
	default:
		r.noteRefusal(s, notUnderstood)
	}
	return element{}, false
}

// noteLack notes a feature that the server lacks. Only lifecycle rules are often set by other means.
func (r *rulesReader) noteLack(s setting) { r.Unknown = r.Unknown || s == lifecycleSetting }

const notUnderstood = "the response is not understood"

func (r *rulesReader) noteRefusal(s setting, reason string) {
	r.Unknown = true
	r.Refused = strings.TrimPrefix(fmt.Sprintf("%s, %s (%s)", r.Refused, s.title, reason), ", ")
}

func (r *rulesReader) readVersioning(ctx context.Context) error {
	root, known, err := r.get(ctx, versioningSetting, "")
	if err != nil {
		return err
	}
	switch root.child("Status").text() {
	case "Enabled", "Suspended": // suspending keeps the old versions
		r.hasVersions = true
	case "", "Disabled", "Off":
	default:
		r.noteRefusal(versioningSetting, notUnderstood)
		known = false
	}
	r.KeepsUnknown = !known
	return nil
}

func (r *rulesReader) readLifecycle(ctx context.Context) error {
	root, known, err := r.get(ctx, lifecycleSetting, "")
	if err != nil {
		return err
	}
	r.addRules("the lifecycle rule", root.all("Rule"))
	if other := root.other("Rule", "ExpiryUpdatedAt", "TransitionDefaultMinimumObjectSize"); other.exists() {
		setOnce(&r.Unclear, fmt.Sprintf("the lifecycle rules have <%.60s>, which is not understood", other.name()))
	}
	if r.hasVersions && r.VersionDays == 0 {
		r.Versioned = known && r.Unclear == ""
		r.KeepsUnknown = !r.Versioned
	}
	return nil
}

func (r *rulesReader) addRules(kind string, rules []element) {
	for i, rule := range rules {
		title := fmt.Sprintf("%s number %d", kind, i+1)
		if id := rule.child("ID").text() + rule.child("Id").text(); id != "" {
			title = fmt.Sprintf("%s %.255q", kind, id)
		}
		e := effectOf(rule, r.from.prefix)
		if e.harm != "" {
			setOnce(&r.Expiry, title+" "+e.harm)
		} else if e.unknown != "" {
			setOnce(&r.Unclear, title+" has "+e.unknown+", which is not understood")
		}
		if r.hasVersions && e.versionDays > 0 {
			r.VersionDays = min(e.versionDays, cmp.Or(r.VersionDays, e.versionDays))
		}
		r.hasTiers = r.hasTiers || e.tiers
	}
}

func (r *rulesReader) readLock(ctx context.Context) error {
	if !r.hasVersions { // which Object Lock requires
		return nil
	}
	root, known, err := r.get(ctx, lockSetting, "")
	if err != nil {
		return err
	}
	rule := root.child("Rule")
	retention := rule.child("DefaultRetention")
	years := retention.child("Years").number()
	r.LockDays = retention.child("Days").number() + 365*years + (years+3)/4 // with leap days
	if r.LockDays == 0 && !rule.isEmpty() {
		r.noteRefusal(lockSetting, notUnderstood)
		known = false
	}
	r.KeepsUnknown = r.KeepsUnknown || !known
	return nil
}

// readTiering looks for archive tiers, which freeze objects without changing their storage class.
func (r *rulesReader) readTiering(ctx context.Context) error {
	if !r.hasTiers {
		return nil
	}
	const pagesMax = 100 // a bucket has at most 1,000 configurations
	token := ""
	for range pagesMax {
		root, _, err := r.get(ctx, tieringSetting, token)
		if err != nil {
			return err
		}
		r.addRules("the Intelligent-Tiering configuration", root.all("IntelligentTieringConfiguration"))
		if root.child("IsTruncated").text() != "true" {
			return nil
		}
		token = root.child("NextContinuationToken").text()
	}
	r.noteRefusal(tieringSetting, "the list does not end")
	return nil
}
