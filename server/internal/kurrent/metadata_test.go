//go:build integration

package kurrent_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"google.golang.org/grpc/codes"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/connect/kurrentdb"
	"github.com/firndb/firn/internal/connect/kurrentdb/pb"
	"github.com/firndb/firn/server/wire"
)

func (s *session) setMetadata(stream string, state int64, document string) string {
	return s.append("$$"+stream, state, event(firn.TypeMetadata, document))
}

func TestMetadataIsOneEventWithItsOwnRevision(t *testing.T) {
	s := newSession(t)
	const document = `{"$tb": 1, "$maxCount": 3, "$maxAge": 3600, "$acl": {"$r":"$all"}}`
	first := event(firn.TypeMetadata, document)
	s.equal(s.append("$$"+s.name, noStream, first), "at 0")
	s.equal(s.append("$$"+s.name, noStream, first), "at 0")
	s.write(s.name, "A", "B")
	s.equal(s.read(whole(s.name)), "B")
	info := must(s.native().Stream(s.ctx, s.name, firn.Point{}))
	s.equal([]any{info.MaxCount, info.MaxAge, string(info.Metadata)}, `[3 1h0m0s {"$acl":{"$r":"$all"}}]`)

	s.equal(s.setMetadata(s.name, noStream, `{"$tb":2}`), "conflict at 0")
	for _, bad := range []string{`{"$tb":2,"$maxAge":"long"}`, `{"$maxCount":-1}`, `{"$tb":1.5}`, `[]`} {
		s.equal(s.setMetadata(s.name, anyState, bad), codes.InvalidArgument)
	}
	s.equal(s.setMetadata(s.name, 0, `{}`), "at 1")
	s.write(s.name, "C", "D", "E")
	s.equal(s.read(whole(s.name)), "B C D E")
	s.equal(s.read(whole("$$"+s.name)), "0"+document+" 1{}")
	s.equal(s.read(from("$$"+s.name, 1)), "1{}")
}

func TestACLIsRefused(t *testing.T) {
	s := newSession(t)
	s.write(s.name, "A")
	for _, acl := range []string{`{"$r":"$admins"}`, `{"$r":"$all","$w":["ada"]}`, `{"$d":[]}`, `"$systemStreamAcl"`, `{"read":"ada"}`, `{"$r":"ada"},"$acl":{}`} {
		s.equal(s.setMetadata(s.name, anyState, `{"$maxCount":5,"$acl":`+acl+`}`), codes.InvalidArgument)
	}
	for i, acl := range []string{`{}`, `null`, `{"$r":"$all","$w":["ada","$all"],"$d":null}`, `"$userStreamAcl"`} {
		s.equal(s.setMetadata(s.name, anyState, `{"$acl":`+acl+`}`), fmt.Sprint("at ", i))
	}
	imported := firn.Metadata{Data: []byte(`{"$acl":{"$r":["bo","ada"],"$w":["ada"]}}`)}
	for _, stream := range []string{s.name, s.name + "-unwritten"} {
		if _, err := s.native().Change(s.ctx, stream, firn.Any, imported); !errors.Is(err, firn.ErrInvalid) {
			t.Errorf("an ACL through Firn's own port: %v", err)
		}
		must(s.native().Copy(s.ctx, wire.CopyPart{Stream: stream, Steps: []wire.CopyStep{{ID: firn.NewID(), Life: imported}}},
			wire.CopyPart{Stream: stream + "-progress", Record: record.AppendDraft(nil, &firn.Draft{ID: firn.NewID(), Type: "T"})}))
		must(s.native().Change(s.ctx, stream, firn.Any, imported))
	}
	s.equal(s.setMetadata(s.name, anyState, `{"$maxCount":5,"$acl":{"$w":"ada","$r":["ada","bo"]}}`), "at 6")
	s.equal(s.setMetadata(s.name, anyState, `{"$acl":{"$w":"ada","$r":"ada"}}`), codes.InvalidArgument)

	for _, stream := range []string{"$settings", "$$$all", "$$$ce-order", "$authorization-policy-settings", "$policies"} {
		if got := s.append(stream, anyState, event("$settings", `{"$userStreamAcl":{"$r":"$admins"},"$acl":{"$r":"$admins"}}`)); strings.HasPrefix(got, "at ") {
			t.Errorf("%s took an ACL", stream)
		}
	}
}

func TestChangesThroughOtherDoorsAreMetadata(t *testing.T) {
	s := newSession(t)
	s.write(s.name, "A", "B")
	s.setMetadata(s.name, anyState, `{"$maxCount":5}`)
	db := s.native()
	must(db.Change(s.ctx, s.name, firn.Any, firn.Truncate{Before: 1}))
	must(db.Change(s.ctx, s.name, firn.Any, firn.Metadata{Data: []byte(`{"a":1}`)}))
	want := []string{`0{"$maxCount":5}`, `1{"$maxCount":5,"$tb":1}`, `2{"a":1,"$maxCount":5,"$tb":1}`}
	s.equal(s.read(whole("$$"+s.name)), strings.Join(want, " "))
	slices.Reverse(want)
	s.equal(s.read(backwards(from("$$"+s.name, kurrentdb.End))), strings.Join(want, " "))
	s.equal(s.setMetadata(s.name, 2, `{}`), "at 3")
}

func TestDeletesAreMetadata(t *testing.T) {
	s := newSession(t)
	const deleted = `{"$tb":9223372036854775807}`
	s.write(s.name, "A", "B")
	s.delete(s.name)
	s.equal(s.read(whole("$$"+s.name)), "0"+deleted)
	s.write(s.name, "C")
	s.equal(s.read(whole("$$"+s.name)), "0"+deleted+` 1{"$tb":2}`)
	s.equal(s.read(all(0, &pb.FilterOptions_Expression{Regex: s.name})), "0"+deleted+` C 1{"$tb":2}`)
	s.equal(s.setMetadata(s.name, 0, deleted), "conflict at 1")
	s.equal(s.read(whole(s.name)), "C")
	s.equal(s.setMetadata(s.name, 1, deleted), "at 2")
	s.equal(s.read(whole(s.name)), "missing")
	s.tombstone(s.name)
	s.equal(s.read(whole("$$"+s.name)), codes.FailedPrecondition)
	s.equal(s.read(all(0, &pb.FilterOptions_Expression{Prefix: []string{s.name}})), kurrentdb.TypeTombstone)
}

func TestOldMetadataDoesNotDeleteWhatAnotherDoorWrote(t *testing.T) {
	s := newSession(t)
	const deleted = `{"$tb":9223372036854775807}`
	s.write(s.name, "A")
	s.delete(s.name)
	must(s.native().Append(s.ctx, firn.To(s.name, firn.Any, firn.Draft{Type: "B"})))
	s.equal(s.read(whole("$$"+s.name)), `0{"$tb":1}`)
	s.equal(s.setMetadata(s.name, 0, deleted), "conflict at 1")
	s.equal(s.read(whole(s.name)), "B")
	s.equal(s.setMetadata(s.name, 1, deleted), "at 2")
	s.equal(s.read(whole(s.name)), "missing")
}

func TestOneOfSeveralWritersOfMetadataWins(t *testing.T) {
	s := newSession(t)
	s.write(s.name, "A")
	results := make([]string, 8)
	var writers sync.WaitGroup
	for i := range results {
		writers.Go(func() { results[i] = s.setMetadata(s.name, noStream, fmt.Sprintf(`{"$maxCount":%d}`, i+1)) })
	}
	writers.Wait()
	s.equal(strings.Count(fmt.Sprint(results), "conflict at 0"), 7)
	s.equal(must(s.native().Stream(s.ctx, s.name, firn.Point{})).MaxCount, slices.Index(results, "at 0")+1)
}

func TestBeginningAgainKeepsWhatOtherDoorsHaveSet(t *testing.T) {
	s := newSession(t)
	db := s.native()
	s.write(s.name, "A")
	must(db.Change(s.ctx, s.name, firn.Any, firn.Limits{MaxAge: time.Hour + time.Millisecond}))
	must(db.Change(s.ctx, s.name, firn.Any, firn.Metadata{Data: []byte(`[1]`)}))
	for range 2 {
		s.delete(s.name)
		s.write(s.name, "B")
		info := must(db.Stream(s.ctx, s.name, firn.Point{}))
		s.equal([]any{info.MaxAge, string(info.Metadata)}, "[1h0m0.001s [1]]")
	}
}

func TestAnErasureIsNoMetadata(t *testing.T) {
	s := newSession(t)
	db := s.native()
	must(db.Define(s.ctx, firn.UpcasterDefinition, "p", []byte(`{upcaster: p, personal: [{type: Named, subject: customer, replace: {/name: ""}}]}`), firn.Any))
	erase := func() {
		tag := "customer:" + firn.NewID().String()
		must(db.Append(s.ctx, firn.To(s.name, firn.Any, firn.Draft{Type: "Named", Tags: []string{tag}, Data: []byte(`{"name":"Ada"}`)})))
		must(db.Erase(s.ctx, firn.EraseRequest{Subject: tag}))
	}
	erase()
	s.equal(s.read(whole("$$"+s.name)), "missing")
	s.equal(s.setMetadata(s.name, noStream, `{"a":1}`), "at 0")
	erase()
	s.equal(s.read(whole("$$"+s.name)), `0{"a":1}`)
	s.equal(s.read(all(0, &pb.FilterOptions_Expression{Regex: s.name})), `Named 0{"a":1} Named`)
	s.equal(s.setMetadata(s.name, 0, `{}`), "at 1")

	s.delete(s.name)
	erase() // its append begins the stream again
	s.equal(s.read(from("$$"+s.name, 2)), `2{"$tb":2}`)
}

func TestAPermanentCategoryTakesOnlyPlainMetadata(t *testing.T) {
	s := newSession(t)
	const fold = "{fold: vault, category: vault, permanent: true, on: {'*': merge}}"
	must(s.native().Define(s.ctx, firn.FoldDefinition, "vault", []byte(fold), firn.Any))
	stream := "vault-" + s.name
	s.write(stream, "A", "B")
	for _, hiding := range []string{`{"$maxAge":1}`, `{"$maxCount":1,"a":1}`, `{"$tb":1}`, `{"$tb":9223372036854775807}`} {
		s.equal(s.setMetadata(stream, anyState, hiding), codes.InvalidArgument)
	}
	s.equal(s.setMetadata(stream, noStream, `{"a":1}`), "at 0")
	s.equal(s.read(whole(stream)), "A B")
}
