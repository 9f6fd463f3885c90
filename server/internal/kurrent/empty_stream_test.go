//go:build integration

package kurrent_test

import (
	"testing"

	"google.golang.org/grpc/codes"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/connect/kurrentdb/pb"
)

func TestMetadataRecreatesADeletedStream(t *testing.T) {
	s := newSession(t)
	const deleted = `{"$tb":9223372036854775807}`
	s.write(s.name, "A", "B")
	s.delete(s.name)
	s.equal(s.setMetadata(s.name, 0, deleted), "at 1")
	s.equal(s.read(whole(s.name)), "missing")

	set := event(firn.TypeMetadata, `{"$maxCount":100,"a":1}`)
	for range 2 { // the second is a retry
		s.equal(s.append("$$"+s.name, 1, set), "at 2")
	}
	s.equal(s.read(from("$$"+s.name, 2)), `2{"$maxCount":100,"a":1} 3{"a":1,"$maxCount":100,"$tb":2}`)
	s.equal(s.read(whole(s.name)), "")
	s.equal(s.read(withRevisions(whole(s.name))), "first:2 last:1")
	s.equal(s.read(withRevisions(backwards(from(s.name, 9)))), "last:1")

	must(s.streams.Delete(s.ctx, &pb.DeleteReq{Options: expecting(s.name, streamExists)}))
	s.equal(s.read(whole(s.name)), "missing")
	s.equal(s.append(s.name, streamExists, event("X", "")), codes.FailedPrecondition)

	s.equal(s.setMetadata(s.name, 4, `{}`), "at 5")
	s.equal(s.append(s.name, streamExists, event("C", "")), "at 2")
	s.equal(s.read(whole(s.name)), "C")
	s.equal(s.read(from("$$"+s.name, 5)), `5{} 6{"$tb":2}`)
}

func TestMetadataMakesANewStreamExist(t *testing.T) {
	s := newSession(t)
	for name, try := range map[string]func(stream string) bool{
		"append": func(stream string) bool { return s.append(stream, streamExists, event("A", "")) == "at 0" },
		"batch":  func(stream string) bool { return s.appendInBatch(stream, streamExists, event("A", "")).Success != nil },
		"records": func(stream string) bool {
			_, err := s.appendRecords(map[string]int64{stream: streamExists}, stream)
			return err == nil
		},
		"check": func(stream string) bool {
			_, err := s.appendRecords(map[string]int64{stream: streamExists}, s.name)
			return err == nil
		},
	} {
		stream := s.name + name
		s.equal(try(stream), false)
		s.equal(s.setMetadata(stream, noStream, `{"a":1}`), "at 0")
		s.equal(s.read(whole(stream)), "missing")
		s.equal(try(stream), true)
	}

	_, err := s.appendRecords(map[string]int64{s.name + "check": streamExists, s.name: noStream}, s.name)
	s.equal(s.violations(err), map[string]string{s.name: "-1 0"})
}
