//go:build integration

package bucket_test

import (
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/firndb/firn"
)

func TestListingsInAnyOrder(t *testing.T) {
	// Each page of two is in order, and so are the first two together.
	keys := []string{"shop/n3", "shop/n4", "shop/n6", "shop/n7", "shop/n1", "shop/n5", "shop/n2", "shop/n4"}
	for _, startAfter := range []string{"ignored", "refused", "a place in the server's order"} {
		t.Run(startAfter, func(t *testing.T) {
			b := open(t, mock(t, func(w http.ResponseWriter, r *http.Request) {
				query := r.URL.Query()
				from, _ := strconv.Atoi(query.Get("continuation-token"))
				switch {
				case !query.Has("start-after"):
				case from > 0:
					t.Error("start-after is sent beside a token")
				case startAfter == "refused":
					w.WriteHeader(http.StatusNotImplemented)
					return
				case startAfter != "ignored":
					from = slices.Index(keys, query.Get("start-after")) + 1
				}
				end := min(from+2, len(keys))
				page := []string{tag("IsTruncated", fmt.Sprint(end < len(keys))), tag("NextContinuationToken", fmt.Sprint(end))}
				for _, key := range keys[from:end] {
					page = append(page, tag("Contents/Key", key))
				}
				fmt.Fprint(w, tag("ListBucketResult", page...))
			}))
			wantNames(t, b, "", "", "n1", "n2", "n3", "n4", "n5", "n6", "n7")
			wantNames(t, b, "", "n5", "n6", "n7")
		})
	}
}

func TestIncompleteListingsFail(t *testing.T) {
	truncated := tag("IsTruncated", "true")
	for _, answer := range []string{"", "<ListBucketResult>", "<Welcome/>", tag("Error/Code", "InternalError"),
		tag("ListBucketResult", truncated), tag("ListBucketResult", truncated, tag("NextContinuationToken", "again"))} {
		_, err := list(t.Context(), open(t, mock(t, func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, answer) })), "", "")
		wantError(t, err, firn.ErrUnavailable)
	}
}

func TestFrozenObjectsAreMarked(t *testing.T) {
	b := open(t, mock(t, func(w http.ResponseWriter, r *http.Request) {
		object := func(name, class, more string) string {
			return tag("Contents", tag("Key", "shop/"+name), tag("StorageClass", class), more)
		}
		thawed := ""
		if r.Header.Get("X-Amz-Optional-Object-Attributes") == "RestoreStatus" {
			thawed = tag("RestoreStatus/RestoreExpiryDate", "2999-01-01T00:00:00Z")
		}
		fmt.Fprint(w, tag("ListBucketResult", object("a", "GLACIER", ""), object("b", "GLACIER", thawed), object("c", "GLACIER_IR", ""), object("d", "DEEP_ARCHIVE", "")))
	}))
	frozen := ""
	for o, err := range b.List(t.Context(), "", "") {
		must(t, err)
		if o.Frozen {
			frozen += o.Name
		}
	}
	if frozen != "ad" {
		t.Errorf("frozen: %q", frozen)
	}
}

func TestListingFindsTheRegion(t *testing.T) {
	o := mock(t, func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.URL.Query().Has("location"):
			w.WriteHeader(http.StatusForbidden)
		case !strings.Contains(r.Header.Get("Authorization"), "/eu-west-3/"):
			w.WriteHeader(http.StatusBadRequest)
			fmt.Fprint(w, tag("Error", tag("Code", "AuthorizationHeaderMalformed"), tag("Region", "eu-west-3")))
		default:
			fmt.Fprint(w, tag("ListBucketResult/Contents/Key", "shop/a"))
		}
	})
	t.Setenv("AWS_REGION", "")
	wantNames(t, open(t, o), "", "", "a")
}
