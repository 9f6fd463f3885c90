package issuers

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/firndb/firn"
)

// When keys are fetched. The library's RemoteKeySet is not used: it fetches for every unknown key,
// so that anybody could flood the provider, and at no other time, so that a withdrawn key stays.
const (
	refreshEvery = 5 * time.Minute
	missPause    = 30 * time.Second // after a fetch for an unknown key has brought nothing new
	failurePause = 2 * time.Second
	keysValidFor = 24 * time.Hour  // while the provider is unreachable
	keysWait     = 2 * time.Second // by a caller; less than clients allow for a handshake
)

// provider keeps what one issuer has published up to date.
type provider struct {
	source
	owner  *Issuers
	client *http.Client

	mu        sync.Mutex
	known     fetched
	fetchedAt time.Time     // when the fetch of known.keys began
	outdated  bool          // a fetch is due, whatever the time
	failure   error         // of the last fetch
	paused    time.Time     // until then, callers cause no fetch
	fetching  chan struct{} // closed when the running fetch ends; nil: none is running
}

// errUnknownKey says that the provider may have a key that this node does not know.
var errUnknownKey = errors.New("unknown key")

// verify returns the payload of a token with a valid signature.
func (p *provider) verify(token *parsed) ([]byte, error) {
	payload, err := p.tryKeys(token)
	if errors.Is(err, errUnknownKey) {
		err = p.explainUnknownKey(token.header.KeyID, token.issued)
	}
	return payload, err
}

func (p *provider) tryKeys(token *parsed) ([]byte, error) {
	header, err := token.header, errUnknownKey
	for _, key := range p.knownKeys() {
		if header.KeyID != "" && key.KeyID != header.KeyID {
			continue
		}
		if !key.maySignFor(token.claims.Issuer) {
			if header.KeyID != "" {
				err = refusal("the token's signature cannot be accepted: the key %.80q belongs to another tenant of the provider", header.KeyID)
			}
			continue
		}
		if key.Algorithm == "" || key.Algorithm == header.Algorithm {
			if payload, err := token.signed.Verify(key.JSONWebKey); err == nil {
				return payload, nil
			}
		}
		if header.KeyID != "" {
			err = refusal("the token's signature is invalid: the key %.80q of %s does not verify it with the algorithm %s", header.KeyID, p.name, header.Algorithm)
		}
	}
	return nil, err
}

// explainUnknownKey refuses a token only if its key would have been among the fetched ones.
// Clients take a refusal as final.
func (p *provider) explainUnknownKey(id string, issued time.Time) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	switch {
	case p.fetching != nil || p.failure != nil || p.known.keys == nil:
		return firn.Errorf(firn.ErrUnavailable, "the token cannot be checked, because this node cannot fetch the keys of %s; try again. The node's log and firn status have the cause", p.name)
	case id != "" && p.known.skipped[id] != "":
		return refusal("the token's signature cannot be accepted: its key %.80q is skipped because %s; have the provider sign with another key", id, p.known.skipped[id])
	case issued.After(p.fetchedAt):
		return firn.Errorf(firn.ErrUnavailable, "the token cannot be checked yet: its key %.80q was not among those of %s at %s; try again within %v", id, p.name, timeText(p.fetchedAt), missPause)
	}
	return refusal("the token's signature cannot be accepted: %s has no signing key %.80q that verifies it; if that key was withdrawn, get a new token", p.name, id)
}

// learnKey fetches the keys if the one of a token is unknown.
func (p *provider) learnKey(ctx context.Context, token *parsed) {
	ctx, cancel := context.WithTimeout(ctx, keysWait)
	defer cancel()
	for range 2 { // the first fetch may have begun before the key was published
		if p.knowsKey(token) || !p.fetchOnDemand(ctx) {
			return
		}
	}
}

// knowsKey checks the signature only if the token names no key.
func (p *provider) knowsKey(token *parsed) bool {
	if id := token.header.KeyID; id != "" {
		return slices.ContainsFunc(p.knownKeys(), func(key signingKey) bool { return key.KeyID == id })
	}
	_, err := p.tryKeys(token)
	return err == nil
}

func (p *provider) knownKeys() []signingKey {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.known.keys
}

// fetchOnDemand waits for a fetch that a caller needs. It reports whether one has ended.
func (p *provider) fetchOnDemand(ctx context.Context) bool {
	p.mu.Lock()
	if p.fetching == nil && !p.owner.now().Before(p.paused) {
		p.startFetch(missPause)
	}
	done := p.fetching
	p.mu.Unlock()
	return done != nil && waitFor(ctx, done)
}

// inherit keeps the keys of a provider whose settings have changed, until the next fetch succeeds.
func (p *provider) inherit(from *provider) {
	from.mu.Lock()
	defer from.mu.Unlock()
	p.known.keySet, p.fetchedAt = from.known.keySet, from.fetchedAt
}

// outdate makes the next refresh fetch. With that, SIGHUP drops a key that was stolen.
func (p *provider) outdate() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.outdated = true
}

// refresh fetches if that is due, and returns the error of the last fetch.
func (p *provider) refresh(ctx context.Context) error {
	p.mu.Lock()
	isDue := p.outdated || p.failure != nil || p.owner.now().Sub(p.fetchedAt) >= refreshEvery
	if p.fetching == nil && isDue {
		p.startFetch(0)
	}
	done := p.fetching
	p.mu.Unlock()
	if done != nil && !waitFor(ctx, done) {
		return ctx.Err()
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.failure != nil {
		return fmt.Errorf("the issuer %s: %w", p.name, p.failure)
	}
	return nil
}

func waitFor(ctx context.Context, done <-chan struct{}) bool {
	select {
	case <-done:
		return true
	case <-ctx.Done():
		return false
	}
}

// startFetch starts a fetch that outlasts impatient callers. pause follows if the keys have not
// changed. The caller holds mu.
func (p *provider) startFetch(pause time.Duration) {
	done, began := make(chan struct{}), p.owner.now()
	p.fetching, p.outdated = done, false
	go func() {
		defer close(done)
		got, err := p.fetch(p.owner.ctx, p.client)
		if p.finishFetch(got, err, began, pause) {
			p.owner.changed()
		}
	}()
}

func (p *provider) finishFetch(got fetched, err error, began time.Time, pause time.Duration) (changed bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	now, before := p.owner.now(), p.known.keys
	p.fetching, p.failure = nil, err
	if got.endpoint != nil {
		p.known.endpoint = got.endpoint
	}
	if got.keys != nil {
		p.known.keySet, p.fetchedAt = got.keySet, began
	} else if now.Sub(p.fetchedAt) >= keysValidFor {
		p.known.keys = nil
	}
	changed = !sameKeys(before, p.known.keys)
	if err != nil {
		p.paused = now.Add(failurePause)
	} else if pause > 0 && !changed {
		p.paused = now.Add(pause)
	}
	return changed
}

func timeText(t time.Time) string { return t.UTC().Format(time.RFC3339) }
