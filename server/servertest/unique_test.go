//go:build integration

package servertest_test

import (
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/servertest"
)

const (
	memberRules = `fold: member
category: member
on:
  AddressSet: .email = ($event.data.email // null)
  Visited: .visits += 1
`
	memberFold = memberRules + `unique: {email: 'if .email == null then null else .email | ascii_downcase end'}`
)

// addressOf sets a member's address; "" removes it.
func addressOf(member, email string) firn.Write {
	data := "{}"
	if email != "" {
		data = fmt.Sprintf(`{"email":%q}`, email)
	}
	return firn.To(member, firn.Any, firn.Draft{ID: firn.NewID(), Type: "AddressSet", Tags: []string{"member:" + member}, Data: []byte(data)})
}

func visitOf(member string) firn.Write {
	return firn.To(member, firn.Any, firn.Draft{ID: firn.NewID(), Type: "Visited"})
}

type club struct{ bank }

func newClub(t *testing.T, nodes int, fold string) club {
	t.Parallel()
	c := servertest.Start(t, nodes)
	members := club{bank{c.Dial(), c, t}}
	define(t, members.Client, firn.FoldDefinition, "member", fold)
	return members
}

func (c club) wantHolder(email, holder string) {
	c.t.Helper()
	want := firn.ConstraintError{Type: firn.UniqueConstraint, Name: "email", Fold: "member", Stream: "member-new", Holder: holder}
	if got := refusal(c.t, c, addressOf("member-new", email)); got != want {
		c.t.Errorf("%s: got %+v, want %+v", email, got, want)
	}
}

func (c club) weaken(class firn.DefinitionClass, name, source string) {
	c.t.Helper()
	head := c.accepts(firn.Check("other-0", firn.Any)).Position
	succeeds(c.Deploy(c.t.Context(), firn.Deployment{Planned: head, Weaken: true, Definitions: []firn.Definition{{Class: class, Name: name, Source: []byte(source)}}}))(c.t)
}

func TestValuesAreUnique(t *testing.T) {
	c := newClub(t, 1, memberFold)
	signUps := []firn.Write{addressOf("member-1", "Ada@x"), addressOf("member-8", ""), addressOf("member-9", "")}
	first := c.accepts(signUps...)
	c.wantHolder("ada@X", "member-1")
	c.accepts(addressOf("member-1", "ADA@x"), visitOf("member-1"))
	c.refuses(firn.ErrInvalid, `for stream "member-3": the stream "member-2" holds`, addressOf("member-2", "b"), addressOf("member-3", "b"))
	c.refuses(firn.ErrInvalid, `for stream "member-3": the stream "member-1" holds`, addressOf("member-3", "ada@x"), visitOf("member-1"))
	c.refuses(firn.ErrConflict, "expected", firn.To("member-3", firn.Exists, addressOf("", "b").Drafts...))
	c.accepts(addressOf("member-2", "b")) // which no refused append has kept

	c.accepts(addressOf("member-1", "b"), addressOf("member-2", "ada@x"))
	c.wantHolder("ada@x", "member-2")
	c.wantHolder("b", "member-1")
	if again := c.accepts(signUps...); again.Position != first.Position {
		t.Errorf("the retry is at %d, and the first attempt at %d", again.Position, first.Position)
	}

	c.accepts(addressOf("member-1", "c"))
	c.accepts(addressOf("member-3", "b"))
	c.change("member-3", firn.Delete{})
	c.accepts(addressOf("member-4", "b"))
	c.refuses(firn.ErrInvalid, "member-4", addressOf("member-3", "b"))
	c.accepts(addressOf("member-4", "b"))
	c.change("member-4", firn.Truncate{Before: 1})
	c.wantHolder("b", "member-4")
	c.change("member-4", firn.Tombstone{})
	c.accepts(addressOf("member-3", "b"))

	number := firn.To("member-5", firn.Any, firn.Draft{Type: "AddressSet", Data: []byte(`{"email":5}`)})
	if got := refusal(t, c, number); got.Type != "" || got.Name != "email" {
		t.Errorf("a value on which the expression fails gets %+v", got)
	}
}

func TestOneOfManyGetsAValue(t *testing.T) {
	c := newClub(t, 1, memberFold)
	const values = 10
	var accepted [values]atomic.Int32
	var all sync.WaitGroup
	for n := range 16 {
		all.Go(func() {
			for value := range values {
				_, err := c.Append(t.Context(), addressOf(fmt.Sprintf("member-%d-%d", n, value), fmt.Sprint(value)))
				if _, refused := errors.AsType[*firn.ConstraintError](err); err == nil {
					accepted[value].Add(1)
				} else if !refused {
					t.Error(err)
				}
			}
		})
	}
	all.Wait()
	for value := range accepted {
		if n := accepted[value].Load(); n != 1 {
			t.Errorf("%d streams have got the value %d", n, value)
		}
	}
}

func TestUniqueFollowsDefinitions(t *testing.T) {
	c := newClub(t, 1, memberRules)
	c.accepts(addressOf("member-1", "a"), addressOf("member-2", "A"), addressOf("member-3", "old:b"))
	define(t, c.Client, firn.FoldDefinition, "member", memberFold)
	c.accepts(visitOf("member-1"), visitOf("member-2")) // stored duplicates stay
	c.wantHolder("a", "member-1")
	c.accepts(addressOf("member-1", ""))
	c.wantHolder("a", "member-2")

	c.weaken(firn.UpcasterDefinition, "prefix", `{upcaster: prefix, category: member, steps: [{type: AddressSet, from: 1, to: 2, jq: 'if .email then .email |= ltrimstr("old:") end'}]}`)
	c.wantHolder("b", "member-3")
	c.weaken(firn.FoldDefinition, "member", memberRules+"unique: {email: .email}")
	c.accepts(addressOf("member-4", "a"))
	c.wantHolder("A", "member-2")

	c.weaken(firn.FoldDefinition, "member", memberRules)
	c.accepts(addressOf("member-5", "a"), addressOf("member-6", "z"))
	define(t, c.Client, firn.FoldDefinition, "member", memberRules+"unique: {email: .email}")
	c.wantHolder("z", "member-6")
}

func TestEqualLettersAndInstantsAreOneValue(t *testing.T) {
	c := newClub(t, 1, memberRules+"unique: {email: .email | casefold}")
	c.accepts(addressOf("member-1", "li@café.example"), addressOf("member-2", "jörg@müller.de"), visitOf("member-3"))
	c.wantHolder("LI@CAFÉ.EXAMPLE", "member-1")
	c.wantHolder("li@cafe\u0301.example", "member-1")
	c.wantHolder("JÖRG@MÜLLER.DE", "member-2")

	c.weaken(firn.FoldDefinition, "member", memberRules+"unique: {email: '[.email]'}")
	c.accepts(addressOf("member-3", "2027-03-01T09:00:00Z"))
	c.wantHolder("2027-03-01T10:00:00+01:00", "member-3")
}

func TestNobodyTakesTheValueOfAFailingStream(t *testing.T) {
	c := newClub(t, 1, memberRules)
	left := firn.To("member-1", firn.Any, firn.Draft{Type: "Left"})
	number := firn.To("member-2", firn.Any, firn.Draft{Type: "AddressSet", Data: []byte(`{"email":5}`)})
	c.accepts(addressOf("member-1", "a"), number, addressOf("member-3", "c"))
	c.accepts(left)
	const unique = "unique: {email: .email | casefold}"
	c.weaken(firn.FoldDefinition, "member", memberRules+"  Left: fail\n"+unique)
	c.refuses(firn.ErrProgram, `cannot compute the unique values of stream "member-1"`, addressOf("member-4", "a"))
	c.accepts(visitOf("member-3"))

	c.weaken(firn.FoldDefinition, "member", memberRules+unique)
	c.refuses(firn.ErrProgram, `cannot compute the unique values of stream "member-2"`, addressOf("member-4", "d"))
	c.accepts(addressOf("member-2", "b"))
	c.accepts(addressOf("member-4", "d"))
	c.wantHolder("a", "member-1")
}

func TestMovingAFoldMakesInstantsOneValue(t *testing.T) {
	t.Parallel()
	dir, ctx := t.TempDir(), t.Context()
	fold := firn.Definition{Class: firn.FoldDefinition, Name: "member", Source: []byte(memberRules + "unique: {email: .email}")}
	open := func(version uint64) *server.Embedded {
		db := succeeds(server.Embed(dir, server.EmbedOptions{CacheBytes: 32 << 20, HoldVersion: version}))(t)
		t.Cleanup(func() { _ = db.Close() })
		return db
	}
	db := open(command.VersionMin)
	for class, source := range map[firn.DefinitionClass]string{
		firn.FoldDefinition:     memberRules + "unique: {email: .email | casefold}",
		firn.UpcasterDefinition: "{upcaster: member, steps: [{type: A, from: 1, to: 2, jq: .a |= lower}]}",
		firn.ViewDefinition:     "{view: member, category: member, key: $event.data.email | nfc, columns: {email: text}}",
	} {
		if _, err := db.Define(ctx, class, "member", []byte(source), firn.Any); !errors.Is(err, firn.ErrInvalid) || !strings.Contains(err.Error(), "needs cluster version 8") {
			t.Errorf("%s: %v", source, err)
		}
	}
	succeeds(db.Define(ctx, fold.Class, fold.Name, fold.Source, firn.Any))(t)
	succeeds(db.Append(ctx, addressOf("member-1", "2027-03-01T10:00:00+01:00"), addressOf("member-2", "a")))(t)
	if err := db.Close(); err != nil {
		t.Fatal(err)
	}

	db = open(command.VersionNow)
	head := succeeds(db.Append(ctx, addressOf("member-3", "2027-03-01T11:00:00+02:00")))(t).Position // it is still lenient
	succeeds(db.Deploy(ctx, firn.Deployment{Planned: head, Definitions: []firn.Definition{fold}}))(t)
	for _, value := range []string{"2027-03-01T09:00:00Z", "a"} {
		if _, err := db.Append(ctx, addressOf("member-4", value)); !errors.Is(err, firn.ErrInvalid) {
			t.Errorf("%s: %v", value, err)
		}
	}
	succeeds(db.Append(ctx, addressOf("member-4", "2027-03-01T10:00:00Z")))(t)
}

func TestRemovalsStopNoClaims(t *testing.T) {
	c := newClub(t, 1, memberRules+"unique: {email: .email | ascii_downcase}") // it fails without an address
	define(t, c.Client, firn.UpcasterDefinition, "personal", `{upcaster: personal, personal: [{type: AddressSet, subject: member, replace: {/email: null}}]}`)
	c.accepts(addressOf("member-1", "a"), addressOf("member-2", "b"))
	c.accepts(visitOf("member-1"))
	c.change("member-1", firn.Truncate{Before: 1})
	succeeds(c.Erase(t.Context(), firn.EraseRequest{Subject: "member:member-2"}))(t)
	c.accepts(addressOf("member-3", "a"), addressOf("member-4", "b"))
}

func TestUniqueIsRefusedWhileAStreamHasRetention(t *testing.T) {
	c := newClub(t, 1, memberRules)
	c.accepts(addressOf("member-1", "a"))
	c.change("member-1", firn.Limits{MaxCount: 1})
	const constraints = "\nconstraints: {any: 'true'}"
	define(t, c.Client, firn.FoldDefinition, "member", memberRules+constraints)
	_, err := c.Define(t.Context(), firn.FoldDefinition, "member", []byte(memberFold+constraints), firn.Any)
	if !errors.Is(err, firn.ErrInvalid) || !strings.Contains(err.Error(), `"member-1" has a retention policy`) {
		t.Errorf("got %v", err)
	}
	c.change("member-1", firn.Limits{})
	define(t, c.Client, firn.FoldDefinition, "member", memberFold+constraints)
	c.wantHolder("a", "member-1")
}

func TestAppendWithTooManyValuesIsRefused(t *testing.T) {
	c := newClub(t, 1, memberRules+"unique: {many: 'range(1000) as $n | [.email, $n]'}")
	var writes []firn.Write
	for n := range 26 {
		writes = append(writes, addressOf(fmt.Sprint("member-", n), fmt.Sprint(n)))
	}
	c.refuses(firn.ErrInvalid, "more than 25000 new unique values", writes...)
	c.accepts(writes[:2]...)
}

// The last stream of each append would be refused for another reason, if the check got that far.
func TestLimitsEndTheCheck(t *testing.T) {
	c := newClub(t, 1, memberRules+`  Grown: .padding = "x" * 500000
unique: {many: 'if .email == "last" then error("reached") elif .email then range(1000) as $n | [.email, $n] else null end'}`)
	var claiming, growing []firn.Write
	for n := range 200 {
		claiming = append(claiming, addressOf(fmt.Sprint("member-", n), fmt.Sprint(n)))
		growing = append(growing, firn.To(fmt.Sprint("member-", n), firn.Any, firn.Draft{Type: "Grown"}))
	}
	last := addressOf("member-last", "last")
	c.refuses(firn.ErrInvalid, "more than 25000 new unique values", append(claiming, last)...)
	c.refuses(firn.ErrInvalid, "adds more than 67108864 bytes to the states", append(growing, last)...)
	c.accepts(growing[:3]...)
}

func TestSchedulesClaimValuesInTheirOrder(t *testing.T) {
	c := newClub(t, 1, memberFold)
	if err := c.PauseSchedules(t.Context()); err != nil {
		t.Fatal(err)
	}
	writes := []firn.Write{addressOf("member-1", "secret"), addressOf("member-2", "secret"), addressOf("member-1", "b"), addressOf("member-3", "secret"), addressOf("member-4", "b")}
	for i, w := range writes {
		c.accepts(firn.ScheduleAt(fmt.Sprint("s", i), time.Unix(int64(i+1), 0), w))
	}
	if err := c.ResumeSchedules(t.Context()); err != nil {
		t.Fatal(err)
	}
	for i, fails := range []bool{false, true, false, false, true} {
		got := c.awaitSchedule(fmt.Sprint("s", i))
		if fails != (got.State == firn.ScheduleFailed) || fails && (!strings.Contains(got.Reason.Message, "unique constraint email") || strings.Contains(got.Reason.Message, "secret")) {
			t.Errorf("schedule %d is %v: %v", i, got.State, got.Reason)
		}
	}
	c.wantHolder("secret", "member-3")
}

func TestOnlyReadersAreToldTheHolder(t *testing.T) {
	b := newBank(t, strings.ReplaceAll(memberFold, "member", "account"))
	b.accepts(addressOf("account-1", "a"))
	admin := as(t, b.cluster.Addresses, defineUser(t, b.Client, "ann", firn.RoleAdmin))
	blind := as(t, b.cluster.Addresses, defineBlindWriter(t, admin))
	if got := refusal(t, blind, addressOf("account-2", "a")); got.Type != firn.UniqueConstraint || got.Holder != "" {
		t.Errorf("a user who may only append gets %+v", got)
	}
}

func TestErasureFreesAUniqueValue(t *testing.T) {
	c := newClub(t, 1, memberFold+"\nconstraints: {seldom: '(.visits // 0) < 9'}")
	define(t, c.Client, firn.UpcasterDefinition, "personal", `{upcaster: personal, personal: [{type: AddressSet, subject: member, replace: {/email: erased}}]}`)
	address := strings.ToLower(rand.Text())
	c.accepts(addressOf("member-1", address), addressOf("member-2", "b"), addressOf("member-3", "c"))
	c.wantHolder(address, "member-1")
	for _, subject := range []string{"member:member-1", "member:member-2"} {
		succeeds(c.Erase(t.Context(), firn.EraseRequest{Subject: subject}))(t)
	}
	c.wantHolder("erased", "member-1")
	c.accepts(visitOf("member-2"), addressOf("member-4", "b"))
	succeeds(c.Purge(t.Context(), firn.NewID(), func(_, _ uint64) {}))(t)
	if _, err := os.Stat(filepath.Join(c.cluster.Dir(0), "unique", "0")); err == nil || inFiles(t, c.cluster.Dir(0), address) {
		t.Error("the purge has left the address, or the files from before it")
	}
	c.wantHolder("c", "member-3")
	c.accepts(addressOf("member-5", address))
}

func TestUniqueOutlastsLeaders(t *testing.T) {
	c := newClub(t, 3, memberFold)
	for n := range 3 {
		member, leader := fmt.Sprint("member-", n), c.cluster.AwaitLeader()
		c.accepts(addressOf(member, member))
		c.cluster.Stop(leader)
		if _, _, err := c.Head(t.Context(), firn.Consistency{}); err != nil { // an append on the lost connection would have an unknown outcome
			t.Fatal(err)
		}
		c.wantHolder(member, member)
		c.wantHolder("member-0", "member-0")
		c.cluster.Run(leader)
	}
}
