//go:build integration

package kurrent_test

import (
	"fmt"
	"strings"
	"testing"

	"google.golang.org/grpc/codes"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/connect/kurrentdb"
	"github.com/firndb/firn/internal/connect/kurrentdb/pb"
	"github.com/firndb/firn/internal/connect/kurrentdb/pb/persistentpb"
)

func prefixes(names ...string) *pb.FilterOptions_Expression {
	return &pb.FilterOptions_Expression{Prefix: names}
}

func ofTypes(position uint64, types *pb.FilterOptions_Expression) *readOptions {
	o := all(position, nil)
	o.Filter.EventType = types
	return o
}

// createOnAll creates a persistent subscription to $all, named like the session.
func (s *session) createOnAll(filter *pb.FilterOptions) (subscription, error) {
	p := subscription{s, persistentpb.NewPersistentSubscriptionsClient(s.conn), &persistentpb.CreateReq_Options{
		All: &persistentpb.CreateReq_AllOptions{Start: yes, Filter: filter}, GroupName: s.name, Settings: &persistentpb.Settings{},
	}}
	_, err := p.service.Create(s.ctx, &persistentpb.CreateReq{Options: p.options})
	return p, err
}

func TestExpressionsAcrossARename(t *testing.T) {
	s := newSession(t)
	old, renamed, other := s.name+"Shiped", s.name+"Shipped", s.name+"Paid"
	first := s.write(s.name+"-1", old, other)
	p := must(s.createOnAll(&pb.FilterOptions{EventType: &pb.FilterOptions_Expression{Regex: "^" + old + "$"}}))
	db := s.native()
	upcaster := fmt.Appendf(nil, `{"upcaster":%q,"category":%[1]q,"steps":[{"type":%q,"from":1,"to":1,"renameType":%q}]}`, s.name, old, renamed)
	must(db.Define(s.ctx, firn.UpcasterDefinition, s.name, upcaster, firn.None))
	for regex, want := range map[string]string{
		"^@Shiped$": "Shipped", "^@Shipped$": "Shipped", "^@Sh.ped$": "Shipped", "^(@Shiped|@Pai)$": "Shipped",
		"^@Paid|@Shiped$": "Shipped Paid", "^(?:@Shipe|@Pai).*": "Shipped Paid", `^(?!\$)@Shiped`: "Shipped",
		"^(?!(@Shiped$))@": "Paid", "^(?!(@Shipped$))@": "Paid", "^@.*(?<!Shiped)$": "Paid", `^@[(?!]?Shiped$`: "Shipped",
	} {
		o := ofTypes(first-1, &pb.FilterOptions_Expression{Regex: strings.ReplaceAll(regex, "@", s.name)})
		if got := strings.ReplaceAll(s.read(o), s.name, ""); got != want {
			t.Errorf("%s: got %q, want %q", regex, got, want)
		}
	}
	s.equal(p.join(1).next(), renamed+"0")
	for _, g := range must(db.Groups(s.ctx)) {
		if strings.HasPrefix(g.Name, s.name+".") {
			s.equal(g.Types, []string{old})
		}
	}
}

func TestIndexes(t *testing.T) {
	s := newSession(t)
	category, typ := prefixes("$idx-ce-"+s.name), s.name+"T"
	first := s.write(s.name+"-1", "A")
	s.write(s.name+"x-1", typ, typ+"2")
	s.write(s.name, "B", firn.TypeLink)
	s.equal(s.read(all(0, category)), "A B")
	s.equal(s.read(backwards(all(kurrentdb.End, category))), "B A")
	s.equal(s.read(all(0, prefixes("$idx-et-"+typ))), typ)
	s.equal(describe(s.firstEvent(all(first, prefixes("$idx-all")))), "A")
	s.equal(next(s.subscribe(all(first, category)), 1), "B")
	c := must(s.createOnAll(&pb.FilterOptions{StreamIdentifier: category})).join(2)
	s.equal(c.next()+c.next(), "A0B0")
	s.equal(s.read(all(0, prefixes("$idx-all", "a"))), codes.InvalidArgument)
}

func TestUnsupportedNamesAreRefused(t *testing.T) {
	s := newSession(t)
	persistent := persistentpb.NewPersistentSubscriptionsClient(s.conn)
	for _, name := range []string{
		"$settings", "$$$settings", "$stats-0.0.0.0:2113", "$mem-gossip", "$projections-p-result", "$idx-ce-a", "$user-ada",
		"$ce-a-b", "$ce-", "$et-$metadata", "$bc-", "$persistentsubscription-a::b-checkpoint",
	} {
		s.equal(name+s.read(whole(name)), name+"Unimplemented")
		_, err := persistent.Create(s.ctx, &persistentpb.CreateReq{Options: &persistentpb.CreateReq_Options{
			StreamIdentifier: named(name), GroupName: "g", Settings: &persistentpb.Settings{},
		}})
		s.fails(err, codes.Unimplemented, "Firn")
	}
	for _, o := range []*readOptions{
		all(0, prefixes("$idx-user-big")), all(0, prefixes("$idx-ce-a-b")), all(0, prefixes("a", "$ce-")),
		all(0, &pb.FilterOptions_Expression{Regex: `^\$et-A$`}), ofTypes(0, prefixes("$statsCollected")),
	} {
		s.equal(s.read(o), codes.Unimplemented)
	}
	_, err := s.createOnAll(&pb.FilterOptions{EventType: prefixes(firn.TypeMetadata)})
	s.fails(err, codes.Unimplemented, "persistent")
	s.equal(s.read(whole("$$$ce-"+s.name)), "missing")
}

func TestReadFailsAtSelectedFault(t *testing.T) {
	s := newSession(t)
	n := s.name
	source := strings.ReplaceAll(`{upcaster: @, category: @, steps: [{type: @Old, from: 1, to: 2, renameType: @New, jq: error}]}`, "@", n)
	must(s.native().Define(s.ctx, firn.UpcasterDefinition, n, []byte(source), firn.None))
	s.write(n+"-1", n+"Good", n+"Old", n+"Good")
	regex := func(text string) *pb.FilterOptions_Expression { return &pb.FilterOptions_Expression{Regex: text} }
	s.equal(s.read(whole(n+"-1")), n+"Good FailedPrecondition")
	for _, selects := range []*pb.FilterOptions_Expression{prefixes(n + "Old"), prefixes(n + "New"), regex("^" + n + "New$")} {
		s.equal(s.read(ofTypes(0, selects)), codes.FailedPrecondition)
	}
	for _, other := range []*pb.FilterOptions_Expression{prefixes(n + "Good"), regex("^" + n + ".*Good$")} {
		s.equal(s.read(ofTypes(0, other)), n+"Good "+n+"Good")
	}
	s.equal(s.read(all(0, regex("^"+n+".*-2$"))), "")
}

func TestOnlyASelectedFaultEndsASubscription(t *testing.T) {
	s := newSession(t)
	n := s.name
	for category, step := range map[string]string{n: "type: @Old, from: 2, to: 3, renameType: @New", n + "x": "type: @Old, from: 1, to: 2, renameType: @Good",
		n + "y": "type: @Old, from: 1, to: 2, jq: error"} {
		source := "{upcaster: " + category + ", category: " + category + ", steps: [{" + strings.ReplaceAll(step, "@", n) + "}]}"
		must(s.native().Define(s.ctx, firn.UpcasterDefinition, category, []byte(source), firn.None))
	}
	first := s.write(n+"y-1", n+"Good", n+"Old", n+"Good") - 2
	regex := func(text string) *pb.FilterOptions_Expression { return &pb.FilterOptions_Expression{Regex: text} }
	events := func(o *readOptions) string {
		o.Filter.CheckpointIntervalMultiplier = 1 << 20
		return strings.ReplaceAll(next(s.subscribe(o), 2), n, "")
	}
	for _, other := range []*pb.FilterOptions_Expression{prefixes(n + "Good"), regex("^" + n + "Good$"), regex("^" + n + ".*Good$")} {
		s.equal(s.read(ofTypes(first-1, other)), n+"Good "+n+"Good")
		s.equal(events(ofTypes(first-1, other)), "Good Good")
	}
	for _, selects := range []*pb.FilterOptions_Expression{prefixes(n), regex("^" + n + ".*d$")} {
		s.equal(events(ofTypes(first-1, selects)), "Good FailedPrecondition")
	}
	view := whole("$ce-" + n + "y")
	view.Stream.Revision = new(first)
	s.equal(next(s.subscribe(view), 1), codes.FailedPrecondition)

	// No step begins at the version of this one.
	first = s.write(n+"-1", n+"Old")
	s.write(n+"-2", n+"Good", n+"Good")
	s.equal(s.read(all(first-1, regex("^"+n+".*-2$"))), n+"Good "+n+"Good")
	s.equal(events(all(first-1, regex("^"+n+".*-2$"))), "Good Good")
	s.equal(events(ofTypes(first-1, regex("^"+n+".*Good$"))), "Good Good")
	for _, selects := range []*pb.FilterOptions_Expression{prefixes(n + "Old"), prefixes(n + "New"), regex("^" + n + ".*New$")} {
		s.equal(events(ofTypes(first-1, selects)), codes.FailedPrecondition)
	}
}

func TestOnlySelectedFaultsAreParked(t *testing.T) {
	s := newSession(t)
	p := must(s.createOnAll(&pb.FilterOptions{EventType: &pb.FilterOptions_Expression{Regex: "^" + s.name + ".*Wanted$"}}))
	steps := `[{type: @Old, from: 1, to: 2, renameType: @Wanted, jq: error}, {type: @Other, from: 1, to: 2, jq: error}]`
	source := strings.ReplaceAll(`{upcaster: @, category: @, steps: `+steps+`}`, "@", s.name)
	must(s.native().Define(s.ctx, firn.UpcasterDefinition, s.name, []byte(source), firn.None))
	s.write(s.name+"-1", s.name+"Other", s.name+"Old", s.name+"AlsoWanted")
	s.equal(p.join(1).next(), s.name+"AlsoWanted0")
	o := &persistentpb.GetInfoReq_Options{All: yes, GroupName: s.name}
	s.equal(must(p.service.GetInfo(s.ctx, &persistentpb.GetInfoReq{Options: o})).SubscriptionInfo.ParkedMessageCount, 1)
}
