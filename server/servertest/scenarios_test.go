//go:build integration

package servertest_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/servertest"
)

// TestClientScenarios plays client/scenarios with the Go client.
func TestClientScenarios(t *testing.T) {
	t.Parallel()
	files, err := filepath.Glob("../../client/scenarios/*.json")
	if err != nil || len(files) == 0 {
		t.Fatalf("there are no scenarios: %v", err)
	}
	cluster := servertest.SpawnWith(t, 3, func(c *server.Config) { c.Heartbeat = time.Second })
	for _, file := range files {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".json"), func(t *testing.T) {
			text, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			var scenario struct {
				Steps []json.RawMessage
				Users map[string]firn.Rule
			}
			if err := json.Unmarshal(text, &scenario); err != nil || len(scenario.Steps) == 0 {
				t.Fatalf("there are no steps: %v", err)
			}
			ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
			defer cancel()
			first := scenarioPlayer{t: t, ctx: ctx, cluster: cluster, kept: new(sync.Map)}
			player := first.another()
			if scenario.Users != nil {
				player = first.withUsers(scenario.Users)
			}
			if err := player.play(scenario.Steps...); err != nil {
				t.Fatal(err)
			}
		})
	}
}

// scenarioPlayer plays steps with one client.
type scenarioPlayer struct {
	t       *testing.T
	ctx     context.Context
	cluster *servertest.Processes
	kept    *sync.Map // the results of steps, by their "as"
	db      *client.Client
}

func (p *scenarioPlayer) another() *scenarioPlayer {
	other := *p
	// With a small window the node is still reading when the steps of "meanwhile" run.
	other.db = servertest.Dial(p.t, p.cluster.Addresses, client.Options{Timeout: time.Minute, WindowBytes: 64 << 10})
	return &other
}

// withUsers starts a store of its own. The player has connected while that had no users.
func (p *scenarioPlayer) withUsers(rules map[string]firn.Rule) *scenarioPlayer {
	p.cluster = servertest.SpawnWith(p.t, 1, func(*server.Config) {})
	stranger := p.another()
	admin := servertest.Dial(p.t, p.cluster.Addresses, client.Options{Timeout: time.Minute, Token: defineUser(p.t, stranger.db, "boss", firn.RoleAdmin)})
	for name, rule := range rules {
		token := firn.NewToken()
		change := firn.UserChange{Allow: &[]firn.Rule{rule}, Token: new(firn.TokenHash(token))}
		define(p.t, admin, firn.UserDefinition, name, string(change.Source()))
		p.kept.Store(name, jsonObject{"token": token})
	}
	return stranger
}

func (p *scenarioPlayer) withToken(s *scenarioStep) error {
	db, err := p.db.WithToken(s.Token)
	if err != nil {
		return err
	}
	defer db.Close()
	other := *p
	other.db = db
	return other.play(s.Steps...)
}

func (p *scenarioPlayer) play(steps ...json.RawMessage) error {
	for _, text := range steps {
		if err := p.playStep(string(text)); err != nil {
			return fmt.Errorf("%s\n%w", text, err)
		}
	}
	return nil
}

var scenarioReference = regexp.MustCompile(`"\$\w+\.\w+"`)

// recall returns the JSON that "$name.field" stands for.
func (p *scenarioPlayer) recall(reference string) string {
	name, field, _ := strings.Cut(strings.Trim(reference, `"$`), ".")
	result, _ := p.kept.Load(name)
	fields, _ := result.(jsonObject)
	text, err := json.Marshal(fields[field])
	if err != nil || fields[field] == nil {
		p.t.Errorf("no step has kept %s: %v", reference, err)
	}
	return string(text)
}

func (p *scenarioPlayer) playStep(text string) error {
	var step scenarioStep
	decoder := json.NewDecoder(strings.NewReader(scenarioReference.ReplaceAllStringFunc(text, p.recall)))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(&step); err != nil {
		return err
	}
	result, err := p.do(&step)
	want := step.Want
	switch {
	case step.Error == nil && err != nil:
		return err
	case step.Error != nil && err == nil:
		return fmt.Errorf("it has succeeded: %v", result)
	case errors.Is(err, errScenarioRefused):
		result, want = jsonObject{"kind": "refused"}, step.Error
	case err != nil:
		result, want = json.RawMessage(jsonapi.Error(err)), jsonObject{"error": step.Error}
	}
	encoded, err := jsonapi.Marshal(result)
	if err != nil {
		return err
	}
	var got any
	if err := json.Unmarshal(encoded, &got); err != nil {
		return err
	}
	p.kept.Store(step.As, got)
	if want != nil && !matchesScenario(got, want) {
		return fmt.Errorf("got %s, want %v", encoded, want)
	}
	return nil
}

func matchesScenario(got, want any) bool {
	switch want := want.(type) {
	case jsonObject:
		fields, ok := got.(jsonObject)
		for name, value := range want {
			ok = ok && matchesScenario(fields[name], value)
		}
		return ok
	case []any:
		items, ok := got.([]any)
		return ok && slices.EqualFunc(items, want, matchesScenario)
	}
	return got == want
}

func (p *scenarioPlayer) repeat(s *scenarioStep) error {
	for i := range s.Times {
		if err := p.playStep(strings.ReplaceAll(string(s.Step), "{i}", fmt.Sprint(i))); err != nil {
			return err
		}
	}
	return nil
}

func (p *scenarioPlayer) together(s *scenarioStep) (any, error) {
	players, outcomes := make([]*scenarioPlayer, len(s.Steps)), make([]error, len(s.Steps))
	for i := range players {
		players[i] = p.another()
	}
	var all sync.WaitGroup
	for i, player := range players {
		all.Go(func() { outcomes[i] = player.play(s.Steps[i]) })
	}
	all.Wait()
	for node := range 3 {
		if !slices.Contains(p.cluster.Nodes(), p.cluster.Address(node)) {
			p.cluster.Run(node)
			p.cluster.AwaitServing(node)
		}
	}
	others := slices.DeleteFunc(outcomes, func(err error) bool { return errors.Is(err, errScenarioRefused) })
	unrefused := len(others)
	others = slices.DeleteFunc(others, func(err error) bool { return errors.Is(err, firn.ErrIDReused) })
	return jsonObject{"ok": len(others), "refused": len(players) - unrefused, "reused": unrefused - len(others)}, errors.Join(others...)
}

func (p *scenarioPlayer) killLeader(s *scenarioStep) error {
	leader, seen := p.cluster.Leader(p.ctx, p.db), 0
	for m, err := range p.db.Subscribe(p.ctx, firn.Query{Category: s.Category}) {
		if err != nil {
			return err
		}
		if m.Mark == nil {
			seen++
		}
		if seen >= s.Count {
			break
		}
	}
	p.cluster.Kill(leader)
	return nil
}
